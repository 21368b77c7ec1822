using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Builds one node's boots and incidents for the correlation tables. Times are in seconds.</summary>
internal sealed class VictimLog
{
    public static readonly NodeId Victim = new(4);

    private ClusterState state = ClusterState.Empty;
    private int index;
    private ulong msgid;

    public static Instant At(int seconds) => new(seconds * 1_000_000_000L);

    public static BootIdentity Boot(int id, int counter) => new(new BootId((uint)id), counter);

    public VictimHistory History(int livedAt) => new(state, Victim, (_, _) => At(livedAt));

    public void Join(int boot, int at) => Apply(new EntryPayload.Joined(Victim, Boot(boot, boot), new DiskId(1)), at);

    public Incident Open(EventKind kind, int boot, int at, CloseReason? closed)
    {
        var report = kind == EventKind.Silent ? null : Report(0, 0, at).Event;
        Apply(new EntryPayload.Opened(Victim, Boot(boot, boot), 0, kind, report, 0, report?.WindowMs, []), at);
        var id = new IncidentId(new LogIndex(index));
        if (closed is { } reason)
        {
            Apply(new EntryPayload.Closed(id, reason, ""), at);
        }

        return state.Incidents[id];
    }

    public Report Report(int bootId, int counter, int at)
    {
        var id = ReportId.ForDevice(new NodeId(1), new BootId(99), EventKind.Panic, ++msgid, 5);
        var boot = new BootId((uint)bootId);
        return new(
            new EventReport(id, null, null, Victim, boot, counter, Waiter.StockRemote, 10_000, null),
            At(at),
            null
        );
    }

    private void Apply(EntryPayload payload, int at) =>
        state = state.Apply(new Entry(new LogIndex(++index), new Term(1), payload), At(at));
}
