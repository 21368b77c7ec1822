using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The conditions of the retained incidents, by node. Immutable. Every list is oldest first.</summary>
public sealed class ConditionIndex
{
    private readonly ByNode all;
    private readonly ByNode active;

    private ConditionIndex(ByNode all, ByNode active) => (this.all, this.active) = (all, active);

    public static ConditionIndex Empty { get; } = new(ByNode.Empty, ByNode.Empty);

    /// <summary>The active conditions, node by node.</summary>
    public IEnumerable<ConditionRecord> Active => active.Records;

    public int ActiveCount => active.Count;

    public IEnumerable<ConditionRecord> ActiveOf(NodeId node) => active.Of(node);

    /// <summary>A node's active and cleared conditions.</summary>
    public IEnumerable<ConditionRecord> HistoryOf(NodeId node) => all.Of(node);

    /// <summary>Null: the node has no active condition with this key.</summary>
    public ConditionRecord? Find(NodeId node, (string Type, string Subject) key) =>
        ActiveOf(node).FirstOrDefault(record => record.Condition.Key == key);

    /// <summary>The worst active severity; null: the node has no active condition.</summary>
    public ConditionSeverity? SeverityOf(NodeId node) =>
        ActiveOf(node).Max(static record => (ConditionSeverity?)record.Condition.Severity);

    /// <summary>Whether the node is kept out of service until an operator releases it.</summary>
    public bool IsQuarantined(NodeId node) => HoldsOf(node).Any();

    /// <summary>See <see cref="QuarantineHolds"/>.</summary>
    public IEnumerable<ConditionRecord> HoldsOf(NodeId node) => ActiveOf(node).Where(IsHold);

    /// <summary>See <see cref="ConditionRecord.Precedes"/>.</summary>
    public IEnumerable<ConditionRecord> Preceding(Incident incident) =>
        HistoryOf(incident.Victim).Where(record => record.Precedes(incident));

    /// <summary>The hold that began or ended last.</summary>
    internal ConditionRecord? LastQuarantineOf(NodeId node) =>
        HistoryOf(node).Where(IsHold).MaxBy(static record => record.Index.Value);

    internal ConditionIndex With(ConditionRecord? record) =>
        record is null ? this : new(all.Set(record, true), active.Set(record, record.IsActive));

    internal ConditionIndex Without(ConditionRecord? record) =>
        record is null ? this : new(all.Set(record, false), active.Set(record, false));

    private static bool IsHold(ConditionRecord record) => record.Condition.Type == Condition.Quarantine;

    private sealed record ByNode(
        ImmutableSortedDictionary<NodeId, ImmutableSortedDictionary<IncidentId, ConditionRecord>> Nodes,
        int Count
    )
    {
        public static ByNode Empty { get; } =
            new(ImmutableSortedDictionary<NodeId, ImmutableSortedDictionary<IncidentId, ConditionRecord>>.Empty, 0);

        public IEnumerable<ConditionRecord> Records => Nodes.Values.SelectMany(static records => records.Values);

        public IEnumerable<ConditionRecord> Of(NodeId node) => Nodes.GetValueOrDefault(node)?.Values ?? [];

        public ByNode Set(ConditionRecord record, bool isPresent)
        {
            var before = Nodes.GetValueOrDefault(record.Node)
                ?? ImmutableSortedDictionary<IncidentId, ConditionRecord>.Empty;
            var after = isPresent ? before.SetItem(record.Incident, record) : before.Remove(record.Incident);
            return new(
                after.IsEmpty ? Nodes.Remove(record.Node) : Nodes.SetItem(record.Node, after),
                Count + after.Count - before.Count
            );
        }
    }
}
