using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Sends each peer a heartbeat in every interval, alternating between its rails while all of them are healthy.</summary>
internal sealed partial class LinkTable
{
    private readonly BeatClock clock;

    // Added to the heartbeat number to pick the rail, so that we use the same rail as the master.
    private long firstTurn;

    public long BeatNumber => clock.Number;

    /// <summary>When the next heartbeat is due.</summary>
    public Instant BeatsAt => clock.Next;

    /// <summary>Aligns our heartbeats with the master's, in time and in rail, so that a receiver wakes once for all of them.</summary>
    /// <param name="takesTurns">True if the master alternates its rails, false if it sends on all of them.</param>
    public void FollowMaster(Instant now, LinkId over, bool takesTurns)
    {
        if (clock.FollowMaster(now) is { } number && takesTurns && Find(over) is { } rail)
        {
            var rails = byPeer[over.Peer];
            firstTurn = rails.IndexOf(rail) + rails.Count - (number % rails.Count);
        }
    }

    /// <summary>Builds a heartbeat from our vector (see <c>Vector</c>) and from whether we alternate rails.</summary>
    public required Func<EquatableArray<Heard>, bool, Message> Heartbeat { get; init; }

    public required Action<Link> SayHello { get; init; }

    /// <summary>Updates a link's loss rate when a heartbeat arrives on it.</summary>
    /// <param name="takesTurns">The peer alternates its rails, so each rail carries heartbeats less often.</param>
    public void NoteBeat(Instant now, LinkId id, bool takesTurns)
    {
        if (Find(id) is { } link)
        {
            link.Score.NoteBeat(now, TimingOf(id.Peer).HeartbeatEvery * (takesTurns ? byPeer[id.Peer].Count : 1));
        }
    }

    /// <summary>Sends the heartbeats and hellos that are due, and reroutes frames that were not acknowledged in time.</summary>
    public void Wake(Instant now, StepContext step)
    {
        clock.Wake(now);

        // All peers get the same vector, so build each form of the heartbeat at most once.
        (Message? InTurns, Message? OnAllRails) beat = default;
        foreach (var link in all)
        {
            if (link.State == LinkState.Opening && now - link.HelloSentAt >= options.HeartbeatEvery)
            {
                // A refused connection showed that the machine was alive while its rasd was down. A starting rasd sends its hello soon
                // after it accepts a connection. If none has come by now, the machine may have died, so forget the refusal.
                link.IsRefused &= now - link.OpenedAt <= options.SilentAfter * 2;
                SayHello(link);
            }
            else if (link.State == LinkState.Down)
            {
                link.ExpireRefusal(now);
            }
            else if (link.IsUsable)
            {
                if (link.BeatNumber != clock.Number)
                {
                    link.BeatNumber = clock.Number;
                    link.IsMissed = !IsHeardOn(now, link);
                    var takesTurns = CanTakeTurns(now, link.Id.Peer);
                    if (!takesTurns)
                    {
                        Emit(now, link, beat.OnAllRails ??= Heartbeat(Vector(now), false), step);
                    }
                    else if (IsTurnOf(link))
                    {
                        Emit(now, link, beat.InTurns ??= Heartbeat(Vector(now), true), step);
                    }
                }

                if (link.AckDeadline(options.LinkAckWithin) <= now)
                {
                    Suspect(now, link, step);
                }
            }
        }
    }

    private bool IsTurnOf(Link link)
    {
        var rails = byPeer[link.Id.Peer];
        return rails[(int)((clock.Number + firstTurn) % rails.Count)] == link;
    }

    /// <summary>Rails alternate only while all of them work in both directions. Otherwise every heartbeat goes on all usable
    /// rails.</summary>
    private bool CanTakeTurns(Instant now, NodeId peer)
    {
        foreach (var link in byPeer[peer])
        {
            if (link.State != LinkState.Up || !IsHeardOn(now, link))
            {
                return false;
            }
        }

        return vectors.TryGetValue(peer, out var reported) && HearsOnAllRails(reported.Vector);
    }

    private bool HearsOnAllRails(EquatableArray<Heard> vector)
    {
        foreach (var heard in vector)
        {
            if (heard.Node == self && (heard.AgoMs < 0 || heard.AgoMs > options.RailSilentAfter.TotalMilliseconds))
            {
                return false;
            }
        }

        return true;
    }

    private bool IsHeardOn(Instant now, Link link) =>
        link.HeardAt is { } at && now - at <= TimingOf(link.Id.Peer).RailSilentAfter;
}
