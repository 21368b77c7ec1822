using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The retained incidents with secondary indexes, so that frequent queries need not scan them all.</summary>
/// <param name="Ids">The keys of All, as a set that can be read by position, for paging.</param>
/// <param name="Dismissed">The incidents that an operator closed and whose boot has not been heard since. The master keeps checking them
/// for a sign of life.</param>
/// <param name="Fatal">By victim, the panic, reboot, silent and power-off incidents, open or closed.</param>
/// <param name="LastChange">The ids of recently added or changed incidents, newest first. Removals are not listed.</param>
internal sealed record IncidentIndex(
    ImmutableSortedDictionary<IncidentId, Incident> All,
    ImmutableSortedSet<IncidentId> Ids,
    ImmutableSortedSet<IncidentId> Dismissed,
    ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>> Fatal,
    ChangeList<IncidentId>? LastChange
)
{
    public static readonly IncidentIndex Empty = new(
        ImmutableSortedDictionary<IncidentId, Incident>.Empty,
        [],
        [],
        ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>>.Empty,
        null
    );

    /// <summary>By victim, the incidents that have records of the scheduler's state.</summary>
    public ImmutableDictionary<NodeId, ImmutableSortedSet<IncidentId>> WithScheduler { get; private init; } = [];

    /// <summary>Those of them whose node is still out of the scheduler.</summary>
    public ImmutableSortedSet<IncidentId> OutOfScheduler { get; private init; } = [];

    public static IncidentIndex Of(IEnumerable<Incident> incidents) =>
        incidents.Aggregate(Empty, static (index, incident) => index.With(incident, before: null));

    public ImmutableSortedSet<IncidentId> FatalIncidentsOf(NodeId victim) => Fatal.GetValueOrDefault(victim) ?? [];

    public ImmutableSortedSet<IncidentId> WithSchedulerOf(NodeId victim) =>
        WithScheduler.GetValueOrDefault(victim) ?? [];

    /// <param name="before">The version that it replaces; null if it is new.</param>
    public IncidentIndex With(Incident incident, Incident? before) =>
        new(
            All.SetItem(incident.Id, incident),
            before is null ? Ids.Add(incident.Id) : Ids,
            incident.DismissedAt is null ? Dismissed.Remove(incident.Id) : Dismissed.Add(incident.Id),
            before is not null || incident.Kind.IsOnlyNoted()
                ? Fatal
                : Fatal.SetItem(incident.Victim, FatalIncidentsOf(incident.Victim).Add(incident.Id)),
            new(incident.Id, LastChange)
        )
        {
            WithScheduler =
                incident.Scheduler.Count == 0
                    ? WithScheduler
                    : WithScheduler.SetItem(incident.Victim, WithSchedulerOf(incident.Victim).Add(incident.Id)),
            OutOfScheduler = incident.Scheduler is [.., { State.IsOut: true }]
                ? OutOfScheduler.Add(incident.Id)
                : OutOfScheduler.Remove(incident.Id),
        };

    public IncidentIndex Without(Incident incident) =>
        new(
            All.Remove(incident.Id),
            Ids.Remove(incident.Id),
            Dismissed.Remove(incident.Id),
            incident.Kind.IsOnlyNoted()
                ? Fatal
                : Fatal.SetItem(incident.Victim, FatalIncidentsOf(incident.Victim).Remove(incident.Id)),
            LastChange
        )
        {
            WithScheduler =
                incident.Scheduler.Count == 0
                    ? WithScheduler
                    : WithScheduler.SetItem(incident.Victim, WithSchedulerOf(incident.Victim).Remove(incident.Id)),
            OutOfScheduler = OutOfScheduler.Remove(incident.Id),
        };

    /// <summary>The ids below a log index, descending.</summary>
    public IEnumerable<IncidentId> Below(long index)
    {
        var found = Ids.IndexOf(new IncidentId(new LogIndex(index)));
        for (var at = (found < 0 ? ~found : found) - 1; at >= 0; at--)
        {
            yield return Ids[at];
        }
    }

    /// <summary>The ids written since an earlier version, ascending. All ids if <c>LastChange</c> does not go back that far.</summary>
    public IEnumerable<IncidentId> WrittenSince(IncidentIndex earlier) =>
        LastChange?.Since(earlier.LastChange) ?? Ids.AsEnumerable();
}
