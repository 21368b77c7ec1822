using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The map changes by a committed entry: who is linked follows it (protocol.md 15).</summary>
public sealed partial class NodeMachine
{
    /// <summary>Who is not in the map stays linked for so long: it shall read that itself, or tell us the newer map that has it.</summary>
    private static readonly TimeSpan LeaveWithin = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<NodeId, Instant> leaving = [];
    private readonly Dictionary<NodeId, long> peerTopologyVersions = [];
    private Instant? selfLeavesAt;

    /// <summary>What the file that this process was started with is to the ledger's maps.</summary>
    public TopologyFileStatus TopologyFileStatus { get; }

    /// <summary>The map in force, as at the last step.</summary>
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

    /// <summary>Lets go who has had its time and has no seat any more, in the rhythm of presence.</summary>
    private void DisconnectRemovedNodes()
    {
        var gone = false;
        // Who has left needs nobody's vote, and waits for nothing but a newer map.
        var hasLeft = !activeTopology.HasSelf && selfLeavesAt is null && !IsRequired(self);
        foreach (var (node, until) in leaving.ToArray())
        {
            var mayTell = hasLeft
                ? peerTopologyVersions.GetValueOrDefault(node) > activeTopology.Version
                : KnowsOurTopology(node);
            if (IsRequired(node) && !hasLeft)
            {
                // Until it has none its vote may be needed; and then it shall read that it has none.
                leaving[node] = step.Now + LeaveWithin;
            }
            else if (step.Now >= until && !(mayTell && links.IsHeard(step.Now, node)))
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

    /// <summary>A hello of somebody to whom there is no link. Whose log knows our map is let in: it may have a newer one, and be the
    /// only one that can tell us. And who has still a seat, though the map has it no more: its vote may be needed, and we may have been started since.</summary>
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

        // An empty disk may have an old file: whoever has the cluster's log can tell it the rest.
        return
            (raft.Cluster.IsNone && hello.Cluster.IsNone) || !(activeTopology.MayBeBehind(hello) || IsRequired(id.Peer))
            ? $"{activeTopology.Name(id.Peer)} is not a peer in topology version {activeTopology.Version}: stop rasd there, or add it again (rasctl topology apply) and start it "
                + "with the new file"
            : null;
    }

    private bool KnowsOurTopology(NodeId node) =>
        peers.Hellos.TryGetValue(node, out var hello) && activeTopology.MayBeBehind(hello);

    /// <summary>Who has taken another map listens to some nodes since then only.</summary>
    private void NoteTopologyVersion(NodeId peer, long version)
    {
        if (peerTopologyVersions.TryGetValue(peer, out var known) && known != version)
        {
            links.ResetListening(peer);
            peers.Restarts.NoteLinksChanged(peer);
        }

        peerTopologyVersions[peer] = version;
    }

    private bool IsRequired(NodeId node) => backend.RequiredNodes.Contains(node);
}
