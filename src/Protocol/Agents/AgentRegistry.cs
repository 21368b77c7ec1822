using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The agents and the node labels in the log. Immutable.</summary>
public sealed record AgentRegistry
{
    /// <summary>How many removed agents are remembered, so that their incidents can still show a name.</summary>
    public const int FormerMax = 10_000;

    public static readonly AgentRegistry Empty = new();

    /// <summary>The monitored agents.</summary>
    public ImmutableSortedDictionary<NodeId, AgentRecord> Active { get; private init; } =
        ImmutableSortedDictionary<NodeId, AgentRecord>.Empty;

    /// <summary>The declared agents that have never joined. They can have labels, mutes and a quarantine.</summary>
    public ImmutableSortedDictionary<NodeId, AgentRecord> Expected { get; private init; } =
        ImmutableSortedDictionary<NodeId, AgentRecord>.Empty;

    public int Count => Active.Count + Expected.Count;

    /// <summary>The removed agents. Snapshots drop the oldest beyond <see cref="FormerMax"/>.</summary>
    public ImmutableSortedDictionary<NodeId, AgentRecord> Former { get; private init; } =
        ImmutableSortedDictionary<NodeId, AgentRecord>.Empty;

    /// <summary>The id of the next new agent. Ids are never reused.</summary>
    public NodeId NextId { get; private init; } = new(Limits.NodeCountMax);

    private ImmutableDictionary<string, NodeId> ByName { get; init; } = [];

    private ImmutableDictionary<string, ImmutableArray<NodeId>> ByHost { get; init; } = [];

    private ImmutableDictionary<NodeId, (EquatableArray<NodeLabel> Labels, LogIndex Index)> Labels { get; init; } = [];

    /// <summary>The entries that a snapshot must keep.</summary>
    internal IEnumerable<LogIndex> Retained =>
        Active
            .Values.Concat(Expected.Values)
            .Select(static agent => agent.Index)
            .Concat(Former.Values.SelectMany(static agent => new[] { agent.Index, agent.RemovedAt!.Value }))
            .Concat(Labels.Values.Select(static labels => labels.Index));

    /// <summary>The monitored agent of this name; null: none.</summary>
    public AgentRecord? Find(string name) => IdOf(name) is { } node ? Active.GetValueOrDefault(node) : null;

    /// <summary>The monitored or expected agent of this name; null: none.</summary>
    public NodeId? IdOf(string name) => ByName.TryGetValue(name, out var node) ? node : null;

    /// <summary>A monitored or expected agent; null: it is neither.</summary>
    public AgentRecord? Listed(NodeId node) => Active.GetValueOrDefault(node) ?? Expected.GetValueOrDefault(node);

    /// <summary>Whether the node's labels have ever been set, even if all were removed again.</summary>
    public bool WasLabelled(NodeId node) => Labels.ContainsKey(node);

    /// <summary>The monitored agents that are registered with this IP address. If there are several, the last has taken it from the others.</summary>
    public ImmutableArray<NodeId> At(string host) => ByHost.GetValueOrDefault(host, []);

    /// <summary>Whether the agent is registered with this IP address, and no other has taken it since.</summary>
    public bool Has(NodeId node, string host) => At(host) is [.., var last] && last == node;

    /// <summary>The labels of a member or an agent, sorted by key.</summary>
    public EquatableArray<NodeLabel> LabelsOf(NodeId node) => Labels.GetValueOrDefault(node).Labels;

    internal AgentRegistry Apply(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.AgentRegistered registered => Register(registered, entry.Index),
            EntryPayload.NodesDeclared declared => Declare(declared, entry.Index),
            EntryPayload.AgentsRemoved removed => removed.Nodes.Aggregate(this, (registry, node) =>
                registry.Remove(node, entry.Index)
            ),
            EntryPayload.NodesLabelled labelled => this with
            {
                Labels = Labels.SetItems(
                    labelled.Nodes.Select(node => KeyValuePair.Create(node, (labelled.Labels, entry.Index)))
                ),
            },
            _ => this,
        };

    /// <summary>
    /// Forgets the removed agents beyond <see cref="FormerMax"/>, oldest first. The agent with the highest id always stays, so that
    /// replaying the snapshot restores <see cref="NextId"/> and no id is reused.
    /// </summary>
    /// <param name="retained">The entries that the snapshot keeps for the audit.</param>
    /// <param name="victims">The nodes whose names retained incidents need.</param>
    internal AgentRegistry Trimmed(IEnumerable<LogIndex> retained, IEnumerable<NodeId> victims)
    {
        var oldest = Former
            .Values.Where(agent => agent.Node.Value + 1 != NextId.Value)
            .OrderByDescending(static agent => agent.RemovedAt!.Value)
            .Skip(FormerMax)
            .ExceptBy(Former.Count > FormerMax ? victims : [], static agent => agent.Node)
            .ToList();

        // One entry can declare many nodes. If the snapshot keeps it for another node, this node's removal must stay too, or a replay
        // would bring the node back.
        var rest = this with { Former = Former.RemoveRange(oldest.Select(static agent => agent.Node)) };
        var kept = oldest.Count == 0 ? [] : rest.Retained.Concat(retained).ToHashSet();
        var dropped = oldest
            .Where(agent => agent.DeclaredAt is not { } declaration || !kept.Contains(declaration))
            .Where(agent => !agent.CorrectedAt.Any(kept.Contains))
            .Select(static agent => agent.Node)
            .ToList();

        // A snapshot may keep an entry that labels several nodes, but not the removal of one of them. Its replay then leaves labels on a
        // node that no longer exists.
        var unknown = Labels.Keys.Where(node => node.IsAgent && Listed(node) is null).ToList();
        return dropped.Count + unknown.Count == 0
            ? this
            : this with
            {
                Former = Former.RemoveRange(dropped),
                Labels = Labels.RemoveRange(unknown),
            };
    }

    private AgentRegistry Declare(EntryPayload.NodesDeclared entry, LogIndex index)
    {
        var (expected, names, labels) = (Expected.ToBuilder(), ByName.ToBuilder(), Labels.ToBuilder());
        foreach (var (id, node) in entry.Ids().Zip(entry.Nodes))
        {
            expected[id] = Expected.GetValueOrDefault(id) is { } known
                ? known with
                {
                    Addresses = node.Addresses,
                    Index = index,
                    CorrectedAt = [.. known.CorrectedAt, index],
                }
                : new(id, node.Name, node.Addresses, "", index) { DeclaredAt = index };
            names[node.Name] = id;
            if (node.Labels.Count > 0)
            {
                labels[id] = (node.Labels, index);
            }
        }

        return this with
        {
            Expected = expected.ToImmutable(),
            ByName = names.ToImmutable(),
            Labels = labels.ToImmutable(),
            NextId = new(Math.Max(NextId.Value, entry.First.Value + entry.Nodes.Count)),
        };
    }

    private AgentRegistry Register(EntryPayload.AgentRegistered entry, LogIndex index)
    {
        var (node, hosts) = (entry.Node, WithoutHostsOf(entry.Node));
        foreach (var host in entry.Addresses.Select(static address => address.Host).Distinct())
        {
            hosts = hosts.SetItem(host, hosts.GetValueOrDefault(host, []).Add(node));
        }

        return this with
        {
            Active = Active.SetItem(
                node,
                new(node, entry.Name, entry.Addresses, entry.Token, index)
                {
                    Terms = entry.Terms,
                    DeclaredAt = Listed(node)?.DeclaredAt,
                    CorrectedAt = Listed(node)?.CorrectedAt ?? [],
                }
            ),
            Expected = Expected.Remove(node),
            ByName = ByName.SetItem(entry.Name, node),
            ByHost = hosts,
            NextId = new(Math.Max(NextId.Value, node.Value + 1)),
        };
    }

    private AgentRegistry Remove(NodeId node, LogIndex index) =>
        Listed(node) is { } agent
            ? this with
            {
                Active = Active.Remove(node),
                Expected = Expected.Remove(node),
                Former = Former.SetItem(node, agent with { RemovedAt = index }),
                ByName = ByName.Remove(agent.Name),
                ByHost = WithoutHostsOf(node),
                Labels = Labels.Remove(node),
            }
            : this;

    private ImmutableDictionary<string, ImmutableArray<NodeId>> WithoutHostsOf(NodeId node)
    {
        var hosts = ByHost;
        foreach (var address in Active.GetValueOrDefault(node)?.Addresses ?? [])
        {
            var others = hosts.GetValueOrDefault(address.Host, []).Remove(node);
            hosts = others.IsEmpty ? hosts.Remove(address.Host) : hosts.SetItem(address.Host, others);
        }

        return hosts;
    }
}
