namespace ClusterRas.Protocol;

/// <summary>Collects what witnesses did with their answers, such as acking the kernel, and appends these outcomes in batches (L5).</summary>
internal sealed class OutcomeBatch(StepContext step, IReplicatedLog raft, StateVersions states, EntryBatcher batcher)
{
    /// <summary>No kernel waits for an outcome, so it may wait this long to share a write with another entry.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(50);

    /// <summary>In a storm the acks go first. This is well below the time after which other servers report an unrecorded ack again.</summary>
    private static readonly TimeSpan StormWaitMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan NextPartAfter = TimeSpan.FromMilliseconds(10);
    private static readonly ReleaseOutcome[] Outcomes = Enum.GetValues<ReleaseOutcome>();

    private readonly Queue<(Message.Releasing Releasing, Instant At)> outcomes = [];
    private readonly HashSet<(ReportId, ReleaseOutcome)> queued = [];

    // The end of the log after the previous step, which shows whether this step has appended anything.
    private LogIndex lastSeen;

    public Instant NextWake { get; private set; } = Instant.Never;

    /// <summary>Whether the incident already has this outcome, or one that makes it redundant.</summary>
    public static bool IsRecorded(Incident incident, Message.Releasing releasing) =>
        incident.Releases.Exists(known =>
            known.Report == releasing.Report && IsRedundant(known.Outcome, releasing.Outcome)
        );

    /// <summary>Takes a witness's outcome. The witness repeats it until it reads it in the log.</summary>
    public void Add(Message.Releasing releasing)
    {
        if (raft.IsLeader && IsMissing(releasing) && !IsQueued(releasing))
        {
            outcomes.Enqueue((releasing, step.Now));
            queued.Add((releasing.Report, releasing.Outcome));
            NextWake = Instant.Min(NextWake, step.Now + WaitMax);
        }
    }

    /// <summary>Call at the end of each step. Appends the outcomes if they are due, or can share a write that no ack waits for.</summary>
    /// <param name="stormUntil">Until then, acks are backlogged.</param>
    public void AppendIfDue(bool isAckPending, Instant stormUntil)
    {
        if (outcomes.TryPeek(out var oldest) && (step.Now >= NextWake || (raft.LastIndex != lastSeen && !isAckPending)))
        {
            var heldUntil = Instant.Min(stormUntil, oldest.At + StormWaitMax);
            if (step.Now >= heldUntil)
            {
                Append();
            }

            NextWake = outcomes.Count == 0 ? Instant.Never : Instant.Max(heldUntil, step.Now + NextPartAfter);
        }

        lastSeen = raft.LastIndex;
    }

    /// <summary>Drops the batch. Witnesses repeat whatever did not reach the log.</summary>
    public void Clear()
    {
        outcomes.Clear();
        queued.Clear();
        NextWake = Instant.Never;
    }

    // A witness that has restarted has forgotten that it acked. It reports that it can no longer ack, because the device was reopened
    // (Overtaken) or the window is over (Late). That adds nothing to a known outcome.
    private static bool IsRedundant(ReleaseOutcome known, ReleaseOutcome reported) =>
        known == reported || reported is ReleaseOutcome.Overtaken or ReleaseOutcome.Late;

    private bool IsQueued(Message.Releasing releasing) =>
        Array.Exists(Outcomes, known =>
            IsRedundant(known, releasing.Outcome) && queued.Contains((releasing.Report, known))
        );

    private void Append()
    {
        while (!batcher.IsFull && outcomes.TryDequeue(out var next))
        {
            var one = next.Releasing;
            queued.Remove((one.Report, one.Outcome));
            batcher.Add(new EntryPayload.Released(one.Incident, one.Report, one.Verdict, one.Outcome, one.LeftMs));
        }

        batcher.Flush();
    }

    // The master may have dropped an old incident that the witness still has (S12). Append the outcome anyway: the witness waits for it.
    private bool IsMissing(Message.Releasing releasing) =>
        states.Appended.Incidents.TryGetValue(releasing.Incident, out var incident)
            ? !IsRecorded(incident, releasing)
            : releasing.Incident.Index.CompareTo(raft.CommitIndex) <= 0;
}
