using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Chooses the route for a message, and another route if it is not acknowledged (protocol.md 4).</summary>
internal sealed partial class LinkTable
{
    // A snapshot with more entries than this many full AppendEntries requests is "large". See Link.IsLarge.
    private const int SmallSnapshotBatchesMax = 4;

    // How many peers relay a message when no direct link is up.
    private const int RelaysWanted = 2;

    /// <summary>Sends on the best link, or on all links, as <c>spread</c> asks. If no link is up, it also sends through peers.</summary>
    /// <returns>False if there is no route and nothing was sent.</returns>
    public bool Send(Instant now, NodeId to, Message message, Spread spread, StepContext step) =>
        Send(now, to, message, spread, step, null);

    public static void Emit(Instant now, Link link, Message message, StepContext step, bool rerouted = false) =>
        step.Emit(new Effect.Send(link.Id, link.Frame(now, message, step.Lineage(), rerouted, step.Process)));

    /// <summary>The frame for a reply that is sent later, or null if the link that brought the request is not up.</summary>
    /// <remarks>It asks for no acknowledgement, whose timeout would blame the link for a slow disk. If it is lost, the reply to the next
    /// beat says the same.</remarks>
    public Effect.Send? PrepareReply(NodeId to, Message.AppendEntriesReply reply, StepContext step) =>
        WayBack(to, reply) is { } link ? new(link.Id, link.UntrackedFrame(reply, step.Lineage(), step.Process)) : null;

    /// <summary>Reroutes the unacknowledged messages of a closed connection, because they may never have arrived.</summary>
    public void TakeElsewhere(Instant now, Link link, StepContext step) =>
        SendElsewhere(now, link, link.TakeOverdue(Instant.Never, TimeSpan.Zero), step);

    /// <param name="except">When rerouting, the link that failed to deliver the message. Otherwise null.</param>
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

        var wanted = spread switch
        {
            Spread.Flood => int.MaxValue,
            _ when routes.Exists(link => link.State == LinkState.Up) => 0,
            _ => RelaysWanted,
        };
        return SendThroughPeers(now, to, message, wanted, step) || routes.Count > 0;
    }

    /// <param name="wanted">How many peers should relay the message. A detour (see <c>Relay</c>) is used first, even if this is 0.</param>
    /// <returns>False if no peer was asked to relay it.</returns>
    private bool SendThroughPeers(Instant now, NodeId to, Message message, int wanted, StepContext step)
    {
        // A message is relayed over one hop only, and a heartbeat tests its own link. Ask and Reply choose the relays for liveness probes.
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

    /// <returns>False if the peer does not hear the destination, or no link to the peer is up.</returns>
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

    /// <summary>A follower replies on the link that brought the request. The leader expects its acknowledgement there, and tries another
    /// link if none comes.</summary>
    private Link? WayBack(NodeId to, Message message) =>
        message is Message.AppendEntriesReply
        && askedOn.TryGetValue(to, out var way)
        && Find(way) is { State: LinkState.Up } link
            ? link
            : null;

    /// <summary>The link with the lowest loss among those that are up, or null if none is up.</summary>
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

    /// <summary>The links that are up or suspect.</summary>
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

    /// <summary>Loss in steps of 10%, so that traffic does not switch links with every lost heartbeat.</summary>
    private static int LossBand(Link link) => link.Score.LossPermille / 100;

    /// <summary>Handles an overdue acknowledgement: marks the link suspect, redials at most once a second, and reroutes the
    /// messages.</summary>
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
                // The last redial did not help, so repeat the hello. The peer may have dropped the link while its topology lacked us, and
                // then it accepts nothing but a hello.
                SayHello(link);
            }
        }

        SendElsewhere(now, link, overdue, step);
    }

    /// <summary>Stops keeping a large snapshot for rerouting once it has arrived, or once the peer is in a later term.</summary>
    /// <remarks>A follower rejects later requests until it has the snapshot, so accepting one proves that the snapshot arrived.
    /// <c>Probe</c> is the leader's number for a request, which the reply repeats.</remarks>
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
        // Move a large snapshot only to a healthy direct link. It may be what is blocking this link, and would block a relay too.
        if (link.LargeSnapshot is { } snapshot && BestLink(link.Id.Peer, link) is { } other)
        {
            link.LargeSnapshot = null;
            Emit(now, other, snapshot, step, rerouted: true);
        }

        foreach (var message in messages)
        {
            // Do not reroute heartbeats and probes, which are useless when late, or messages that are already being relayed. A master's
            // decision, such as a handler start, is dropped after an election timeout, because there may be another master by then.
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
