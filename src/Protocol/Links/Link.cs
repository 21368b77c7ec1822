using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>How a link stands.</summary>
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

/// <summary>One road to one peer: its state, its numbering, and what it has not acknowledged.</summary>
/// <param name="lastSequence">Where a link to that end has been before: a process gives no number twice.</param>
internal sealed class Link(LinkId id, ulong lastSequence = 0)
{
    /// <summary>Frames that wait for their acknowledgement; more are not watched (the oldest tell enough).</summary>
    private const int PendingMax = 64;

    /// <summary>A slow peer may stretch its round trip, but not the time after which another road is tried.</summary>
    private static readonly TimeSpan PatienceMax = TimeSpan.FromSeconds(1);

    private const int BeatsPerProbe = 50;

    private readonly List<Pending> pending = [];
    private int beats;
    private Instant refusalExpires = Instant.Never;
    private Instant waitsSince = Instant.Never;
    private ulong nextSequence = lastSequence;
    private ulong ackHighest;
    private ulong ackBits;
    private Message.AppendEntriesReply? lastReply;

    public LinkId Id => id;

    /// <summary>A snapshot with more waits for no acknowledgement.</summary>
    public int SmallSnapshotEntriesMax { get; init; }

    /// <summary>The last such one that left here as its first road, until its taker has it or it has taken another; null: none.</summary>
    public Message.InstallSnapshot? LargeSnapshot { get; set; }

    public LinkState State { get; set; } = LinkState.Down;

    /// <summary>The last frame of the accepted peer; null: none in this process.</summary>
    public Instant? HeardAt { get; set; }

    /// <summary>When what was heard last left the peer: a proof that it lived then, and so never moved by what this process slept.</summary>
    public Instant? LivedAt { get; private set; }

    /// <summary>The same at the earliest, and without hellos: all that has come of a peer may have been held alike.</summary>
    public Instant? SpokeAt { get; private set; }

    /// <summary>Times a hello that is let in. Any other may be of another boot, and must not take the measure of this one's clock away.</summary>
    /// <param name="sentAt">By the peer's clock.</param>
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

    /// <summary>The last attempt to connect was refused by a live host.</summary>
    public bool IsRefused { get; set; }

    /// <summary>A refusal outlasts the first other failure by <paramref name="grace"/>: an agent that is starting may answer too slowly.</summary>
    /// <remarks>Further failures do not extend it, because the machine may have died while its agent was down.</remarks>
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

    /// <summary>Nonce of the peer's last hello, accepted or not; our hellos answer it. 0: none.</summary>
    public ulong PeerNonceSeen { get; set; }

    /// <summary>When that hello left, by the peer's clock; null: not said.</summary>
    public Instant? PeerHelloSentAt { get; set; }

    /// <summary>The process that said hello last here: its frames alone count.</summary>
    public ProcessMark Process { get; set; }

    /// <summary>The number that was given last.</summary>
    public ulong LastSequence => nextSequence;

    /// <summary>How good it has been lately.</summary>
    public LinkScore Score { get; } = new();

    public Instant HelloSentAt { get; set; }

    /// <summary>The peer's host took the connection then.</summary>
    public Instant OpenedAt { get; set; }

    /// <summary>A hello on it that knew no cluster was last answered with the founding entry then.</summary>
    public Instant BootstrapAnnouncedAt { get; set; }

    /// <summary>The last of this node's beats that it has had, or had no turn in.</summary>
    public long BeatNumber { get; set; }

    /// <summary>The peer was not heard on it for so long that each beat asks whether it comes.</summary>
    public bool IsMissed { get; set; }

    /// <summary>The last fresh connection was asked for then.</summary>
    public Instant RelinkedAt { get; set; }

    /// <summary>A frame has come that wants an acknowledgement, and nothing has gone back yet.</summary>
    public bool OwesAck { get; private set; }

    /// <summary>The oldest such frame came then.</summary>
    public Instant OwesSince { get; private set; }

    /// <summary>How long the peer's frames are held on this connection.</summary>
    public TransitClock Transit { get; } = new();

    public bool IsUsable => State is LinkState.Up or LinkState.Suspect;

    /// <summary>A new process of the peer counts from the start, and so do we with it.</summary>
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

    /// <summary>It may take seconds on a sound rail. Called overdue, it or the acknowledgement that it carries would end its own connection;
    /// it shares the fate of the frames around it, and its sender repeats it (ADR 54, 55).</summary>
    private bool IsLarge(Message message) =>
        (message is Message.Relayed relayed ? relayed.Inner : message) is Message.InstallSnapshot install
        && install.Snapshot.Entries.Count > SmallSnapshotEntriesMax;

    /// <summary>Silence is told by missing beats; one in fifty also measures the round trip (each frame with more to say does), and each one of a link that is suspect or missed.</summary>
    private bool WantsProbe() =>
        State == LinkState.Suspect || IsMissed || Score.RoundTrip is null || ++beats % BeatsPerProbe == 0;

    /// <summary>Else it is the answer of a follower at rest, and a leader that does not get it misses the acknowledgement of what it asked.</summary>
    private bool IsNews(Message.AppendEntriesReply reply)
    {
        var isNews = lastReply is not { } last || reply with { Probe = last.Probe } != last;
        lastReply = reply;
        return isNews;
    }

    /// <summary>Notes that a numbered frame came.</summary>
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
            ackBits =
                shift > 64
                    ? 0
                    : (shift == 64 ? 0 : ackBits << (int)shift) | (ackHighest == 0 ? 0 : 1UL << (int)(shift - 1));
            ackHighest = sequence;
        }
        else if (ackHighest - sequence is > 0 and <= 64)
        {
            ackBits |= 1UL << (int)(ackHighest - sequence - 1);
        }
    }

    /// <summary>Takes the peer's acknowledgements.</summary>
    /// <returns>True if anything was acknowledged.</returns>
    public bool NoteAcks(Instant now, ulong highest, ulong bits)
    {
        var any = false;
        for (var at = pending.Count - 1; at >= 0; at--)
        {
            var sequence = pending[at].Sequence;
            var isReported =
                sequence == highest
                || (
                    sequence < highest
                    && highest - sequence <= 64
                    && (bits & (1UL << (int)(highest - sequence - 1))) != 0
                );
            if (isReported)
            {
                any = true;
                Score.NoteRoundTrip(now - pending[at].SentAt);

                // Our former process gave the same numbers: by an answer to that one, a frame of a dead machine would look fresh.
                if (!Transit.IsLastFromBefore)
                {
                    Transit.Bound(now - pending[at].LeftAt);
                }
            }

            // Too far back to be told of: it may have come or not, and says nothing about the round trip.
            if (isReported || (sequence < highest && highest - sequence > 64))
            {
                pending.RemoveAt(at);
                NoteOldest();
            }
        }

        return any;
    }

    /// <summary>When the oldest frame's acknowledgement is overdue; never: nothing waits.</summary>
    public Instant AckDeadline(TimeSpan least) =>
        waitsSince == Instant.Never ? Instant.Never : waitsSince + Patience(least);

    /// <summary>What has waited too long, for another road; each is told once.</summary>
    /// <remarks>It stays in the list: a late acknowledgement is how a slow peer's true round trip becomes known.</remarks>
    public List<Message> TakeOverdue(Instant now, TimeSpan least)
    {
        var patience = Patience(least);
        var overdue = new List<Message>();
        for (var at = 0; at < pending.Count && pending[at].SentAt + patience <= now; at++)
        {
            if (!pending[at].IsOverdue)
            {
                // A message changes roads once; after that its own sender's rhythm repeats it.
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

    /// <summary>Time in which this process did not run is not the peer's.</summary>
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

    /// <summary>Asked for of each link after each step, so it is looked up only where something has changed.</summary>
    private void NoteOldest()
    {
        // What is overdue comes first, and on a road that is cut there is much of it.
        var first = pending.Count;
        while (first > 0 && !pending[first - 1].IsOverdue)
        {
            first--;
        }

        waitsSince = first < pending.Count ? pending[first].SentAt : Instant.Never;
    }

    private TimeSpan Patience(TimeSpan least)
    {
        // In ticks: asked for each link at each step, and a TimeSpan is multiplied as a double.
        var patience = new TimeSpan(Math.Max(least.Ticks, (Score.RoundTrip?.Ticks ?? 0) * 3));
        return patience < PatienceMax ? patience : PatienceMax;
    }

    /// <param name="SentAt">The same as <paramref name="LeftAt"/>, without the time that this process did not run since.</param>
    private readonly record struct Pending(
        ulong Sequence,
        Instant LeftAt,
        Instant SentAt,
        Message Message,
        bool IsRerouted,
        bool IsOverdue = false
    );
}
