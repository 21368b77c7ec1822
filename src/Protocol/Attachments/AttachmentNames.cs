namespace ClusterRas.Protocol;

/// <summary>What an attachment is. Readers accept values that they do not know.</summary>
public static class AttachmentTypes
{
    /// <summary>The oops or panic report, cut from a log.</summary>
    public const string StackTrace = "stack-trace";

    /// <summary>The log of a node shows a panic, but no panic report has come from that node.</summary>
    public const string Panic = "panic";

    /// <summary>The end of the kernel log.</summary>
    public const string KernelLog = "kernel-log";

    /// <summary>The last lines of a serial console.</summary>
    public const string Console = "console";

    /// <summary>The node runs its crash kernel.</summary>
    public const string CrashKernel = "crash-kernel";

    /// <summary>A vmcore; only its location, size and state are recorded.</summary>
    public const string Dump = "dump";

    /// <summary>A debugger's report on a vmcore, under the name of its dump.</summary>
    public const string Analysis = "analysis";

    /// <summary>A SysRq key and its output.</summary>
    public const string SysRq = "sysrq";

    /// <summary>A watchdog expired.</summary>
    public const string Watchdog = "watchdog";

    /// <summary>A panic or reset that the hypervisor saw.</summary>
    public const string Hypervisor = "hypervisor";

    /// <summary>The node booted again.</summary>
    public const string Boot = "boot";

    /// <summary>A step that a policy took.</summary>
    public const string Action = "action";

    /// <summary>Why the kernel did not wait for its ack.</summary>
    public const string NoWait = "no-wait";

    /// <summary>A sign of life that counts against a proof of death.</summary>
    public const string Fencing = "fencing";

    /// <summary>The power state that the BMC reported after the failure, named on, off or unknown. It may since have changed.</summary>
    public const string Power = "power";

    /// <summary>Records of the BMC's system event log.</summary>
    public const string BmcLog = "bmc-log";

    /// <summary>The jobs or pods that were on the node, if it was not marked as failed in Slurm or Kubernetes.</summary>
    public const string Jobs = "jobs";

    /// <summary>The outcome of a site's collector, with what it printed.</summary>
    public const string Collector = "collector";

    /// <summary>One part of the archive of the files that a collector wrote.</summary>
    public const string CollectorFiles = "collector-files";
}

/// <summary>Names of <see cref="AttachmentTypes.Action"/> attachments that the protocol reads.</summary>
public static class ActionNames
{
    /// <summary>Committed before a node is power cycled.</summary>
    public const string PowerCycle = "power-cycle";

    /// <summary>The node has been marked as failed in the scheduler. The attachment carries the <see cref="Casualties"/>.</summary>
    public const string SchedulerMark = "scheduler-mark";
}

/// <summary>Where an attachment comes from. Readers accept values that they do not know.</summary>
public static class AttachmentSources
{
    /// <summary>A dump directory.</summary>
    public const string Kdump = "kdump";

    /// <summary>Persistent storage, read after the reboot.</summary>
    public const string Pstore = "pstore";

    /// <summary>The kernel module, during the panic.</summary>
    public const string KernelModule = "kernel_module";

    /// <summary>Kernel messages over UDP.</summary>
    public const string Netconsole = "netconsole";

    /// <summary>A console server or its logs.</summary>
    public const string Conman = "conman";

    /// <summary>A BMC.</summary>
    public const string Ipmi = "ipmi";

    /// <summary>Packets of fence_kdump_send.</summary>
    public const string FenceKdump = "fence_kdump";

    /// <summary>A QEMU monitor.</summary>
    public const string Qmp = "qmp";

    /// <summary>The node itself: after the reboot, or while it has a condition.</summary>
    public const string Host = "host";

    /// <summary>Slurm or Kubernetes.</summary>
    public const string Scheduler = "scheduler";

    /// <summary>The policy for silent nodes.</summary>
    public const string Policy = "policy";

    /// <summary>The master, from what the nodes have seen on their links.</summary>
    public const string Master = "master";

    /// <summary>A file that an operator attached.</summary>
    public const string Operator = "operator";

    /// <summary>A cause and signature imported from the statistics of a release before 0.5.0, which did not keep the evidence.</summary>
    public const string History = "history";
}

/// <summary>The progress of a dump or an action.</summary>
public static class AttachmentStates
{
    /// <summary>In progress.</summary>
    public const string Incomplete = "incomplete";

    /// <summary>An analysis is in progress. Unlike incomplete, it may replace complete, so that a dump can be analyzed again.</summary>
    public const string Running = "running";

    /// <summary>No progress for too long; it may still resume.</summary>
    public const string Stalled = "stalled";

    /// <summary>Ended without a result.</summary>
    public const string Failed = "failed";

    /// <summary>Finished. It does not become incomplete or stalled again.</summary>
    public const string Complete = "complete";

    /// <summary>The file has been removed.</summary>
    public const string Deleted = "deleted";
}
