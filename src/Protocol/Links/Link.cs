using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public enum LinkState
{
    /// <summary>No connection.</summary>
    Down,

    /// <summary>Connected; the peer's hello is not accepted yet.</summary>
    Opening,

    /// <summary>Carries frames, and they are acknowledged in time.</summary>
    Up,

    /// <summary>Connected, but an acknowledgement is missing.</summary>
    Suspect,
}

/// <summary>The link to one peer on one rail: its state, sequence numbers and unacknowledged frames.</summary>
/// <remarks>A "pause" is a time in which this process did not run, as after SIGSTOP, or was behind with its receive queue.</remarks>
/// <param name="lastSequence">The last number used by an earlier link with this id, so that a process never reuses a number.</param>
internal sealed class Link(LinkId id, ulong lastSequence = 0)
{
    /// <summary>The most frames that are tracked. Beyond that, a new frame replaces the oldest if that is overdue. Otherwise it is sent
    /// untracked, because the older ones are enough to detect a broken link.</summary>
    private const int PendingMax = 64;

    /// <summary>Caps the acknowledgement timeout, so that a slow peer cannot postpone the switch to another route indefinitely.</summary>
    private static readonly TimeSpan AckTimeoutMax = TimeSpan.FromSeconds(1);

    /// <summary>One in this many heartbeats requests an acknowledgement. This has nothing to do with liveness probes.</summary>
    private const int BeatsPerProbe = 50;

    // Sent frames that await an acknowledgement, oldest first.
    private readonly List<Pending> pending = [];
    private int beats;
    private Instant refusalExpires = Instant.Never;
    private Instant waitsSince = Instant.Never;
    private ulong nextSequence = lastSequence;
    private ulong ackHighest;
    private ulong ackBits;
    private Message.AppendEntriesReply? lastReply;

    public LinkId Id => id;

    /// <summary>A snapshot with more entries than this needs no link acknowledgement. See <c>IsLarge</c>.</summary>
    public int SmallSnapshotEntriesMax { get; init; }

    /// <summary>The last large snapshot sent here, kept so that it can be rerouted once. Cleared when it arrives or is rerouted.</summary>
    public Message.InstallSnapshot? LargeSnapshot { get; set; }

    public LinkState State { get; set; } = LinkState.Down;

    /// <summary>When the last frame from the accepted peer arrived, moved forward by our own pauses. Null if none has arrived.</summary>
    public Instant? HeardAt { get; set; }

    /// <summary>When the peer sent its latest frame, by our clock. It proves that the peer was alive then, so our pauses do not move
    /// it.</summary>
    public Instant? LivedAt { get; private set; }

    /// <summary>A conservative <c>LivedAt</c>. It ignores hellos, whose delay may be unknown. It also subtracts a round trip, because
    /// delays are measured against the fastest frame, which may itself have taken that long.</summary>
    public Instant? SpokeAt { get; private set; }

    /// <summary>Updates the transit delay from an accepted hello.</summary>
    /// <remarks>Do not call this for other hellos. They may come from another boot, and would reset the measurements of this one.</remarks>
    /// <param name="sentAt">When the hello was sent, by the peer's clock.</param>
    public void Measure(Instant now, Message.Hello hello, Instant? sentAt)
    {
        Transit.Meet(hello.Boot.Id);
        if (sentAt is { } reported)
        {
            Transit.Note(now, reported);
        }

        if (hello.AnswersSentAt is { } at && at <= now)
        {
            Transit.Bound(now - at);
        }
    }

    public void NoteHello(Instant now)
    {
        HeardAt = now;
        LivedAt = Instant.Max(LivedAt ?? default, now - Transit.LastHeld);
    }

    public void NoteHeard(Instant now)
    {
        NoteHello(now);
        SpokeAt = Instant.Max(SpokeAt ?? default, now - Transit.LastHeld - Transit.Doubt);
    }

    /// <summary>The host has refused a connection, or a handshake was rejected. Either shows that the machine runs.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Records why a connection ended. If an attempt after a refusal fails in another way, the refusal still counts for
    /// <paramref name="grace"/>, because a starting rasd may answer too slowly.</summary>
    /// <remarks>Further failures do not extend it, because the machine may have died while its rasd was down.</remarks>
    public void NoteLoss(Instant now, LinkLoss loss, TimeSpan grace)
    {
        var hasAnswered = loss is LinkLoss.Refused or LinkLoss.Rejected;
        IsRefused |= hasAnswered;
        refusalExpires = hasAnswered ? Instant.Never : Instant.Min(refusalExpires, now + grace);
        ExpireRefusal(now);
    }

    public void ExpireRefusal(Instant now) => IsRefused &= now < refusalExpires;

    /// <summary>Nonce of the peer's process that is accepted on this link; 0: none.</summary>
    public ulong PeerNonce { get; set; }

    /// <summary>Nonce of the peer's last hello, accepted or not, which our hellos echo. 0 if there was none.</summary>
    public ulong PeerNonceSeen { get; set; }

    /// <summary>When the peer sent that hello, by its own clock. Null if the frame had no timestamp.</summary>
    public Instant? PeerHelloSentAt { get; set; }

    /// <summary>The process that sent the last hello on this link. Frames from any other process are dropped.</summary>
    public ProcessMark Process { get; set; }

    public ulong LastSequence => nextSequence;

    public LinkScore Score { get; } = new();

    public Instant HelloSentAt { get; set; }

    /// <summary>When the peer's host accepted the connection.</summary>
    public Instant OpenedAt { get; set; }

    /// <summary>When we last sent the bootstrap entry in reply to a hello without a cluster id. Limits the rate of those replies.</summary>
    public Instant BootstrapAnnouncedAt { get; set; }

    /// <summary>The last heartbeat number handled for this link, whether it was sent here or it was another rail's turn.</summary>
    public long BeatNumber { get; set; }

    /// <summary>The peer has not been heard on this rail within the rail timeout, so every heartbeat requests an acknowledgement.</summary>
    public bool IsMissed { get; set; }

    /// <summary>When we last asked the transport for a new connection.</summary>
    public Instant RelinkedAt { get; set; }

    /// <summary>A received frame needs an acknowledgement, and no outgoing frame has carried it yet.</summary>
    public bool OwesAck { get; private set; }

    /// <summary>When the oldest such frame arrived.</summary>
    public Instant OwesSince { get; private set; }

    public TransitClock Transit { get; } = new();

    public bool IsUsable => State is LinkState.Up or LinkState.Suspect;

    /// <summary>Forgets the acknowledgement state, because a new process of the peer numbers its frames from the start.</summary>
    public void Reset()
    {
        pending.Clear();
        NoteOldest();
        ackHighest = 0;
        ackBits = 0;
        OwesAck = false;
        lastReply = null;
        LargeSnapshot = null;
        Score.Reset();
    }

    /// <summary>Wraps a message in a frame that carries our acknowledgements, and tracks it if it needs one itself.</summary>
    public Frame Frame(Instant now, Message message, Lineage lineage, bool rerouted = false, ProcessMark own = default)
    {
        var wantsAck = message switch
        {
            Message.Hello or Message.Refused or Message.LinkAck => false,
            Message.Heartbeat => WantsProbe(),
            Message.AppendEntriesReply reply => IsNews(reply),
            _ => !IsLarge(message),
        };
        if (wantsAck)
        {
            nextSequence++;
            if (pending.Count == PendingMax && pending[0].IsOverdue)
            {
                pending.RemoveAt(0);
            }

            if (pending.Count < PendingMax)
            {
                pending.Add(new Pending(nextSequence, now, now, message, rerouted));
                NoteOldest();
            }
        }
        else if (message is Message.InstallSnapshot install)
        {
            LargeSnapshot = rerouted ? null : install;
        }

        OwesAck &= IsLarge(message);
        return new Frame(wantsAck ? nextSequence : 0, ackHighest, ackBits, message)
        {
            Lineage = lineage,
            Process = own,
        };
    }

    /// <summary>A frame that may never be sent, and so changes nothing here.</summary>
    public Frame UntrackedFrame(Message message, Lineage lineage, ProcessMark own) =>
        new(0, ackHighest, ackBits, message) { Lineage = lineage, Process = own };

    /// <summary>A large snapshot can take seconds on a healthy rail, so it neither needs an acknowledgement nor settles one that we
    /// owe.</summary>
    /// <remarks>Either would time out and get the connection replaced in mid-transfer. The frames around the snapshot still reveal a broken
    /// link, and Raft resends a lost snapshot.</remarks>
    private bool IsLarge(Message message) =>
        (message is Message.Relayed relayed ? relayed.Inner : message) is Message.InstallSnapshot install
        && install.Snapshot.Entries.Count > SmallSnapshotEntriesMax;

    /// <summary>Whether this heartbeat requests an acknowledgement.</summary>
    /// <remarks>Usually it need not, because missing heartbeats already reveal a failure. One in 50 does so to measure the round trip, and
    /// all do while the link is suspect, missed or not yet measured.</remarks>
    private bool WantsProbe() =>
        State == LinkState.Suspect || IsMissed || Score.RoundTrip is null || ++beats % BeatsPerProbe == 0;

    /// <summary>Whether the reply differs from the last one, apart from <c>Probe</c>, the number of the request that it answers.</summary>
    /// <remarks>An idle follower's repeated reply needs no acknowledgement. It carries the acknowledgement of the leader's request, so the
    /// leader notices if it is lost.</remarks>
    private bool IsNews(Message.AppendEntriesReply reply)
    {
        var isNews = lastReply is not { } last || reply with { Probe = last.Probe } != last;
        lastReply = reply;
        return isNews;
    }

    /// <summary>Records a received sequence number. Bit n of <c>ackBits</c> means that frame <c>ackHighest</c> - 1 - n has arrived
    /// too.</summary>
    public void NoteReceived(Instant now, ulong sequence)
    {
        if (sequence == 0)
        {
            return;
        }

        if (!OwesAck)
        {
            OwesAck = true;
            OwesSince = now;
        }

        if (sequence > ackHighest)
        {
            var shift = sequence - ackHighest;
            var olderBits = shift >= 64 ? 0 : ackBits << (int)shift;
            var previousHighestBit = shift > 64 || ackHighest == 0 ? 0 : 1UL << (int)(shift - 1);
            ackBits = olderBits | previousHighestBit;
            ackHighest = sequence;
        }
        else if (ackHighest - sequence is > 0 and <= 64)
        {
            ackBits |= 1UL << (int)(ackHighest - sequence - 1);
        }
    }

    /// <summary>Removes the pending frames that the peer acknowledges, and measures their round trips.</summary>
    /// <returns>True if any frame was acknowledged.</returns>
    public bool NoteAcks(Instant now, ulong highest, ulong bits)
    {
        var any = false;
        for (var at = pending.Count - 1; at >= 0; at--)
        {
            var sequence = pending[at].Sequence;
            var isAcked = LinkAcks.Include(highest, bits, sequence);
            if (isAcked)
            {
                any = true;
                Score.NoteRoundTrip(now - pending[at].SentAt);

                // Our previous process used the same sequence numbers. A delayed acknowledgement meant for it would give a round trip that
                // is too short, and make an old frame from a dead machine look fresh.
                if (!Transit.IsLastFromBefore)
                {
                    Transit.Bound(now - pending[at].LeftAt);
                }
            }

            // Also drop frames that are older than the 64-bit window, because the peer can no longer acknowledge them.
            if (isAcked || (sequence < highest && highest - sequence > 64))
            {
                pending.RemoveAt(at);
                NoteOldest();
            }
        }

        return any;
    }

    /// <summary>When the next pending frame becomes overdue, or <c>Never</c> if none is waiting.</summary>
    /// <param name="least">The shortest timeout. It grows to three round trips on a slow link.</param>
    public Instant AckDeadline(TimeSpan least) =>
        waitsSince == Instant.Never ? Instant.Never : waitsSince + AckTimeout(least);

    /// <summary>Marks frames whose acknowledgement is overdue, and returns their messages for rerouting. Each is returned only
    /// once.</summary>
    /// <remarks>The frames stay pending, because a late acknowledgement is how we learn a slow peer's real round trip.</remarks>
    public List<Message> TakeOverdue(Instant now, TimeSpan least)
    {
        var timeout = AckTimeout(least);
        var overdue = new List<Message>();
        for (var at = 0; at < pending.Count && pending[at].SentAt + timeout <= now; at++)
        {
            if (!pending[at].IsOverdue)
            {
                // Reroute a message only once. After that, the component that sent it is responsible for retrying.
                if (!pending[at].IsRerouted)
                {
                    overdue.Add(pending[at].Message);
                }

                pending[at] = pending[at] with { IsOverdue = true };
            }
        }

        NoteOldest();
        return overdue;
    }

    /// <summary>Moves the timers forward by a pause of this process, so that the peer is not blamed for it.</summary>
    public void Forgive(Instant now, TimeSpan pause)
    {
        for (var at = 0; at < pending.Count; at++)
        {
            pending[at] = pending[at] with { SentAt = Instant.Min(pending[at].SentAt + pause, now) };
        }

        NoteOldest();
        if (HeardAt is { } heard)
        {
            HeardAt = Instant.Min(heard + pause, now);
        }

        OpenedAt = Instant.Min(OpenedAt + pause, now);
        refusalExpires += pause;
        Score.Forgive(now, pause);
    }

    /// <summary>Caches the send time of the oldest frame that is not yet overdue, because <c>AckDeadline</c> is read after every
    /// step.</summary>
    private void NoteOldest()
    {
        // Search from the end: overdue frames are at the front, and a broken link has many of them.
        var first = pending.Count;
        while (first > 0 && !pending[first - 1].IsOverdue)
        {
            first--;
        }

        waitsSince = first < pending.Count ? pending[first].SentAt : Instant.Never;
    }

    private TimeSpan AckTimeout(TimeSpan least)
    {
        // This runs for every link in every step, so use ticks and avoid TimeSpan's floating-point multiplication.
        var timeout = new TimeSpan(Math.Max(least.Ticks, (Score.RoundTrip?.Ticks ?? 0) * 3));
        return timeout < AckTimeoutMax ? timeout : AckTimeoutMax;
    }

    /// <param name="SentAt"><c>LeftAt</c>, moved forward by this process's pauses since then.</param>
    private readonly record struct Pending(
        ulong Sequence,
        Instant LeftAt,
        Instant SentAt,
        Message Message,
        bool IsRerouted,
        bool IsOverdue = false
    );
}
