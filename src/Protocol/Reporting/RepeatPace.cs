namespace ClusterRas.Protocol;

/// <summary>Limits how fast a witness resends a large backlog of reports (S12).</summary>
/// <remarks>
/// If every witness resent a full outbox, the voters would have no time for votes and log entries, so nothing would be answered and the
/// outboxes would stay full. Each priority has its own lane, so that a storm of memory errors cannot delay a panic. The first
/// transmission of a report is never paced.
/// </remarks>
/// <param name="resendEvery">In this time a crowded lane resends at most <see cref="ReportsMax"/> reports, plus one for each answer.</param>
internal sealed class RepeatPace(TimeSpan resendEvery)
{
    /// <summary>
    /// A lane with up to this many reports is not paced. That covers the failure of all other members of the largest cluster, each
    /// reported over both URMA and UVB.
    /// </summary>
    private const int ReportsMax = 64;

    /// <summary>Splits the allowance into smaller bursts, because each voter receives the bursts of all witnesses.</summary>
    private const int TurnsPerResend = 4;

    /// <summary>Answers come in bursts. This delay lets one scan of the outbox serve a whole burst.</summary>
    private static readonly TimeSpan AnswersWithin = TimeSpan.FromMilliseconds(1);

    // By falling priority: failures (panic, reboot, power-off) whose window is open; other failures, and other events whose window is open;
    // everything else, including all answered reports.
    private readonly Lane dying = new();
    private readonly Lane pressing = new();
    private readonly Lane rest = new();

    /// <summary>When the report is due and its lane may send again.</summary>
    public Instant DueAt(Instant now, ReportCase known) => Instant.Max(known.SendAt, LaneOf(now, known).HeldUntil);

    /// <summary>Whether some lane has used up the allowance of its current turn.</summary>
    public bool IsHolding(Instant now) => dying.HeldUntil > now || pressing.HeldUntil > now || rest.HeldUntil > now;

    /// <summary>Counts the reports in each lane, for <see cref="IsCrowded"/>.</summary>
    public void Count(Instant now, ReportCase[] open)
    {
        dying.Count = pressing.Count = rest.Count = 0;
        foreach (var known in open)
        {
            LaneOf(now, known).Count++;
        }
    }

    /// <summary>Whether the report's lane is so full that it is paced.</summary>
    public bool IsCrowded(Instant now, ReportCase known) => LaneOf(now, known).Count > ReportsMax;

    /// <summary>Whether the report has the lowest priority: it is answered, or it is no failure and has no open window.</summary>
    public bool CanWait(Instant now, ReportCase known) => LaneOf(now, known) == rest;

    /// <summary>Counts a resend against the allowance of a crowded lane. Call it only once the report is due.</summary>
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

    /// <summary>
    /// Each answer allows one more resend, so a master that keeps up gets the backlog as fast as it can take it (L1). Call this before
    /// the answer is stored in the report, which changes its lane.
    /// </summary>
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
        if (known.Answer is not null)
        {
            return rest;
        }

        if (isWaitedFor && isFailureReport)
        {
            return dying;
        }

        return isWaitedFor || isFailureReport ? pressing : rest;
    }

    private sealed class Lane
    {
        public int Count { get; set; }

        public Instant TurnEnds { get; set; }

        /// <summary>The resends in this turn, minus the answers received in it.</summary>
        public int Sent { get; set; }

        /// <summary>The lane has used up its allowance, and resends nothing before this time.</summary>
        public Instant HeldUntil { get; set; }
    }
}
