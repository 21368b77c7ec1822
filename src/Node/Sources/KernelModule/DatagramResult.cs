namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>The values of the <c>result</c> label of the datagram counter.</summary>
internal static class DatagramResult
{
    /// <summary>A report, a resend of it, or a receipt.</summary>
    public const string Accepted = "accepted";

    /// <summary>A probe of a self-test, which was answered.</summary>
    public const string Probe = "probe";

    /// <summary>Truncated, of an unknown version, or with a field out of range.</summary>
    public const string Malformed = "malformed";

    /// <summary>Not signed under a cluster key that this node has.</summary>
    public const string BadSignature = "bad_signature";

    /// <summary>Meant for another witness, or from a node that is not in the topology.</summary>
    public const string Misaddressed = "misaddressed";

    /// <summary>A copy of a datagram that was already accepted.</summary>
    public const string Replayed = "replayed";

    /// <summary>Of an earlier boot, or of an event that is over.</summary>
    public const string Stale = "stale";

    /// <summary>Too many were waiting to be processed.</summary>
    public const string Overflow = "overflow";

    /// <summary>Every value.</summary>
    public static IReadOnlyList<string> All { get; } =
    [Accepted, Probe, Malformed, BadSignature, Misaddressed, Replayed, Stale, Overflow];
}
