using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>The committed state of a site with the agent cn1. Immutable, so an earlier value serves as a backup.</summary>
internal sealed record LedgerCopy(NodeStatus Status)
{
    public const long NowUnixMs = 1_830_000_000_000;

    public static readonly Fabric.NodeId Agent = KnownSite.Agent(1);
    public static readonly BootIdentity FirstBoot = Known.BootOf(Agent.Value + 1);

    private static readonly AuditDetails Ana = new("ana", "", NowUnixMs);

    public ClusterState State => Status.State;

    public IncidentId Last => new(Status.CommitIndex);

    /// <summary>What emptied servers have once cn1 has joined. They count from 1.</summary>
    public static LedgerCopy Bootstrap(uint cluster) =>
        new LedgerCopy(new KnownSite(1).Status()).Append(
            new EntryPayload.Bootstrapped(new((UInt128)cluster << 96), [])
        );

    public LedgerCopy Append(EntryPayload payload, long unixMs = NowUnixMs) =>
        With(new(Status.CommitIndex.Next, Status.Term, payload) { UnixMs = unixMs });

    /// <param name="unixMs">A later restore needs a later time.</param>
    public LedgerCopy Restore(long unixMs = NowUnixMs) =>
        Resume(
            new EntryPayload.Recovered(1, Status.Term, default, [], Ana with { UnixMs = unixMs }) { IsRestore = true },
            unixMs
        );

    /// <summary>Emptied servers have met an agent of the earlier cluster.</summary>
    public LedgerCopy NotificationLoss() => Resume(new EntryPayload.LedgerLost(Ana), NowUnixMs);

    public LedgerCopy ConfirmLoss() => Append(new EntryPayload.LedgerLossAccepted(Ana));

    public LedgerCopy Set(Condition condition) =>
        State.Conditions.Find(Agent, condition.Key) is { } active
            ? Append(new EntryPayload.ConditionChanged(active.Incident, condition, false, ""))
            : Append(
                new EntryPayload.Opened(Agent, FirstBoot, 0, EventKind.Condition, null, 0, null, [])
                {
                    Condition = condition,
                }
            );

    /// <param name="by">Empty: the node itself.</param>
    public LedgerCopy Clear(string type, string by = "ana")
    {
        var active = State.Conditions.ActiveOf(Agent).Single(one => one.Condition.Type == type);
        return Append(new EntryPayload.ConditionChanged(active.Incident, active.Condition, true, by));
    }

    public LedgerCopy Panic(long unixMs = NowUnixMs) =>
        Append(
            new EntryPayload.Opened(Agent, State.NodeBoots[Agent].Current, 0, EventKind.Panic, null, 0, null, []),
            unixMs
        );

    public LedgerCopy Reboot() =>
        Append(
            new EntryPayload.Joined(
                Agent,
                Known.BootOf(Agent.Value + 1, State.NodeBoots[Agent].Current.Counter + 1),
                new(1)
            )
        );

    private LedgerCopy Resume(EntryPayload payload, long unixMs) =>
        With(LostHistory.FirstEntryAfter(Status.CommitIndex, Status.Term, payload, unixMs));

    private LedgerCopy With(Entry entry) =>
        new(
            Status with
            {
                State = State.Apply(entry, Known.Now),
                CommitIndex = entry.Index,
                AgentsSeen = new(entry.Index, []),
            }
        );
}
