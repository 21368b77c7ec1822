using System.Runtime.InteropServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Storage.Archive;

/// <summary>Sorts a batch of entries by incident, so that each incident is replayed and written once.</summary>
internal sealed class PendingIncidents(IncidentTable table)
{
    private readonly Dictionary<long, Changes> byId = [];

    // The table does not know these yet, or may not know their boot yet.
    private readonly Dictionary<NodeId, List<long>> byNode = [];

    /// <param name="opening">The entries of the victim's last boots, and then the one that opens the incident.</param>
    public void Open(NodeId victim, Entry[] opening)
    {
        var id = opening[^1].Index.Value;
        byId[id] = new(opening, []);
        IdsOf(victim).Add(id);
    }

    /// <param name="boots">The node's boots, which bound the search for the incidents of a boot.</param>
    public void Add(Entry entry, NodeTable boots)
    {
        foreach (var id in ReplayableIncident.NamedBy(entry))
        {
            Add(id.Index.Value, entry);
        }

        foreach (var node in ReplayableIncident.NodesAffectedBy(entry))
        {
            var ids = IdsOf(node);
            ids.AddRange(table.OpenOf(node).FindAll(id => !ids.Contains(id)));
            ids.ForEach(id => Add(id, entry));
        }

        if (entry.Payload is EntryPayload.BootDescribed described)
        {
            var after = boots.BootsOf(described.Node) is [var first, _, _, ..] ? first.Index.Value : 0;
            table.OfBoot(described.Node, described.Boot, after).ForEach(id => Add(id, entry));
            byNode.GetValueOrDefault(described.Node)?.ForEach(id => Add(id, entry));
        }
    }

    /// <summary>Each changed incident as the table has it, if it does, and as it is now. Lazy, and oldest first.</summary>
    public IEnumerable<(Incident? Stored, ReplayableIncident Current)> Drain()
    {
        foreach (var id in byId.Keys.Order())
        {
            var (opening, later) = byId[id];
            if ((opening is null ? table.Find(id) : ReplayableIncident.Of(opening)) is { } before)
            {
                var current = later.Aggregate(before, After);
                if (opening is not null || current != before)
                {
                    yield return (opening is null ? before.Incident : null, current);
                }
            }
        }

        byId.Clear();
        byNode.Clear();
    }

    /// <summary>An entry about a node was noted for all its pending incidents, whose state was not known then.</summary>
    private static ReplayableIncident After(ReplayableIncident archived, Entry entry)
    {
        var isConcerned = entry.Payload is EntryPayload.BootDescribed described
            ? described.Boot == archived.Incident.Boot.Id
            : archived.Incident.IsOpen || ReplayableIncident.NodesAffectedBy(entry).Count == 0;
        return isConcerned ? archived.After(entry) : archived;
    }

    private void Add(long id, Entry entry)
    {
        ref var changes = ref CollectionsMarshal.GetValueRefOrAddDefault(byId, id, out var isKnown);
        if (!isKnown)
        {
            changes = new(null, [entry]);
        }
        else if (changes.Later is not [.., var last] || last.Index != entry.Index)
        {
            changes.Later.Add(entry);
        }
    }

    private List<long> IdsOf(NodeId node) => CollectionsMarshal.GetValueRefOrAddDefault(byNode, node, out _) ??= [];

    /// <param name="Opening">Null: the incident opened before this batch.</param>
    private readonly record struct Changes(Entry[]? Opening, List<Entry> Later);
}
