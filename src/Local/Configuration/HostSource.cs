namespace ClusterRas.Local;

/// <summary>A source of events on an ordinary Linux host. Its name in <c>--sources</c> is the member's, in lower case.</summary>
public enum HostSource
{
    /// <summary>The ClusterRas kernel module: panics and reboots.</summary>
    Module,

    /// <summary>The notifier in the crash kernel: panics.</summary>
    Kdump,

    /// <summary>systemd-logind: orderly shutdowns.</summary>
    Logind,

    /// <summary>The kernel log: OOM kills, memory errors and conditions.</summary>
    Kmsg,

    /// <summary>The kernel log that the previous boot saved.</summary>
    Pstore,
}
