using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The rhythm of heartbeats: each peer hears one in each beat, and its rails take turns.</summary>
internal sealed partial class LinkTable
{
    private readonly BeatClock clock;
    private long firstTurn;

    /// <summary>Beats of this node so far.</summary>
    public long BeatNumber => clock.Number;

    /// <summary>When the next one is due.</summary>
    public Instant BeatsAt => clock.Next;

    /// <summary>The master's heartbeat has come. Ours goes with it, and over the same rail: what comes together wakes a node once.</summary>
    /// <param name="takesTurns">Its rails do; else it comes over all of them.</param>
    public void FollowMaster(Instant now, LinkId over, bool takesTurns)
    {
        if (clock.FollowMaster(now) is { } number && takesTurns && Find(over) is { } rail)
        {
            var rails = byPeer[over.Peer];
            firstTurn = rails.IndexOf(rail) + rails.Count - (number % rails.Count);
        }
    }

    /// <summary>What a beat says: whom this node hears, and whether its rails take turns.</summary>
    public required Func<EquatableArray<Heard>, bool, Message> Heartbeat { get; init; }

    /// <summary>Says hello on a link.</summary>
    public required Action<Link> SayHello { get; init; }

    /// <summary>A heartbeat came over this link.</summary>
    /// <param name="takesTurns">The peer's rails do.</param>
    public void NoteBeat(Instant now, LinkId id, bool takesTurns)
    {
        if (Find(id) is { } link)
        {
            link.Score.NoteBeat(now, TimingOf(id.Peer).HeartbeatEvery * (takesTurns ? byPeer[id.Peer].Count : 1));
        }
    }

    /// <summary>Heartbeats and hellos that are due, and frames that were not acknowledged in time.</summary>
    public void Wake(Instant now, StepContext step)
    {
        clock.Wake(now);

        // All peers are told the same.
        (Message? InTurns, Message? OnAllRails) beat = default;
        foreach (var link in all)
        {
            if (link.State == LinkState.Opening && now - link.HelloSentAt >= options.HeartbeatEvery)
            {
                // An agent that starts says hello long before this: its machine has died meanwhile, and that is no refusal.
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

    /// <summary>All rails to this peer carry, both ways. Where one does not, every beat goes over all that are left.</summary>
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
