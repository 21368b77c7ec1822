namespace ClusterRas.Protocol;

/// <summary>How many words of one witness are said again in a while, where it has many (S12).</summary>
/// <remarks>
/// Full outboxes that are said again whole leave no time for votes and entries, so nobody answers them, and they stay full. Words are
/// counted by their haste: a storm of memory faults takes no turn from a panic. What is said for the first time is not counted.
/// </remarks>
/// <param name="resendEvery">In this time no more than <see cref="ReportsMax"/> of a crowded lane are said, and one more for each answer.</param>
internal sealed class RepeatPace(TimeSpan resendEvery)
{
    /// <summary>So many of one haste are not held back: the deaths of all other nodes of the largest cluster, each told by URMA and by UVB.</summary>
    private const int ReportsMax = 64;

    /// <summary>A turn's words come at once at every control node, and from every witness.</summary>
    private const int TurnsPerResend = 4;

    /// <summary>Answers come in bursts, and the outbox is looked through once for each.</summary>
    private static readonly TimeSpan AnswersWithin = TimeSpan.FromMilliseconds(1);

    private readonly Lane dying = new();
    private readonly Lane pressing = new();
    private readonly Lane rest = new();

    /// <summary>When a word is due, and its lane has a turn.</summary>
    public Instant DueAt(Instant now, ReportCase known) => Instant.Max(known.SendAt, LaneOf(now, known).HeldUntil);

    /// <summary>Some lane has used up its turn.</summary>
    public bool IsHolding(Instant now) => dying.HeldUntil > now || pressing.HeldUntil > now || rest.HeldUntil > now;

    /// <summary>Takes stock of the outbox, for <see cref="IsCrowded"/>.</summary>
    public void Count(Instant now, ReportCase[] open)
    {
        dying.Count = pressing.Count = rest.Count = 0;
        foreach (var known in open)
        {
            LaneOf(now, known).Count++;
        }
    }

    /// <summary>The word must wait for a turn.</summary>
    public bool IsCrowded(Instant now, ReportCase known) => LaneOf(now, known).Count > ReportsMax;

    /// <summary>Nobody waits for it, and it tells of no death that may be unknown yet.</summary>
    public bool CanWait(Instant now, ReportCase known) => LaneOf(now, known) == rest;

    /// <summary>A word of a crowded lane is said again; not before it is due.</summary>
    public void NoteSent(Instant now, ReportCase known)
    {
        var lane = LaneOf(now, known);
        if (now >= lane.TurnEnds)
        {
            (lane.TurnEnds, lane.Sent) = (now + (resendEvery / TurnsPerResend), 0);
        }

        if (++lane.Sent == ReportsMax / TurnsPerResend)
        {
            lane.HeldUntil = lane.TurnEnds;
        }
    }

    /// <summary>An answer has come, and is not noted at the word yet. A master that keeps up has a backlog as fast as it takes it (L1).</summary>
    public void NoteAnswered(Instant now, ReportCase known)
    {
        var lane = LaneOf(now, known);
        lane.Sent--;
        lane.HeldUntil = Instant.Min(lane.HeldUntil, now + AnswersWithin);
    }

    private Lane LaneOf(Instant now, ReportCase known)
    {
        var isWaitedFor = now <= known.Report.WindowEnds;
        var isFailureReport =
            known.Report.Event.Kind is EventKind.Panic or EventKind.KernelReboot or EventKind.PowerOff;
        return known.Answer is not null ? rest
            : isWaitedFor && isFailureReport ? dying
            : isWaitedFor || isFailureReport ? pressing
            : rest;
    }

    private sealed class Lane
    {
        public int Count { get; set; }

        public Instant TurnEnds { get; set; }

        /// <summary>In this turn, less those that were answered in it.</summary>
        public int Sent { get; set; }

        public Instant HeldUntil { get; set; }
    }
}
