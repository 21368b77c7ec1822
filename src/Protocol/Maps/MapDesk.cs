using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Judges as master whether another map may take the place of the present one, and appends it (protocol.md 15).</summary>
/// <remarks>One change at a time, and none while the control group changes: what is refused changes nothing (S10).</remarks>
internal sealed class MapDesk(MapInForce map, IReplicatedLog raft, ClusterState state, LinkTable links)
{
    /// <summary>A wish, for the first time or again. It holds the text, the parent as only ancestor, and the warrant.</summary>
    /// <returns>Why it is refused; empty: appended, or so already.</returns>
    public string OnWish(EntryPayload.MapChanged wish)
    {
        if (state.Appended.Audit.FindMap(wish) is not null)
        {
            return "";
        }

        if (WhyNotNow(wish) is { } busy)
        {
            return busy;
        }

        if (wish.Text.Length > MapRecord.TextLengthMax)
        {
            return $"the topology has {wish.Text.Length} characters; the limit is {MapRecord.TextLengthMax}";
        }

        if (MapInForce.Read(wish.Text, out var problem) is not { } next)
        {
            return $"invalid topology: {problem}";
        }

        if (WhyNot(next) is { } reason)
        {
            return reason;
        }

        var entry = new EntryPayload.MapChanged(
            map.Version + 1,
            new([.. map.Ancestors.TakeLast(MapRecord.AncestorsMax - 1), map.Digest]),
            wish.Text,
            FormerOf(next),
            wish.Warrant
        );
        return raft.Propose(entry) ? "" : "the master is handing over or waiting for its disk; try again";
    }

    private string? WhyNotNow(EntryPayload.MapChanged wish)
    {
        if (state.Appended.Map.Version != map.Version)
        {
            return state.Committed.Map.Version == state.Appended.Map.Version
                ? "the master cannot parse the topology in its ledger; upgrade rasd on the master"
                : "another topology change is in progress; try again in a second";
        }

        if (wish.Ancestors.Count == 0 || wish.Ancestors[^1] != map.Digest)
        {
            var built = wish.Ancestors.Count == 0 ? "(none)" : MapInForce.Short(wish.Ancestors[^1]);
            return $"the change is based on topology {built}, but the cluster now has {MapInForce.Short(map.Digest)} (version {map.Version}); "
                + "review the differences and apply it again";
        }

        if (raft is RaftMachine { OpenChange: not null })
        {
            return "a voter change is in progress; try again in a second";
        }

        return null;
    }

    private string? WhyNot(Topology next)
    {
        var now = map.Topology;
        if (next.Cluster != now.Cluster)
        {
            return $"the topology is for cluster \"{next.Cluster}\", but this is \"{now.Cluster}\"";
        }

        if (next.Digest == now.Digest)
        {
            return "the cluster already uses this topology";
        }

        if (FeatureLevels.NeededBy(next.Tuning) is var level && level > state.Committed.FeatureLevel)
        {
            return $"silent_nodes_max and handler_calls_max need feature level {level}; upgrade the nodes that rasctl status names";
        }

        if (next.DieCount != now.DieCount)
        {
            return $"the number of DIEs per node cannot change from {now.DieCount} to {next.DieCount} in a running cluster: stop all nodes, then start them with the new file and empty data directories";
        }

        return WhyNotTheSame(next)
            ?? (raft is RaftMachine group ? WhyNoSeatMayGo(group, next) ?? WhyTooQuick(group, next) : null);
    }

    /// <summary>Under elections that the network cannot keep up with there is no master, and so nobody to take the map back.</summary>
    private string? WhyTooQuick(RaftMachine group, Topology next)
    {
        var timeoutMs = next.Tuning[ClusterOption.ElectionMinMs];
        var far = group
            .Voters.Where(group.IsLive)
            .Select(voter => (voter.Node, Ms: links.LeastRoundTrip(voter.Node)?.TotalMilliseconds))
            .Where(voter => voter.Ms * 2 > timeoutMs)
            .ToArray();
        var nearCount = group.Voters.Count(group.IsLive) - far.Length;
        var isQuicker = timeoutMs < map.Topology.Tuning[ClusterOption.ElectionMinMs];
        return isQuicker && far.Length > 0 && nearCount <= group.Voters.Count / 2
            ? $"the election timeout would be {timeoutMs} ms, but the fastest round trip to {map.Name(far[0].Node)} took {(int?)far[0].Ms} ms; "
                + "electing a master needs a majority of voters to answer within half the timeout: choose a slower timing"
            : null;
    }

    /// <summary>Seats are not taken before all of the last change are. A map that takes none is no matter, whoever is on his way;
    /// where all that the map has have died, adding somebody may be the only way out.</summary>
    private string? WhyNoSeatMayGo(RaftMachine group, Topology next)
    {
        var leaving = group.Voters.Where(voter => next.FindNode(voter.Node) is null).ToArray();
        var late = leaving.Where(voter => !map.Has(voter.Node)).ToArray();
        return late.Length == leaving.Length ? null
            : late.Length > 0
                ? $"{map.Name(late[0].Node)} was removed by the last topology change but is still a voter; check rasctl status and try again"
            : WhyNoMajority(group, next);
    }

    /// <summary>A node is its id: who takes another's id or name is another node, and needs a change of its own.</summary>
    private string? WhyNotTheSame(Topology next)
    {
        foreach (var node in next.Nodes)
        {
            if (map.Topology.FindNode(node.Id) is { } held && held.Name != node.Name)
            {
                return $"id {node.Id.Value} belongs to {held.Name}; give {node.Name} an unused id, or remove {held.Name} first";
            }

            if (map.Topology.FindNode(node.Name) is { } known && known.Id != node.Id)
            {
                return $"{node.Name} cannot change its id from {known.Id.Value} to {node.Id.Value}; keep the id, or remove the node and add it again";
            }
        }

        return null;
    }

    /// <summary>Seats of who leaves are taken one by one; with those that are left there must be a master all the time.</summary>
    private string? WhyNoMajority(RaftMachine group, Topology next)
    {
        var staying = group.Voters.Where(voter => next.FindNode(voter.Node) is not null).ToArray();
        var live = staying.Count(group.IsLive);
        if (live >= (staying.Length / 2) + 1)
        {
            return null;
        }

        var leaving = group
            .Voters.Where(voter => next.FindNode(voter.Node) is null)
            .Select(voter => map.Name(voter.Node));
        return $"only {live} of {staying.Length} remaining voters respond, which is not a majority; "
            + $"remove {string.Join(", ", leaving)} in several steps, or start the others first";
    }

    private EquatableArray<FormerNode> FormerOf(Topology next) =>
        new([
            .. map
                .Former.Concat(map.Topology.Nodes.Select(node => new FormerNode(node.Id, node.Name)))
                .Where(node => next.FindNode(node.Node) is null)
                .OrderBy(node => node.Node),
        ]);
}
