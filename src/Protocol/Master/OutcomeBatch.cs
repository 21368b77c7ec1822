namespace ClusterRas.Protocol;

/// <summary>Collects what witnesses did with their answers, such as acking the kernel, and appends these outcomes in batches (L5).</summary>
internal sealed class OutcomeBatch(StepContext step, IReplicatedLog raft, StateVersions states)
{
    /// <summary>No kernel waits for an outcome, so it may wait this long to share a write with another entry.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(50);

    private readonly List<EntryPayload.Released> outcomes = [];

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
        if (
            raft.IsLeader
            && IsMissing(releasing)
            && !outcomes.Exists(known =>
                known.Report == releasing.Report && IsRedundant(known.Outcome, releasing.Outcome)
            )
        )
        {
            outcomes.Add(
                new EntryPayload.Released(
                    releasing.Incident,
                    releasing.Report,
                    releasing.Verdict,
                    releasing.Outcome,
                    releasing.LeftMs
                )
            );
            NextWake = Instant.Min(NextWake, step.Now + WaitMax);
        }
    }

    /// <summary>Call at the end of each step. Appends the batch if it is due, or if the step has appended something else.</summary>
    public void AppendIfDue()
    {
        if (outcomes.Count > 0 && (step.Now >= NextWake || raft.LastIndex != lastSeen))
        {
            foreach (var outcome in outcomes)
            {
                raft.Propose(outcome);
            }

            Clear();
        }

        lastSeen = raft.LastIndex;
    }

    /// <summary>Drops the batch. Witnesses repeat whatever did not reach the log.</summary>
    public void Clear()
    {
        outcomes.Clear();
        NextWake = Instant.Never;
    }

    // A witness that has restarted has forgotten that it acked. It reports that it can no longer ack, because the device was reopened
    // (Overtaken) or the window is over (Late). That adds nothing to a known outcome.
    private static bool IsRedundant(ReleaseOutcome known, ReleaseOutcome reported) =>
        known == reported || reported is ReleaseOutcome.Overtaken or ReleaseOutcome.Late;

    // The master may have dropped an old incident that the witness still has (S12). Append the outcome anyway: the witness waits for it.
    private bool IsMissing(Message.Releasing releasing) =>
        states.Appended.Incidents.TryGetValue(releasing.Incident, out var incident)
            ? !IsRecorded(incident, releasing)
            : releasing.Incident.Index.CompareTo(raft.CommitIndex) <= 0;
}
