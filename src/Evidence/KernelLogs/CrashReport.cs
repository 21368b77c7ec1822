using ClusterRas.Protocol;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>A crash found in a kernel log. Empty strings mean that there is none.</summary>
/// <param name="Trace">The lines of the oops, lockup or panic.</param>
/// <param name="Signature">Equal for crashes with the same cause and top frames.</param>
/// <param name="Note">From a site rule; a log without a crash can have one too.</param>
public sealed record CrashReport(string Trace, string Cause, string Signature, string Note)
{
    /// <summary>No crash.</summary>
    public static CrashReport None { get; } = new("", "", "", "");

    /// <summary>The functions in the signature, innermost first.</summary>
    public IReadOnlyList<string> Frames { get; init; } = [];

    /// <summary>The log has the panic line. An oops that starts the crash kernel prints none.</summary>
    public bool IsPanic { get; init; }

    /// <summary>A kernel that announced its reboot has survived anything short of a panic.</summary>
    internal CrashReport For(Incident incident) => incident.Kind == EventKind.KernelReboot && !IsPanic ? None : this;
}
