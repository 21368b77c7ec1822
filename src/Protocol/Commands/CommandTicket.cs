namespace ClusterRas.Protocol;

/// <summary>The id and deadline that a caller gives a command (S19).</summary>
/// <param name="Id">A hash of the caller's id. Every retry has the same.</param>
/// <param name="Digest">A hash of the request and its author, which tells a retry from another command that reuses the id.</param>
/// <param name="DeadlineUnixMs">The master does not accept the command after this time.</param>
public sealed record CommandTicket(ulong Id, ulong Digest, long DeadlineUnixMs)
{
    /// <summary>The longest time from the first attempt of a command to its deadline.</summary>
    public const long LifetimeMaxMs = 5 * 60 * 1000;
}
