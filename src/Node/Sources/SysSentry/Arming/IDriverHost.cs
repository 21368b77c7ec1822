using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Node.Sources;

/// <summary>The machine that runs the sysSentry drivers. Every call may block.</summary>
internal interface IDriverHost
{
    /// <summary>Whether crash_kexec_post_notifiers is on; true if the kernel does not say.</summary>
    bool RunsPanicNotifiers { get; }

    bool HasNumaRemote { get; }

    /// <summary>The reporter drivers that are not loaded.</summary>
    string[] Missing();

    /// <returns>Why it failed, or null.</returns>
    string? Load(string driver);

    /// <returns>Null if the file cannot be read.</returns>
    string? Read(DriverFile file);

    /// <returns>The errno.</returns>
    int Write(DriverFile file, string text);

    /// <summary>Identifies the URMA adapter that has this eid. One that was removed and has returned gets a new number.</summary>
    /// <returns>0: none is seen.</returns>
    ulong FindAdapter(string eid);

    /// <summary>The kernel log since the previous call; at the first, all that the kernel still has. Empty if unreadable.</summary>
    IEnumerable<KmsgRecord> ReadLog();

    /// <summary>Has these switches turned off when this process ends in any way, in place of those of the previous call.</summary>
    /// <returns>Why it failed, or null.</returns>
    string? TurnOffAtExit(DriverFile[] switches);
}
