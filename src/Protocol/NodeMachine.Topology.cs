using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Opens and closes links when a committed entry changes the topology (protocol.md 15).</summary>
public sealed partial class NodeMachine
{
    /// <summary>How long a node that is not in the topology stays connected (M3). It needs that time to learn of its own removal, or to
    /// send us a newer topology that includes it.</summary>
    private static readonly TimeSpan LeaveWithin = TimeSpan.FromSeconds(2);

    // The peers outside the topology whose links we still keep, each with the earliest time at which it may be disconnected.
    private readonly SortedDictionary<NodeId, Instant> leaving = [];
    private readonly Dictionary<NodeId, long> peerTopologyVersions = [];

    // Set while this node is outside the topology but still keeps its links to the members: the earliest time to close them.
    private Instant? selfLeavesAt;

    /// <summary>How the topology file that this process started with relates to the topologies in the ledger.</summary>
    public TopologyFileStatus TopologyFileStatus { get; }

    /// <summary>The active topology.</summary>
    public TopologyStatus TopologyStatus =>
        new(activeTopology.Topology, activeTopology.Version, activeTopology.Former, []);

    private string? WhyRemoved =>
        activeTopology.HasSelf
            ? null
            : $"this node is not in topology version {activeTopology.Version}: stop rasd here. To rejoin, add it again "
                + "(rasctl topology apply) and start it with the new file";

    private void BeginLinks(Instant now)
    {
        links.Follow(now, activeTopology.Topology, []);
        selfLeavesAt = activeTopology.HasSelf ? null : now + LeaveWithin;
        raft.Follow([.. links.Peers]);
    }

    private void TakeCommittedTopology()
    {
        var before = activeTopology.Topology;
        if (!activeTopology.Take(State.TopologyRecord, out var problem))
        {
            if (problem is not null)
            {
                step.Note(new DiagnosticEvent.TopologyUnreadable(State.TopologyRecord.Version, problem));
            }

            return;
        }

        step.Note(
            new DiagnosticEvent.TopologyTaken(
                activeTopology.Version,
                activeTopology.Digest,
                activeTopology.Topology.Nodes.Length
            )
        );
        master.OnTopologyTaken(before);
        foreach (var node in before.Nodes)
        {
            if (node.Id != self && !activeTopology.Has(node.Id))
            {
                leaving.TryAdd(node.Id, step.Now + LeaveWithin);
            }
        }

        foreach (var node in activeTopology.Topology.Nodes)
        {
            leaving.Remove(node.Id);
        }

        selfLeavesAt = activeTopology.HasSelf ? null : step.Now + LeaveWithin;
        FollowTopology();
    }

    /// <summary>Disconnects removed nodes that no longer vote and whose <see cref="LeaveWithin"/> has passed. Runs in each presence
    /// round.</summary>
    private void DisconnectRemovedNodes()
    {
        var gone = false;
        // Once this node itself has been removed, it needs no votes. It keeps a link only to a peer that may bring a newer topology.
        var hasLeft = !activeTopology.HasSelf && selfLeavesAt is null && !IsRequired(self);
        foreach (var (node, until) in leaving.ToArray())
        {
            var mayHaveNewerTopology = hasLeft
                ? peerTopologyVersions.GetValueOrDefault(node) > activeTopology.Version
                : KnowsOurTopology(node);
            if (IsRequired(node) && !hasLeft)
            {
                // The node still votes, so we may need it. Keep extending its time, so that it can also learn of the loss of its vote
                // afterwards.
                leaving[node] = step.Now + LeaveWithin;
            }
            else if (step.Now >= until && !(mayHaveNewerTopology && links.IsHeard(step.Now, node)))
            {
                gone |= leaving.Remove(node);
                peerTopologyVersions.Remove(node);
                peers.Hellos.Remove(node);
            }
        }

        if (selfLeavesAt is { } at && step.Now >= at && !IsRequired(self))
        {
            selfLeavesAt = null;
            leaving.Clear();
            gone = true;
        }

        if (gone)
        {
            FollowTopology();
        }
    }

    private void FollowTopology()
    {
        links.Follow(
            step.Now,
            activeTopology.HasSelf || selfLeavesAt is not null ? activeTopology.Topology : null,
            leaving.Keys
        );
        raft.Follow([.. links.Peers]);
        watch.Follow();
        step.Emit(
            new Effect.TopologyTaken(
                activeTopology.Topology,
                activeTopology.Version,
                activeTopology.Former,
                new([.. links.All.Select(link => link.Id)])
            )
        );
    }

    /// <summary>Handles a hello from a node that is not in our topology (M8). It is admitted if its log contains our topology, because it
    /// may have a newer one and be our only source for it. It is also admitted if it is still a voter, because we may need its vote, and we
    /// have no link to it if we restarted after its removal.</summary>
    private void OnUnknownPeer(LinkId id, Message.Hello hello, Frame frame)
    {
        if (RefusalOfUnknownPeer(id, hello) is { } reason)
        {
            handshake.Refuse(new Link(id) { State = LinkState.Opening }, reason);
            return;
        }

        leaving.TryAdd(id.Peer, step.Now + LeaveWithin);
        var link = links.Welcome(id, step.Now);
        link.State = LinkState.Opening;
        raft.Follow([.. links.Peers]);
        handshake.OnHello(link, hello, frame);
    }

    private string? RefusalOfUnknownPeer(LinkId id, Message.Hello hello)
    {
        if (activeTopology.WhyForeign(hello) is { } foreign)
        {
            return foreign;
        }

        if (id.Die.Value >= activeTopology.Topology.DieCount)
        {
            return $"topology version {activeTopology.Version} has no {id.Die}";
        }

        // A node with an empty disk may have been started with an outdated file. It admits an unknown peer only if that peer has a
        // cluster's log from which it can catch up.
        var neitherHasLog = raft.Cluster.IsNone && hello.Cluster.IsNone;
        return neitherHasLog || !(activeTopology.MayBeBehind(hello) || IsRequired(id.Peer))
            ? $"{activeTopology.Name(id.Peer)} is not a peer in topology version {activeTopology.Version}: stop rasd there, or add it again (rasctl topology apply) and start it "
                + "with the new file"
            : null;
    }

    private bool KnowsOurTopology(NodeId node) =>
        peers.Hellos.TryGetValue(node, out var hello) && activeTopology.MayBeBehind(hello);

    /// <summary>A peer's failure to hear a node counts only once it has listened for a whole heartbeat timeout. A topology change may have
    /// given it new links, so that time starts again (M6).</summary>
    private void NoteTopologyVersion(NodeId peer, long version)
    {
        if (peerTopologyVersions.TryGetValue(peer, out var known) && known != version)
        {
            links.ResetListening(peer);
            peers.Restarts.NoteLinksChanged(peer);
        }

        peerTopologyVersions[peer] = version;
    }

    /// <summary>The node is a voter, or its removal from the voters is not committed yet. Always false with etcd.</summary>
    private bool IsRequired(NodeId node) => backend.RequiredNodes.Contains(node);
}
