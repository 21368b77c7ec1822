using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>All links of this node: who is let in, what goes which way, what is suspect (protocol.md 4, 7, 10).</summary>
internal sealed partial class LinkTable
{
    private readonly NodeId self;
    private readonly ProtocolOptions options;
    private readonly HeartbeatTiming timing;
    private readonly SortedDictionary<LinkId, Link> links = [];
    private Link[] all = [];
    private readonly List<Link> owing = [];
    private readonly Dictionary<NodeId, List<Link>> byPeer = [];
    private readonly Dictionary<NodeId, (EquatableArray<Heard> Vector, Instant At)> vectors = [];
    private readonly Dictionary<NodeId, LinkId> askedOn = [];
    private readonly Relay relay;

    public LinkTable(NodeId self, Topology topology, ProtocolOptions options, Prng prng, Instant now)
    {
        this.self = self;
        this.options = options;
        timing = options.Timing;
        relay = new Relay(self, prng.NextBits() >> 1);
        clock = new BeatClock(options.HeartbeatEvery, options.BeatsGather, now + prng.Below(options.HeartbeatEvery));
        listeningFrom = now;
        Follow(now, topology, []);
    }

    /// <summary>Every link, in order of its id.</summary>
    public IReadOnlyList<Link> All => all;

    public Link? Find(LinkId id)
    {
        if (byPeer.TryGetValue(id.Peer, out var list))
        {
            foreach (var link in list)
            {
                if (link.Id == id)
                {
                    return link;
                }
            }
        }

        return null;
    }

    /// <summary>What each peer said last of whom it hears, and when that came.</summary>
    public IReadOnlyDictionary<NodeId, (EquatableArray<Heard> Vector, Instant At)> Vectors => vectors;

    public Instant NextWake
    {
        get
        {
            var wake = clock.Next;
            foreach (var link in all)
            {
                if (link.State == LinkState.Opening)
                {
                    wake = Instant.Min(wake, link.HelloSentAt + options.HeartbeatEvery);
                }
                else if (link.IsUsable)
                {
                    // One that has come up since the last beat has its first one at once.
                    wake = link.BeatNumber == clock.Number ? wake : Instant.Zero;
                    wake = Instant.Min(wake, link.AckDeadline(options.LinkAckWithin));
                }
            }

            foreach (var link in owing)
            {
                wake = Instant.Min(wake, link.OwesSince + AckWaits);
            }

            return wake;
        }
    }

    /// <summary>An acknowledgement waits this long for a frame to ride on; well before the peer would miss it.</summary>
    private TimeSpan AckWaits => new(options.LinkAckWithin.Ticks / 10);

    /// <summary>The last frame of a node on any rail, direct only; null: none in this process.</summary>
    public Instant? HeardAt(NodeId node)
    {
        Instant? latest = null;
        if (byPeer.TryGetValue(node, out var list))
        {
            foreach (var link in list)
            {
                if (link.HeardAt is { } at && (latest is null || at > latest))
                {
                    latest = at;
                }
            }
        }

        return latest;
    }

    /// <summary>When a node last lived, by what it has sent on any rail, direct only; null: nothing has come in this process.</summary>
    public Instant? LivedAt(NodeId node) => byPeer.GetValueOrDefault(node)?.Max(static link => link.LivedAt);

    /// <summary>The same, by more than a hello.</summary>
    public Instant? SpokeAt(NodeId node) => byPeer.GetValueOrDefault(node)?.Max(static link => link.SpokeAt);

    /// <summary>The shortest round trip to a node on any rail; null: none was measured.</summary>
    public TimeSpan? LeastRoundTrip(NodeId node) =>
        byPeer.GetValueOrDefault(node)?.Min(static link => link.Transit.LeastRoundTrip);

    /// <summary>Heard on some rail within the silence time.</summary>
    public bool IsHeard(Instant now, NodeId node) =>
        node == self || (HeardAt(node) is { } at && now - at <= TimingOf(node).SilentAfter);

    /// <summary>A link on some rail is up: this node and that one have taken each other's hello.</summary>
    public bool IsLinked(NodeId node) =>
        byPeer.TryGetValue(node, out var rails) && rails.Exists(static link => link.IsUsable);

    /// <summary>Heard on some rail within the silence time, and what came last on it was not held on its way for as long as
    /// it takes to miss a master.</summary>
    public bool IsHeardInTime(Instant now, NodeId node)
    {
        foreach (var link in byPeer.GetValueOrDefault(node) ?? [])
        {
            if (
                link.HeardAt is { } at
                && now - at <= options.SilentAfter
                && link.Transit.LastHeld < options.ElectionTimeoutMin
            )
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>How a node looks from here.</summary>
    public NodeHealth HealthOf(Instant now, NodeId node)
    {
        if (node == self)
        {
            return NodeHealth.Up;
        }

        if (!byPeer.TryGetValue(node, out var list))
        {
            return NodeHealth.Unknown;
        }

        if (list.Exists(link => link.IsRefused) && list.TrueForAll(link => link.State == LinkState.Down))
        {
            // Nothing is open, and a live host says that nobody listens there: however lately it was heard, it has ended.
            return NodeHealth.AgentDown;
        }

        var heard = 0;
        foreach (var link in list)
        {
            heard += IsHeardOn(now, link) ? 1 : 0;
        }

        if (heard == list.Count)
        {
            return NodeHealth.Up;
        }

        if (heard > 0)
        {
            return NodeHealth.Degraded;
        }

        if (list.Exists(link => link.IsRefused))
        {
            return NodeHealth.AgentDown;
        }

        return list.Exists(link => link.HeardAt is not null) ? NodeHealth.Unheard : NodeHealth.Unknown;
    }

    /// <summary>What this node last heard of all others, for its heartbeats.</summary>
    public EquatableArray<Heard> Vector(Instant now)
    {
        var vector = ImmutableArray.CreateBuilder<Heard>(all.Length);
        foreach (var link in all)
        {
            var agoMs = link.HeardAt is { } heard ? (int)Math.Min((now - heard).TotalMilliseconds, int.MaxValue) : -1;
            vector.Add(new Heard(link.Id.Peer, link.Id.Die, agoMs, link.IsRefused));
        }

        return new(vector.MoveToImmutable());
    }

    public void NoteVector(Instant now, NodeId from, EquatableArray<Heard> vector)
    {
        NoteListening(now, from);
        vectors[from] = (vector, now);
    }

    /// <summary>Time in which this process did not run is charged to nobody.</summary>
    public void OnPaused(Instant now, TimeSpan pause)
    {
        foreach (var link in all)
        {
            link.Forgive(now, pause);
        }

        ForgiveListening(now, pause);
    }

    /// <summary>Acknowledges by itself what no other frame has acknowledged meanwhile.</summary>
    public void Flush(Instant now, StepContext step)
    {
        for (var at = owing.Count - 1; at >= 0; at--)
        {
            var link = owing[at];
            if (link.OwesAck && link.IsUsable)
            {
                if (now - link.OwesSince < AckWaits)
                {
                    continue;
                }

                Emit(now, link, new Message.LinkAck(), step);
            }

            owing.RemoveAt(at);
        }
    }

    /// <summary>A numbered frame with its acknowledgements came from an accepted peer.</summary>
    public void NoteFrame(Instant now, Link link, Frame frame, StepContext step)
    {
        link.NoteHeard(now);
        var owed = link.OwesAck;
        link.NoteReceived(now, frame.Sequence);
        if (link.OwesAck && !owed)
        {
            owing.Add(link);
        }

        if (frame.Message is Message.AppendEntries)
        {
            askedOn[link.Id.Peer] = link.Id;
        }
        else if (frame.Message is Message.AppendEntriesReply reply)
        {
            ForgetSnapshots(link.Id.Peer, reply);
        }

        if (link.NoteAcks(now, frame.AckHighest, frame.AckBits) && link.State == LinkState.Suspect)
        {
            link.State = LinkState.Up;
            step.Emit(new Effect.Note(new DiagnosticEvent.LinkRecovered(link.Id)));
        }
    }

    /// <summary>What a relayed message is for here.</summary>
    /// <returns>The inner message if it is for this node and not seen before; else null.</returns>
    public Message? Unwrap(Instant now, NodeId through, Message.Relayed relayed, StepContext step)
    {
        if (!relay.IsNew(relayed.Origin, relayed.Sequence))
        {
            return null;
        }

        relayedAt[relayed.Origin] = now;
        if (relayed.Destination == self)
        {
            if (relayed.Inner is Message.PreVote or Message.PreVoteReply)
            {
                // Until vectors show who is cut off. By nothing else, or a storm of words would keep it open (ADR 65).
                relay.NoteDetour(relayed.Origin, through, now + options.SilentAfter);
            }

            return relayed.Inner;
        }

        if (relayed.HopsLeft > 0 && byPeer.ContainsKey(relayed.Destination))
        {
            foreach (var link in UsableLinks(relayed.Destination, null))
            {
                Emit(now, link, relayed with { HopsLeft = relayed.HopsLeft - 1 }, step);
            }
        }

        return null;
    }

    private bool Hears(EquatableArray<Heard> vector, NodeId node)
    {
        foreach (var heard in vector)
        {
            if (heard.Node == node && heard.AgoMs >= 0 && heard.AgoMs <= TimingOf(node).SilentAfter.TotalMilliseconds)
            {
                return true;
            }
        }

        return false;
    }
}
