using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Sends liveness probes and their replies over every rail and through other peers (protocol.md 10).</summary>
internal sealed partial class LinkTable
{
    /// <summary>How many peers relay a probe. More would add little, and fewer might all be behind the same network fault.</summary>
    private const int AskedMax = 3;

    /// <summary>Sends a probe to a suspect on every connected rail, and through peers that this node hears.</summary>
    /// <returns>The peers that were asked to relay it.</returns>
    public EquatableArray<NodeId> Ask(Instant now, NodeId suspect, Message question, StepContext step)
    {
        foreach (var link in UsableLinks(suspect, null))
        {
            Emit(now, link, question, step);
        }

        // Prefer peers that hear the suspect. The others are still worth trying, because a path may work in one direction only.
        var through = Peers
            .Where(peer => peer != suspect && IsHeard(now, peer) && UsableLinks(peer, null).Count > 0)
            .OrderByDescending(peer => IsHeardBy(now, peer, suspect))
            .Take(AskedMax)
            .Order()
            .ToArray();
        foreach (var peer in through)
        {
            SendThrough(now, peer, suspect, question, step);
        }

        return new([.. through]);
    }

    /// <summary>Replies on every direct link, and also through the peer that relayed the probe, since the direct links may be
    /// cut.</summary>
    public void Reply(Instant now, LinkId cameBy, NodeId asker, Message answer, StepContext step)
    {
        foreach (var link in UsableLinks(asker, null))
        {
            Emit(now, link, answer, step);
        }

        if (cameBy.Peer != asker)
        {
            SendThrough(now, cameBy.Peer, asker, answer, step);
        }
    }

    /// <summary>Whether a peer that we hear has recently reported that it hears the node.</summary>
    public bool IsHeardBySomebody(Instant now, NodeId node)
    {
        foreach (var peer in Peers)
        {
            if (peer != node && IsHeard(now, peer) && IsHeardBy(now, peer, node))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsHeardBy(Instant now, NodeId peer, NodeId node) =>
        vectors.TryGetValue(peer, out var reported)
        && now - reported.At <= TimingOf(peer).SilentAfter
        && Hears(reported.Vector, node);

    // Each relay gets its own sequence number. Otherwise the receiver would drop the later copies as duplicates, and would reply through
    // only one of the relays.
    private void SendThrough(Instant now, NodeId peer, NodeId to, Message message, StepContext step)
    {
        var wrapped = new Message.Relayed(self, to, relay.NextSequence(), 1, message) { Lineage = step.Lineage() };
        foreach (var link in UsableLinks(peer, null))
        {
            Emit(now, link, wrapped, step);
        }
    }
}
