using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.World;

/// <summary>Maps that an operator makes of the present one.</summary>
internal static class TopologyEdit
{
    private static readonly NodeId FreeId = new(Limits.NodeCountMax - 1);

    /// <summary>The map with one thing changed; null: there is nothing to change.</summary>
    public static Topology? Of(Topology now, NodeId node, TopologyEditKind kind, Prng chance) =>
        now.FindNode(node) is not { } known
            ? null
            : kind switch
            {
                TopologyEditKind.Remove => now.Nodes.Length == 1
                    ? null
                    : With(now, [.. now.Nodes.Where(other => other != known)]),
                TopologyEditKind.Move => Replacing(now, Moved(known, chance)),
                TopologyEditKind.Misaddress => Replacing(now, Addressed(known, node.Value + Limits.NodeCountMax)),
                TopologyEditKind.Readdress => Replacing(now, Addressed(known, node.Value)),
                TopologyEditKind.Seat => Promoted(now, node, chance),
                TopologyEditKind.Rename => Renamed(now, known, chance),
                TopologyEditKind.Renumber when now.FindNode(FreeId) is not null => null,
                TopologyEditKind.Renumber => With(
                    now,
                    [.. now.Nodes.Select(other => other == known ? other with { Id = FreeId } : other)]
                ),
                TopologyEditKind.OtherCluster => Topology.Create("next-door", now.Nodes, now.ControlGroup, now.Ub),
                TopologyEditKind.OtherDies => With(now, [.. now.Nodes.Select(WithOtherDies)], now.ControlGroup),
                TopologyEditKind.Same => now,
                _ => throw new System.Diagnostics.UnreachableException(),
            };

    /// <summary>The map with a node of the first map again.</summary>
    public static Topology WithAgain(Topology now, TopologyNode node) => With(now, [.. now.Nodes, node]);

    /// <summary>The map with other rhythms.</summary>
    public static Topology Retimed(Topology now, Tuning tuning) =>
        Topology.Create(now.Cluster, now.Nodes, now.ControlGroup, now.Ub, Shape.WithoutHold(tuning));

    /// <summary>As an operator's tool asks for it.</summary>
    public static EntryPayload.TopologyChanged Proposal(Topology now, Topology next, ulong nonce) =>
        new(
            0,
            [now.Digest.ToString()],
            TopologyFile.Write(next),
            [],
            new AuditDetails("operator", "", (long)(nonce >>> 1))
        );

    private static Topology? Renamed(Topology now, TopologyNode node, Prng chance)
    {
        var others = now.Nodes.Where(other => other != node).ToArray();
        if (others.Length == 0)
        {
            return null;
        }

        var mistaken = others[(int)chance.Below(others.Length)];
        return With(
            now,
            [
                .. now.Nodes.Select(other =>
                    other == node ? node with { Name = mistaken.Name }
                    : other == mistaken ? mistaken with { Name = node.Name }
                    : other
                ),
            ],
            now.ControlGroup
        );
    }

    private static TopologyNode WithOtherDies(TopologyNode node) =>
        node with
        {
            Dies = node.Dies.Length > 1 ? [node.Dies[0]] : [node.Dies[0], Shape.DieOf(node.Id.Value, 1)],
        };

    private static Topology? Promoted(Topology now, NodeId node, Prng chance)
    {
        if (now.IsControl(node))
        {
            return null;
        }

        var leaves = now.ControlGroup[(int)chance.Below(now.ControlGroup.Length)];
        return With(now, [.. now.Nodes], [.. now.ControlGroup.Where(other => other != leaves), node]);
    }

    private static Topology With(
        Topology now,
        IReadOnlyCollection<TopologyNode> nodes,
        IReadOnlyCollection<NodeId>? control = null
    ) => Topology.Create(now.Cluster, nodes, control, now.Ub, now.Tuning);

    private static Topology Replacing(Topology now, TopologyNode node) =>
        With(now, [.. now.Nodes.Select(other => other.Id == node.Id ? node : other)], now.ControlGroup);

    // It listens where it did, so its links stay.
    private static TopologyNode Addressed(TopologyNode node, int machine) =>
        node with
        {
            Cna = Shape.CnaOf(machine),
            Dies = [.. node.Dies.Select(die => die with { Eid = Shape.DieOf(machine, die.Die.Value).Eid })],
        };

    private static TopologyNode Moved(TopologyNode node, Prng chance)
    {
        var port = 7401 + chance.Below(1000);
        return node with { Dies = [.. node.Dies.Select(die => die with { Grpc = At(die, port) })] };
    }

    private static HostPort At(TopologyDie die, long port) =>
        HostPort.TryParse($"[{die.Eid}]:{port}", out var address)
            ? address
            : throw new System.Diagnostics.UnreachableException();
}
