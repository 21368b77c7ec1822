using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Which way a message goes, and which way next when nobody has acknowledged it (protocol.md 4).</summary>
internal sealed partial class LinkTable
{
    private const int SmallSnapshotBatchesMax = 4;
    private const int MessengersWanted = 2;

    /// <summary>Sends by the best road, or by all of them.</summary>
    /// <returns>False: no road leads there now, and nothing has left.</returns>
    public bool Send(Instant now, NodeId to, Message message, Spread spread, StepContext step) =>
        Send(now, to, message, spread, step, null);

    /// <summary>Puts one frame on one link.</summary>
    public static void Emit(Instant now, Link link, Message message, StepContext step, bool rerouted = false) =>
        step.Emit(new Effect.Send(link.Id, link.Frame(now, message, step.Lineage(), rerouted, step.Process)));

    /// <summary>The connection has ended: what it took and nobody acknowledged may never have come, and takes another road.</summary>
    public void TakeElsewhere(Instant now, Link link, StepContext step) =>
        SendElsewhere(now, link, link.TakeOverdue(Instant.Never, TimeSpan.Zero), step);

    private bool Send(Instant now, NodeId to, Message message, Spread spread, StepContext step, Link? except)
    {
        if (
            spread == Spread.One
            && ((except is null ? WayBack(to, message) : null) ?? BestLink(to, except)) is { } best
        )
        {
            Emit(now, best, message, step, rerouted: except is not null);
            return true;
        }

        var routes = UsableLinks(to, except);
        foreach (var link in routes)
        {
            Emit(now, link, message, step, rerouted: except is not null);
        }

        var wanted =
            spread == Spread.Flood ? int.MaxValue
            : routes.Exists(link => link.State == LinkState.Up) ? 0
            : MessengersWanted;
        return SendThroughPeers(now, to, message, wanted, step) || routes.Count > 0;
    }

    /// <param name="wanted">So many peers are given it. A detour is taken first, and in any case.</param>
    /// <returns>False: no peer was given it.</returns>
    private bool SendThroughPeers(Instant now, NodeId to, Message message, int wanted, StepContext step)
    {
        var detour = relay.DetourTo(now, to);
        if (
            (wanted == 0 && detour is null)
            || message is Message.Relayed or Message.Heartbeat or Message.LivenessProbe or Message.LivenessReply
        )
        {
            return false;
        }

        var wrapped = new Message.Relayed(self, to, relay.NextSequence(), 1, message) { Lineage = step.Lineage() };
        var sent = detour is { } first && SendThrough(now, first, wrapped, step) ? 1 : 0;
        foreach (var peer in vectors.Keys)
        {
            sent += sent < wanted && peer != detour && SendThrough(now, peer, wrapped, step) ? 1 : 0;
        }

        return sent > 0;
    }

    /// <returns>False: that peer does not hear the addressee, or no sound link leads to it.</returns>
    private bool SendThrough(Instant now, NodeId peer, Message.Relayed wrapped, StepContext step)
    {
        if (
            peer == wrapped.Destination
            || !vectors.TryGetValue(peer, out var reported)
            || now - reported.At > TimingOf(peer).SilentAfter
            || !Hears(reported.Vector, wrapped.Destination)
            || BestLink(peer, null) is not { } route
        )
        {
            return false;
        }

        Emit(now, route, wrapped, step);
        return true;
    }

    /// <summary>A follower answers where it was asked: the leader watches that road, and asks on another if nothing comes back.</summary>
    private Link? WayBack(NodeId to, Message message) =>
        message is Message.AppendEntriesReply
        && askedOn.TryGetValue(to, out var way)
        && Find(way) is { State: LinkState.Up } link
            ? link
            : null;

    /// <summary>The sound link that loses least; null: none is sound.</summary>
    private Link? BestLink(NodeId to, Link? except)
    {
        Link? best = null;
        if (byPeer.TryGetValue(to, out var list))
        {
            foreach (var link in list)
            {
                if (link.State == LinkState.Up && link != except && (best is null || LossBand(link) < LossBand(best)))
                {
                    best = link;
                }
            }
        }

        return best;
    }

    /// <summary>All that are connected, sound or not.</summary>
    private List<Link> UsableLinks(NodeId to, Link? except)
    {
        var usable = new List<Link>(2);
        if (byPeer.TryGetValue(to, out var list))
        {
            foreach (var link in list)
            {
                if (link.IsUsable && link != except)
                {
                    usable.Add(link);
                }
            }
        }

        return usable;
    }

    /// <summary>Coarse, so that what goes over one road does not change roads with every lost beat.</summary>
    private static int LossBand(Link link) => link.Score.LossPermille / 100;

    private void Suspect(Instant now, Link link, StepContext step)
    {
        var overdue = link.TakeOverdue(now, options.LinkAckWithin);
        var wasSuspect = link.State == LinkState.Suspect;
        if (!wasSuspect)
        {
            link.State = LinkState.Suspect;
            step.Emit(new Effect.Note(new DiagnosticEvent.LinkSuspect(link.Id, options.LinkAckWithin)));
        }

        if (now - link.RelinkedAt >= TimeSpan.FromSeconds(1))
        {
            link.RelinkedAt = now;
            step.Emit(new Effect.Relink(link.Id));
            if (wasSuspect)
            {
                // For the connection that was dialled last: the peer may have had a map without us meanwhile, and a link that has ended takes nothing but a hello.
                SayHello(link);
            }
        }

        SendElsewhere(now, link, overdue, step);
    }

    /// <summary>Who is sent a snapshot refuses all that follows until it has it; and in a later term it is of no use.</summary>
    private void ForgetSnapshots(NodeId peer, Message.AppendEntriesReply reply)
    {
        foreach (var link in byPeer[peer])
        {
            if (
                link.LargeSnapshot is { } sent
                && (reply.Term.CompareTo(sent.Term) > 0 || (reply.Accepted && reply.Probe >= sent.Probe))
            )
            {
                link.LargeSnapshot = null;
            }
        }
    }

    private void SendElsewhere(Instant now, Link link, List<Message> messages, StepContext step)
    {
        // Only to a sound rail: it may be what holds this one up, and would do so to a peer that passes it on.
        if (link.LargeSnapshot is { } snapshot && BestLink(link.Id.Peer, link) is { } other)
        {
            link.LargeSnapshot = null;
            Emit(now, other, snapshot, step, rerouted: true);
        }

        foreach (var message in messages)
        {
            // A beat that is late is worth nothing, and neither is a decision that has grown old; everything else takes another road.
            var isFresh = Freshness.DecidedAt(message) is not { } decided || now - decided < options.ElectionTimeoutMin;
            if (
                isFresh
                && message
                    is not (Message.Heartbeat or Message.Relayed or Message.LivenessProbe or Message.LivenessReply)
            )
            {
                Send(now, link.Id.Peer, message, Spread.One, step, link);
            }
        }
    }
}
