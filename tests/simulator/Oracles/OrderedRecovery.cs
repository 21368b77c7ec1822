using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R1 to R3, by the order: a recovery is the one that was confirmed, names every node, goes on with the newest log and declares lost the
/// seats that nobody holds; and one that nobody waits for before it is written comes to nothing.</summary>
/// <remarks>The simulated operator recovers only where nothing committed is lost, so the harm of a wrong one hardly ever shows.</remarks>
internal sealed class OrderedRecovery : IOracle
{
    private readonly Dictionary<ulong, RecoveryOrder> orders = [];
    private readonly HashSet<AuditDetails> written = [];
    private readonly HashSet<(AuditDetails Audit, NodeId Node, int Run)> withdrawn = [];

    public string Name => "R";

    public Topic Sees => Topic.InputTaken | Topic.Persist | Topic.Commit | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.RecoveryOrdered ordered }:
                orders[ordered.Nonce] = ordered.Order;
                return null;
            case Sighting.Took { Input: Input.Withdrawn gone }
                when orders.TryGetValue(gone.Nonce, out var order) && !written.Contains(order.Audit):
                withdrawn.Add((order.Audit, sighting.Node, chronicle.Run(sighting.Node)));
                return null;
            case Sighting.Stored stored when orders.Count > 0:
                written.UnionWith(Recoveries(stored.Write.Append).Select(static recovery => recovery.Audit));
                return null;
            case Sighting.Decided { Effect: Effect.Persist } when orders.Count > 0:
                return Appended(sighting.Node, chronicle);
            case Sighting.Decided { Effect: Effect.Committed } when withdrawn.Count > 0:
                return Committed(sighting.Node, chronicle);
            default:
                return null;
        }
    }

    private static IEnumerable<EntryPayload.Recovered> Recoveries(IEnumerable<Entry> entries) =>
        entries.Select(static entry => entry.Payload).OfType<EntryPayload.Recovered>();

    private string? Appended(NodeId node, Chronicle chronicle) =>
        Recoveries(chronicle.Groups.Fresh).FirstOrDefault() is { } recovery
        && orders.Values.FirstOrDefault(order => order.Audit == recovery.Audit) is { } order
        && WhatIsWrong(node, recovery, order, chronicle) is { } wrong
            ? $"{node} recovers the cluster, and {wrong}"
            : null;

    // A crash may take the cut of the log, and leave the recovery to the next process.
    private string? Committed(NodeId node, Chronicle chronicle) =>
        Recoveries(chronicle.Log.Fresh).Any(recovery => withdrawn.Contains((recovery.Audit, node, chronicle.Run(node))))
            ? $"R3: {node} commits a recovery that nobody waited for any more before it was written"
            : null;

    private static string? WhatIsWrong(
        NodeId node,
        EntryPayload.Recovered recovery,
        RecoveryOrder order,
        Chronicle chronicle
    )
    {
        var topology = chronicle.Shape.Topology;
        var named = order.Survivors.Select(state => state.Node).Concat(order.Lost);
        var nodes = topology.Nodes.Select(one => one.Id).Where(one => chronicle.Topologies.Knows(node, one));
        if (nodes.Except(named).ToArray() is [var unnamed, ..])
        {
            return $"nobody has said whether {unnamed} survives (R1)";
        }

        var own = order.Survivors.First(state => state.Node == node);
        if (order.Survivors.FirstOrDefault(state => Place(state).CompareTo(Place(own)) > 0) is { } newer)
        {
            return $"the log of {newer.Node} is newer (R1)";
        }

        if (order.Survivors.FirstOrDefault(state => state.EpochHeard > own.Epoch) is { } reported)
        {
            return $"{reported.Node} has heard of a recovery that this log lacks (R1)";
        }

        // Others hear also one that stays alone of two, and leads nobody by its own word.
        NodeId? harmless = own.Master is null ? node : null;
        if (
            order.Survivors.FirstOrDefault(state => state.Master is not null && state.Master != harmless) is
            { } follower
        )
        {
            return $"{follower.Node} hears {follower.Master} as master (R1)";
        }

        var unheld = own.Voters.Except(order.Survivors.Select(state => new Voter(state.Node, state.Disk)));
        if (!unheld.ToHashSet().SetEquals(recovery.Lost))
        {
            return $"declares lost [{string.Join(' ', recovery.Lost.Select(voter => voter.Node))}], and gone are [{string.Join(' ', unheld.Select(voter => voter.Node))}] (R5)";
        }

        // What is shown to be confirmed is the product's to say.
        return
            RecoveryPlan.Draw(topology, order.Survivors, order.Lost).Plan is { } shown
            && (shown.Confirmation, shown.Chosen.Node) != (order.Confirmation, node)
            ? "that is not what was confirmed (R2)"
            : null;
    }

    private static (long, Term, LogIndex) Place(SurvivorState state) => (state.Epoch, state.LastTerm, state.LastIndex);
}
