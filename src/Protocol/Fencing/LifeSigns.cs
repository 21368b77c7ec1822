namespace ClusterRas.Protocol;

/// <summary>What one <c>rasd</c> process has seen of a node. Times are milliseconds before it was asked; null: never.</summary>
/// <param name="Boot">The boot that it heard last, or that has asked to join since; zero: none.</param>
/// <param name="HeardAgoMs">When that boot sent its last frame.</param>
/// <param name="PanicAgoMs">When that boot signed its first panic report.</param>
/// <param name="CrashKernelAgoMs">When the crash kernel of that boot signed its first report.</param>
/// <param name="AnswersForMs">Since when some kernel has refused connections at the node's address, after that last frame.</param>
/// <param name="HasMovedOn">
/// Since that last frame, such refusals have begun and ended again, or a <c>rasd</c> has answered or asked to join. Either means that
/// the node may have rebooted.
/// </param>
public sealed record LifeSigns(
    BootId Boot,
    long? HeardAgoMs,
    long? PanicAgoMs,
    long? CrashKernelAgoMs,
    long? AnswersForMs,
    bool HasMovedOn
)
{
    /// <summary>Longer times are sent as this one, which exceeds any age that the fence agent accepts.</summary>
    public const long AgoMsMax = 24 * 3600 * 1000;
}
