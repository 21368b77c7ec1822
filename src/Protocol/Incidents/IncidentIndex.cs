using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The retained incidents with secondary indexes, so that frequent queries need not scan them all.</summary>
/// <param name="Ids">The keys of All, as a set that can be read by position, for paging.</param>
/// <param name="Dismissed">The incidents that an operator closed and whose boot has not been heard since. The master keeps checking them
/// for a sign of life.</param>
/// <param name="Outages">By victim, the panic, reboot, silent and power-off incidents, open or closed.</param>
/// <param name="LastChange">The ids of recently added or changed incidents, newest first. Removals are not listed.</param>
internal sealed record IncidentIndex(
    ImmutableSortedDictionary<IncidentId, Incident> All,
    ImmutableSortedSet<IncidentId> Ids,
    ImmutableSortedSet<IncidentId> Dismissed,
    ImmutableSortedDictionary<NodeId, ImmutableSortedSet<IncidentId>> Outages,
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

    public static IncidentIndex Of(IEnumerable<Incident> incidents) =>
        incidents.Aggregate(Empty, static (index, incident) => index.With(incident, before: null));

    public ImmutableSortedSet<IncidentId> OutagesOf(NodeId victim) => Outages.GetValueOrDefault(victim) ?? [];

    /// <param name="before">The version that it replaces; null if it is new.</param>
    public IncidentIndex With(Incident incident, Incident? before) =>
        new(
            All.SetItem(incident.Id, incident),
            before is null ? Ids.Add(incident.Id) : Ids,
            incident.DismissedAt is null ? Dismissed.Remove(incident.Id) : Dismissed.Add(incident.Id),
            before is not null || incident.Kind.IsOnlyNoted()
                ? Outages
                : Outages.SetItem(incident.Victim, OutagesOf(incident.Victim).Add(incident.Id)),
            new(incident.Id, LastChange)
        );

    public IncidentIndex Without(Incident incident) =>
        new(
            All.Remove(incident.Id),
            Ids.Remove(incident.Id),
            Dismissed.Remove(incident.Id),
            incident.Kind.IsOnlyNoted()
                ? Outages
                : Outages.SetItem(incident.Victim, OutagesOf(incident.Victim).Remove(incident.Id)),
            LastChange
        );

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
