namespace ClusterRas.Protocol;

/// <summary>How a node's panic reaches the cluster, from worst to best. The numbers are those of cluster.proto.</summary>
public enum CaptureMethod
{
    /// <summary>It does not: the node only stops answering.</summary>
    None = 1,

    /// <summary>The kernel prints it on netconsole.</summary>
    Netconsole = 2,

    /// <summary>The notifier, a program that runs in kdump's crash kernel, reports it.</summary>
    Notifier = 3,

    /// <summary>The kernel module or sysSentry's drivers report it.</summary>
    Module = 4,
}

/// <summary>A node's ways to report a panic besides the kernel module. An agent's heartbeat has four bits for them.</summary>
[Flags]
public enum CapturePaths
{
    /// <summary>Nothing is set up, or the node's release does not say.</summary>
    None = 0,

    /// <summary>The crash-kernel notifier's hook is installed.</summary>
    NotifierSetUp = 1,

    /// <summary>The loaded crash kernel would run the notifier, with this boot's key.</summary>
    NotifierReady = 2,

    /// <summary>The node is configured to send netconsole.</summary>
    NetconsoleSetUp = 4,

    /// <summary>A server has received this boot's test line over netconsole.</summary>
    NetconsoleReady = 8,
}

/// <summary>All that decides a node's capture method. For display; the core neither sets nor reads it.</summary>
public readonly record struct NodeCapture(PanicReportingState Module, CapturePaths Paths)
{
    /// <summary>The best method that works. A module that no self-test has verified counts only if nothing else does.</summary>
    public CaptureMethod Method =>
        Module switch
        {
            PanicReportingState.Armed or PanicReportingState.Degraded or PanicReportingState.SendOnly =>
                CaptureMethod.Module,
            _ when (Paths & CapturePaths.NotifierReady) != 0 => CaptureMethod.Notifier,
            _ when (Paths & CapturePaths.NetconsoleReady) != 0 => CaptureMethod.Netconsole,
            PanicReportingState.Unverified => CaptureMethod.Module,
            _ => CaptureMethod.None,
        };

    /// <summary>The node's panic would be captured, but not by the kernel module.</summary>
    public bool IsOnFallback => Method is CaptureMethod.Notifier or CaptureMethod.Netconsole;

    /// <summary>Whether an operator should look at the node.</summary>
    /// <remarks>A site may do without the module if a fallback works, or if it has disabled the module and set up no fallback. A loaded
    /// and enabled module that is not fully armed always counts.</remarks>
    public bool IsImpaired =>
        Module switch
        {
            PanicReportingState.Armed or PanicReportingState.Unknown => false,
            PanicReportingState.Disabled => !IsOnFallback && Paths != CapturePaths.None,
            PanicReportingState.ModuleMissing => !IsOnFallback,
            _ => true,
        };
}
