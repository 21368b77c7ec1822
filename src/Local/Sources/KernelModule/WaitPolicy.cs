using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>The values of the <c>panic_wait</c> option.</summary>
public enum PanicWait
{
    Auto,
    Always,
    Never,
}

/// <summary>What the module may rely on: the <c>flags</c> of <c>struct cras_config</c>.</summary>
[Flags]
public enum WaitConditions
{
    None = 0,
    Always = 1,
    Watchdog = 2,
    CrashNotifier = 4,
}

/// <summary>How long the kernel waits for an ack.</summary>
/// <param name="Reason">Why that is less than the topology's window.</param>
public readonly record struct KernelWindow(int Ms, NoWaitReason Reason = NoWaitReason.None);

/// <summary>When and how long the kernel waits. At a panic, the module also judges the context itself.</summary>
public sealed record WaitPolicy(
    KernelWindow Panic,
    KernelWindow Reboot,
    WaitConditions Conditions = WaitConditions.None
)
{
    private static readonly TimeSpan WatchdogMargin = TimeSpan.FromSeconds(2);

    // An assumption: how long a crash kernel takes to feed the watchdog again.
    private static readonly TimeSpan CrashKernelStart = TimeSpan.FromSeconds(15);

    /// <summary>For the log and the node's state; empty: the kernel waits for the whole panic window.</summary>
    public string Summary =>
        Panic.Ms == 0 ? $"a panic does not wait, because {Panic.Reason.Explain()}"
        : Conditions.HasFlag(WaitConditions.CrashNotifier) ? "the crash kernel waits for a panic's ack"
        : Panic.Reason == NoWaitReason.Watchdog ? $"the watchdog shortens the panic window to {Panic.Ms} ms"
        : "";

    /// <param name="delay">Of the shutdown in progress; null: none.</param>
    /// <param name="canAck">The peers that are left can ack a reboot.</param>
    public static WaitPolicy Of(
        BlockingTimeouts windows,
        PanicWait mode,
        PanicSafeguards safeguards,
        LogindDelay? delay,
        bool canAck
    )
    {
        var (panicMs, rebootMs) = (
            windows.PanicMs ?? BlockingTimeouts.MsDefault,
            windows.KernelRebootMs ?? BlockingTimeouts.MsDefault
        );
        KernelWindow reboot =
            rebootMs == 0 ? new(0, NoWaitReason.Configured)
            : delay?.Leaves(rebootMs) == 0 ? new(0, NoWaitReason.Logind)
            : !canAck ? new(0, NoWaitReason.PeersDown)
            : new(delay?.Leaves(rebootMs) ?? rebootMs);
        return panicMs == 0 || mode == PanicWait.Never ? new(new(0, NoWaitReason.Configured), reboot)
            : mode == PanicWait.Always ? new(new(panicMs), reboot, WaitConditions.Always)
            : safeguards.HasCrashNotifier ? new(new(panicMs), reboot, WaitConditions.CrashNotifier)
            : safeguards.WatchdogFiresAfter is { } reset
                ? new(Before(reset, panicMs, safeguards.HasCrashKernel), reboot, WaitConditions.Watchdog)
            : new(new(panicMs), reboot);
    }

    private static KernelWindow Before(TimeSpan reset, int windowMs, bool hasCrashKernel)
    {
        var leftMs = (reset - WatchdogMargin - (hasCrashKernel ? CrashKernelStart : default)).TotalMilliseconds;
        return leftMs >= windowMs ? new(windowMs) : new((int)Math.Max(0, leftMs), NoWaitReason.Watchdog);
    }
}
