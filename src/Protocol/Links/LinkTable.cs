using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>All links of this node: their health, the routing of messages, and what each peer hears (protocol.md 4, 7, 10).</summary>
/// <remarks>Each heartbeat carries a "vector", which lists how long ago its sender last heard every node on every rail.</remarks>
internal sealed partial class LinkTable
{
    private readonly NodeId self;
    private readonly ProtocolOptions options;
    private readonly HeartbeatTiming timing;
    private readonly SortedDictionary<LinkId, Link> links = [];
    private Link[] all = [];

    // Links on which we may owe an acknowledgement. Flush sends it if no other frame has carried it.
    private readonly List<Link> owing = [];
    private readonly Dictionary<NodeId, List<Link>> byPeer = [];
    private readonly Dictionary<NodeId, (EquatableArray<Heard> Vector, Instant At)> vectors = [];

    // The link on which each peer's last AppendEntries arrived, so that the reply can take it too.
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

    /// <summary>Every link, ordered by id.</summary>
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

    /// <summary>Each peer's last vector, and when it arrived.</summary>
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
                    // A link that has come up since the last heartbeat gets one at once.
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

    /// <summary>How long an acknowledgement waits for an outgoing frame to carry it. This is well below the peer's timeout.</summary>
    private TimeSpan AckWaits => new(options.LinkAckWithin.Ticks / 10);

    /// <summary>When the last direct frame from a node arrived on any rail, or null if none has.</summary>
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

    /// <summary>When the node sent its latest frame on any rail. Unlike <c>HeardAt</c>, our own pauses do not move it.</summary>
    public Instant? LivedAt(NodeId node) => byPeer.GetValueOrDefault(node)?.Max(static link => link.LivedAt);

    /// <summary>A conservative <c>LivedAt</c>, which ignores hellos and subtracts a round trip for unmeasured delay.</summary>
    public Instant? SpokeAt(NodeId node) => byPeer.GetValueOrDefault(node)?.Max(static link => link.SpokeAt);

    /// <summary>The shortest round trip to a node on any rail; null: none was measured.</summary>
    public TimeSpan? LeastRoundTrip(NodeId node) =>
        byPeer.GetValueOrDefault(node)?.Min(static link => link.Transit.LeastRoundTrip);

    /// <summary>The node is this one, or was heard on some rail within the silence timeout. During a timing change, the longer of its
    /// timeout and ours applies.</summary>
    public bool IsHeard(Instant now, NodeId node) =>
        node == self || (HeardAt(node) is { } at && now - at <= TimingOf(node).SilentAfter);

    /// <summary>On some rail, this node and that one have accepted each other's hello.</summary>
    public bool IsLinked(NodeId node) =>
        byPeer.TryGetValue(node, out var rails) && rails.Exists(static link => link.IsUsable);

    /// <summary>The node was heard on some rail within our own silence timeout, and that frame was delayed by less than an election
    /// timeout. Raft uses this to judge whether replacing a congested master would help.</summary>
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
            // No connection is open, and the host refuses new ones. So rasd has stopped, however recently we heard it.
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

    /// <summary>Builds our vector: for each link, how many milliseconds ago we heard the peer, or -1 if we never did.</summary>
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

    /// <summary>Excludes from all timeouts a time in which this process did not run or was behind with its receive queue, so that no peer
    /// looks silent because of it.</summary>
    public void OnPaused(Instant now, TimeSpan pause)
    {
        foreach (var link in all)
        {
            link.Forgive(now, pause);
        }

        ForgiveListening(now, pause);
    }

    /// <summary>Sends separate acknowledgements on links where no outgoing frame has carried them in time.</summary>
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

    /// <summary>Processes the sequence number and acknowledgements of a frame from an accepted peer.</summary>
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

    /// <summary>Delivers or forwards a relayed message.</summary>
    /// <returns>The inner message if it is for this node and is not a duplicate, and otherwise null.</returns>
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
                // The direct links may be cut before the vectors show it, so send the rest of the election through this relay too. Only
                // pre-votes open a detour. If all messages did, a storm of reports would keep it open indefinitely.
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
