using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Writes the first entry of an embedded Raft cluster, on its own or by an operator's order.</summary>
/// <remarks>The control nodes are those in the topology's <c>control</c> list. That entry makes them the first voters.</remarks>
internal sealed class ClusterBootstrap(BackendContext context, RaftMachine raft, Prng prng)
{
    private readonly NodeId self = context.Self;
    private readonly ActiveTopology activeTopology = context.ActiveTopology;
    private readonly PeerView peers = context.Peers;
    private readonly StepContext step = context.Step;
    private readonly BootstrapGuard guard = new(context);

    /// <summary>The nonce of the operator's order, which is answered once the first entry is committed.</summary>
    private ulong? bootstrapOrdered;

    /// <summary>Why there is no cluster yet; null: there is one, or a peer knows it.</summary>
    public string? WaitsFor => guard.WaitsFor;

    public LedgerLoss? Loss => raft.Cluster.IsNone ? guard.Loss : null;

    public void Wake()
    {
        TryBootstrap();
        guard.NoteWait(raft.Cluster.IsNone && !peers.KnowsCluster ? WhyNotBootstrapped(EmptyDisks()) : null);
    }

    public void OnPeerLinked(Link link, Message.Hello hello)
    {
        if (
            hello.Cluster.IsNone
            && !raft.Cluster.IsNone
            && step.Now - link.BootstrapAnnouncedAt >= context.Options.HeartbeatEvery
        )
        {
            // Send the first entry to a peer that has no cluster yet. Limit the rate, because a peer that was paused answers many hellos at
            // once. If this message is lost, the peer's next hello makes us send it again.
            link.BootstrapAnnouncedAt = step.Now;
            raft.AnnounceBootstrap(hello.Node);
        }

        TryBootstrap();
    }

    /// <summary>Bootstraps automatically if this is the first control node, and all control nodes and more than half of all nodes are
    /// reachable, empty and on the same topology (B3).</summary>
    /// <remarks>The control nodes are not enough, because a topology that shrank may have only one. That node alone could not distinguish a
    /// first start from the loss of its own disk.</remarks>
    private void TryBootstrap()
    {
        if (!raft.Cluster.IsNone || activeTopology.Topology.ControlGroup[0] != self || peers.KnowsCluster)
        {
            return;
        }

        var empty = EmptyDisks();
        if (WhyNotBootstrapped(empty) is null)
        {
            Found(empty, null);
        }
    }

    /// <summary>Bootstraps without some control nodes. Only an operator can know that they do not hold a cluster's log.</summary>
    /// <remarks>The missing nodes still count as voters in the first entry. Two competing bootstraps therefore need a majority of the same
    /// nodes, and since a disk joins only one cluster, at most one of them can commit.</remarks>
    public void OnOrdered(Input.BootstrapOrdered ordered)
    {
        var empty = EmptyDisks();
        if ((guard.WhyNotOrdered(ordered, raft.Cluster) ?? WhyNotOrdered(empty, ordered)) is { } refusal)
        {
            step.Emit(new Effect.Granted(ordered.Nonce, refusal));
            return;
        }

        bootstrapOrdered = ordered.Nonce;
        Found(empty, ordered);
    }

    /// <summary>Founds the cluster: writes its first entry and sends it to the peers. A missing control node is listed without a disk
    /// id.</summary>
    private void Found(Dictionary<NodeId, DiskId> empty, Input.BootstrapOrdered? order)
    {
        EquatableArray<Voter> voters =
        [
            .. activeTopology.Topology.ControlGroup.Select(node => new Voter(node, empty.GetValueOrDefault(node))),
        ];
        var cluster = ClusterId.New(prng.NextWide(), isOrdered: order is not null);
        raft.Found(new(cluster, voters, order?.Audit) { StartsEmpty = order?.StartsEmpty ?? false });
        foreach (var node in peers.Hellos.Keys.ToArray())
        {
            raft.AnnounceBootstrap(node);
        }
    }

    public void AnswerOrder()
    {
        if (bootstrapOrdered is { } nonce && context.States.Committed.BootstrapEntry is not null)
        {
            bootstrapOrdered = null;
            step.Emit(new Effect.Granted(nonce, ""));
        }
    }

    /// <summary>The disks of this node and its reachable peers. They are all empty, provided that no peer knows a cluster.</summary>
    private Dictionary<NodeId, DiskId> EmptyDisks()
    {
        var empty = new Dictionary<NodeId, DiskId> { [self] = context.Disk };
        foreach (var node in activeTopology.Topology.Nodes)
        {
            if (node.Id != self && peers.Hellos.TryGetValue(node.Id, out var hello) && peers.IsHeard(node.Id))
            {
                empty.Add(node.Id, hello.Disk);
            }
        }

        return empty;
    }

    private string? WhyNotBootstrapped(Dictionary<NodeId, DiskId> empty)
    {
        var missing = Missing(empty);
        return guard.LossReason
            ?? (missing.Length > 0 ? $"waiting for control nodes: {guard.Names(missing)}" : WhyTooFew(empty));
    }

    private string? WhyTooFew(Dictionary<NodeId, DiskId> empty)
    {
        var (here, all) = (empty.Count, activeTopology.Topology.Nodes.Length);
        return here * 2 <= all ? $"only {here} of {all} nodes are reachable; more than half are needed" : null;
    }

    private string? WhyNotOrdered(Dictionary<NodeId, DiskId> empty, Input.BootstrapOrdered order)
    {
        var group = activeTopology.Topology.ControlGroup;
        var missing = Missing(empty);
        var here = group.Except(missing).ToArray();
        var without = order.Without;
        if (!order.StartsEmpty && without.Except(missing).ToArray() is { Length: > 0 } heard)
        {
            return $"these nodes are reachable or are not control nodes: {guard.Names(heard)}";
        }

        if (missing.Except(without).ToArray() is { Length: > 0 } unnamed)
        {
            return $"more control nodes are unreachable: {guard.Names(unnamed)}; start them, or list them too";
        }

        if (here.Length * 2 <= group.Length)
        {
            return $"only {here.Length} of {group.Length} control nodes are reachable, and more than half are needed: change the control list in the topology file on every node";
        }

        return here[0] != self
            ? $"only {activeTopology.Name(here[0])} can bootstrap the cluster: send the request to that node"
            : WhyTooFew(empty);
    }

    private NodeId[] Missing(Dictionary<NodeId, DiskId> empty) =>
        [.. activeTopology.Topology.ControlGroup.Where(node => !empty.ContainsKey(node))];
}
