using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>Turns the records of this node's kernel into reports, with this node as their witness.</summary>
internal sealed record Witness(NodeId Node, BootIdentity BootIdentity)
{
    // The kernel's local reporters add 5 s to a setting of at most one hour, so no real window is longer.
    private const int WindowMsMax = Limits.WindowMsMax + 5000;

    /// <summary>Part of every report id, so that ids from different boots never collide.</summary>
    public BootId Boot => BootIdentity.Id;

    public static EventKind KindOf(DeviceRecord record) =>
        record switch
        {
            DeviceRecord.PowerOff => EventKind.PowerOff,
            DeviceRecord.OutOfMemory => EventKind.OutOfMemory,
            DeviceRecord.Panic => EventKind.Panic,
            DeviceRecord.KernelReboot => EventKind.KernelReboot,
            DeviceRecord.MemoryFault => EventKind.MemoryFault,
            DeviceRecord.LinkChange => EventKind.LinkChange,
            _ => throw new UnreachableException(),
        };

    private static Eid? EidOf(DeviceRecord record) =>
        record switch
        {
            DeviceRecord.Panic panic => panic.Eid,
            DeviceRecord.KernelReboot reboot => reboot.Eid,
            _ => null,
        };

    /// <summary>Derives the report's id, which is the same for every copy of the record.</summary>
    public ReportId Name(DeviceRecord record) =>
        ReportId.ForDevice(Node, Boot, KindOf(record), record.Msgid, record.StartSendTimeNs);

    /// <summary>Builds the report even if its window has ended. The core decides what to do with a late report.</summary>
    public Report Report(DeviceRecord record, Instant now)
    {
        var (windowMs, bootCounter) = WindowOf(record);
        var raisedAt = RaisedAt(record.StartSendTimeNs, now);
        var isRemote = record is DeviceRecord.Panic or DeviceRecord.KernelReboot;
        var report = new EventReport(
            Name(record),
            EidOf(record) is { } eid && eid != Eid.None ? eid : null,
            CnaOf(record) is { IsValid: true } cna ? cna : null,
            isRemote ? null : Node,
            isRemote ? default : Boot,
            isRemote ? bootCounter : BootIdentity.Counter,
            WaiterOf(record),
            windowMs,
            DetailOf(record)
        );
        Instant? ends = windowMs is { } window ? raisedAt + TimeSpan.FromMilliseconds(window) : null;
        return new Report(report, raisedAt, ends);
    }

    /// <summary>Splits the record's timeout into the window and the victim's boot counter.</summary>
    /// <remarks>
    /// A stock kernel waits whole seconds, so in a panic or reboot the milliseconds carry the boot counter. A timeout that another program
    /// set is read the same way: 1500 means 1 s and boot 500. No kernel sends a timeout under 1 s, but a program that writes to a FIFO may,
    /// and that is used as it is. Local events carry no counter, because their boot is known.
    /// </remarks>
    private static (long? WindowMs, int BootCounter) WindowOf(DeviceRecord record)
    {
        if (record.TimeoutMs is not { } timeout)
        {
            return (null, 0);
        }

        if (record is DeviceRecord.Panic or DeviceRecord.KernelReboot && ArmedTimeout.TryRead(timeout, out var armed))
        {
            return (armed.Seconds * 1000L, armed.BootCounter);
        }

        return ((long)Math.Min(timeout, WindowMsMax), 0);
    }

    // 0 means that the sender gave no time. A future time is from another clock or forged, and trusting it would lengthen the window.
    private static Instant RaisedAt(ulong startSendTimeNs, Instant now) =>
        startSendTimeNs == 0 || startSendTimeNs > (ulong)now.Nanoseconds ? now : new Instant((long)startSendTimeNs);

    private static Cna? CnaOf(DeviceRecord record) =>
        record switch
        {
            DeviceRecord.Panic panic => panic.Cna,
            DeviceRecord.KernelReboot reboot => reboot.Cna,
            _ => null,
        };

    private static Waiter WaiterOf(DeviceRecord record) =>
        record switch
        {
            { TimeoutMs: null } => Waiter.Nobody,
            DeviceRecord.Panic or DeviceRecord.KernelReboot => Waiter.StockRemote,
            DeviceRecord.PowerOff or DeviceRecord.OutOfMemory { IsSync: true } => Waiter.StockLocal,
            _ => Waiter.Nobody,
        };

    private static EventDetail? DetailOf(DeviceRecord record) =>
        record switch
        {
            DeviceRecord.OutOfMemory oom => new EventDetail.OutOfMemory(
                EquatableArray.Create(oom.NumaNodes.AsSpan()[..Math.Clamp(oom.NodeCount, 0, oom.NumaNodes.Length)]),
                oom.IsSync,
                oom.AnnouncedTimeoutMs,
                (int)oom.Reason
            ),
            DeviceRecord.MemoryFault fault => new EventDetail.MemoryFault(
                fault.PhysicalAddress,
                fault.Mode,
                fault.IsKilling,
                fault.RawType
            ),
            DeviceRecord.LinkChange link => new EventDetail.LinkChange(link.Port, link.Scna, link.IsUp),
            _ => null,
        };
}
