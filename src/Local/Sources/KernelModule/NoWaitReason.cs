namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>Why a kernel does not wait for its ack: <c>enum cras_reason</c> in native/kmod/config.h.</summary>
public enum NoWaitReason
{
    /// <summary>It waits, or does not say.</summary>
    None,
    Configured,
    CrashKernel,
    Nmi,
    OwnLock,
    OtherLock,
    NoReceive,
    Watchdog,
    Logind,
    PeersDown,
}

public static class NoWaitReasons
{
    /// <summary>Completes "the kernel did not wait, because".</summary>
    public static string Explain(this NoWaitReason reason) =>
        reason switch
        {
            NoWaitReason.Configured => "panic_wait is never, or the window is 0",
            NoWaitReason.CrashKernel => "its crash kernel waits instead",
            NoWaitReason.Nmi => "it failed in an NMI or machine check, where polling a NIC can hang",
            NoWaitReason.OwnLock => "the failing CPU may have held a spinlock, so polling a NIC could hang",
            NoWaitReason.OtherLock => "another CPU may have stopped with a spinlock held, so polling a NIC could hang",
            NoWaitReason.NoReceive => "none of its NICs could receive",
            NoWaitReason.Watchdog => "its watchdog's timeout leaves no time",
            NoWaitReason.Logind => "logind had already waited",
            NoWaitReason.PeersDown => "too many of its peers had shut down",
            _ => $"of reason {(int)reason}, which this release does not know",
        };
}
