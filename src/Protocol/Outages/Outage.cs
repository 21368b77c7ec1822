using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A node's time out of service, from its first hold until none is left (S22). Immutable.</summary>
/// <remarks>It is derived from incidents, and has no entry of its own. Its notes are those of its incidents.</remarks>
/// <param name="holds">Oldest first. Each began before the earlier ones had all ended.</param>
/// <param name="find">Null: that incident is no longer kept.</param>
public sealed class Outage(NodeId node, IReadOnlyList<Hold> holds, LogTime? end, Func<IncidentId, Incident?> find)
{
    public NodeId Node => node;

    /// <summary>Its first incident, which takes its notes.</summary>
    public IncidentId Id => holds[0].Incident;

    public string Cause => holds[0].Cause;

    public long SinceUnixMs => holds[0].Start.UnixMs;

    /// <summary>Null: the node is still out.</summary>
    public LogTime? End => end;

    public IReadOnlyList<Hold> Holds => holds;

    /// <summary>The holds that last. The scheduler alone may keep the node out, and then there are none.</summary>
    public List<Hold> Active => [.. holds.Where(static hold => hold.End is null)];

    /// <summary>The incident with the node's present state in the scheduler; null: none is recorded.</summary>
    public Hold? SchedulerHolder =>
        holds
            .Where(static hold => hold.Scheduler.Count > 0)
            .MaxBy(static hold => (hold.Scheduler[^1].State.IsOut, hold.Scheduler[^1].At.Index.Value));

    public SchedulerRecord? Scheduler => SchedulerHolder?.Scheduler[^1];

    public IReadOnlyList<Incident> Incidents =>
        field ??= [.. holds.Select(hold => find(hold.Incident)).OfType<Incident>()];

    /// <summary>In log order.</summary>
    public IReadOnlyList<IncidentNote> Notes =>
        field ??= [.. Incidents.SelectMany(static one => one.Notes).OrderBy(static note => note.Index.Value)];

    /// <summary>Who has taken it, or else the author of its oldest quarantine that lasts; empty: nobody.</summary>
    public string Owner => OwnerGiven(hold => hold.IsActive || end is not null);

    /// <summary>Empty: none.</summary>
    public string Ticket => Notes.LastOrDefault(static note => note.Kind == NoteKind.Ticket)?.Text ?? "";

    /// <summary>The note that has set or removed the due date last.</summary>
    public IncidentNote? DueNote => Notes.LastOrDefault(static note => note.Kind == NoteKind.Due);

    public long? DueUnixMs => UtcText.Parse(DueNote?.Text ?? "");

    /// <summary>Groups one node's holds into its outages, oldest first.</summary>
    /// <param name="holds">Oldest first.</param>
    /// <param name="nodesMaySleep">A node that is powered off in order then stays in service, because the scheduler can wake it.</param>
    public static IEnumerable<Outage> AllOf(
        NodeId node,
        IEnumerable<Hold> holds,
        bool nodesMaySleep,
        Func<IncidentId, Incident?> find
    )
    {
        List<Hold> chain = [];
        LogTime? reach = null;
        foreach (var given in holds)
        {
            var isAsleep = nodesMaySleep && given is { Kind: HoldKind.Repair, Cause: Hold.PowerOff };
            if (isAsleep && given.Scheduler.Count == 0)
            {
                continue;
            }

            var hold = isAsleep ? given with { End = given.Start } : given;
            if (reach?.Index.Value < hold.Start.Index.Value)
            {
                yield return new(node, chain, reach, find);
                chain = [];
            }

            reach = chain.Count == 0 ? hold.Reach : Hold.Later(reach, hold.Reach);
            chain.Add(hold);
        }

        if (chain.Count > 0)
        {
            yield return new(node, chain, reach, find);
        }
    }

    public OutageWait WaitsFor(long nowUnixMs) =>
        end is null ? OutageWaits.At(nowUnixMs, Active, Scheduler) : OutageWait.None;

    public bool IsOverdue(long nowUnixMs) => end is null && DueUnixMs < nowUnixMs;

    /// <summary>Like <see cref="Owner"/>, but by the quarantines that lasted at an earlier entry.</summary>
    public string OwnerAt(LogIndex index) =>
        OwnerGiven(hold =>
            hold.Incident.Index.Value < index.Value && (hold.IsActive || index.Value < hold.Index.Value)
        );

    // The author of a quarantine owns the outage only while that lasts. Otherwise a script would silence a fault that outlasts its hold.
    private string OwnerGiven(Func<ConditionRecord, bool> lasts)
    {
        var change = Notes.LastOrDefault(static note => note.ChangesOwner);
        if (change is { Kind: NoteKind.Take })
        {
            return change.By;
        }

        return Incidents
            .Where(incident => incident.Id.Index.Value > (change?.Index.Value ?? 0))
            .Select(static incident => incident.Condition)
            .OfType<ConditionRecord>()
            .Where(hold => hold.IsOrdered && lasts(hold))
            .Select(QuarantineHolds.AuthorOf)
            .FirstOrDefault("");
    }
}
