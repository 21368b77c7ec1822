using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Kernel;

/// <summary>One record as the helper driver shows it: the fields of the real one that the protocol uses.</summary>
/// <param name="StartNs">The witness's clock when it first heard of this, in ns.</param>
/// <param name="TimeoutMs">The whole window; null: nobody waits and no ack is wanted.</param>
/// <param name="Eid">The victim's DIE; null: a local event.</param>
internal sealed record DeviceRecord(
    EventKind Kind,
    ulong Msgid,
    ulong StartNs,
    long? TimeoutMs,
    Eid? Eid,
    Cna? Cna,
    EventDetail? Detail
)
{
    internal bool IsWaitedFor => TimeoutMs is not null && Detail is not EventDetail.OutOfMemory { Sync: false };

    /// <summary>An event of the machine itself.</summary>
    /// <param name="windowMs">0: nobody waits.</param>
    public static DeviceRecord OfLocal(EventKind kind, ulong msgid, Instant now, int windowMs, bool isAsync = false)
    {
        var waits = windowMs > 0 && !isAsync;
        EventDetail? detail = kind switch
        {
            EventKind.OutOfMemory => new EventDetail.OutOfMemory([0], waits, windowMs, waits ? 1 : 0),
            EventKind.MemoryFault => new EventDetail.MemoryFault(0x1000, 0, true, 1),
            EventKind.LinkChange => new EventDetail.LinkChange(1, new Cna(1), false),
            _ => null,
        };
        return new(kind, msgid, (ulong)now.Nanoseconds, windowMs > 0 ? windowMs : null, null, null, detail);
    }

    /// <summary>The driver's own arithmetic: strictly more than the timeout, in whole ms.</summary>
    public bool IsOver(Instant now) =>
        TimeoutMs is { } timeout && (now.Nanoseconds - (long)StartNs) / 1_000_000 > timeout;

    public ReportId IdAt(Host host) => ReportId.ForDevice(host.Node, host.BootIdentity.Id, Kind, Msgid, StartNs);

    /// <summary>What the agent of this machine makes of it.</summary>
    public Report ReportAt(Host host)
    {
        var isLocal = Eid is null;
        var start = new Instant((long)StartNs);
        var report = new EventReport(
            IdAt(host),
            Eid,
            Cna,
            isLocal ? host.Node : null,
            isLocal ? host.BootIdentity.Id : default,
            isLocal ? host.BootIdentity.Counter : (int)((TimeoutMs ?? 0) % 1000),
            !IsWaitedFor ? Waiter.Nobody
                : isLocal ? Waiter.StockLocal
                : Waiter.StockRemote,
            TimeoutMs,
            Detail
        );
        var ends = TimeoutMs is { } timeout ? start + TimeSpan.FromMilliseconds(timeout) : (Instant?)null;
        return new Report(report, start, ends);
    }
}
