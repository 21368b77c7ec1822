namespace ClusterRas.Protocol;

internal sealed partial class MasterMachine
{
    /// <summary>What became of an answer waits this long for an entry to ride with: nobody waits for it.</summary>
    private static readonly TimeSpan OutcomesWait = TimeSpan.FromMilliseconds(50);

    private readonly List<EntryPayload.Released> outcomes = [];
    private Instant outcomesDue = Instant.Never;
    private LogIndex lastSeen;

    /// <summary>The committed book says so already, or how else the word ended.</summary>
    /// <remarks>A witness that started anew does not know that it let its waiter go, and can only say that it cannot.</remarks>
    public static bool IsRecorded(Incident incident, Message.Releasing releasing) =>
        incident.Releases.Exists(known =>
            known.Report == releasing.Report && IsNoNews(known.Outcome, releasing.Outcome)
        );

    private static bool IsNoNews(ReleaseOutcome known, ReleaseOutcome reported) =>
        known == reported || reported is ReleaseOutcome.Overtaken or ReleaseOutcome.Late;

    /// <summary>A witness tells what became of an answer; it says so again until it reads it in the log.</summary>
    public void OnReleasing(Message.Releasing releasing)
    {
        if (
            raft.IsLeader
            && IsMissing(releasing)
            && !outcomes.Exists(known => known.Report == releasing.Report && IsNoNews(known.Outcome, releasing.Outcome))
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
            outcomesDue = Instant.Min(outcomesDue, step.Now + OutcomesWait);
        }
    }

    // An incident that is kept no more here may be kept yet by the witness, who waits for the entry (S12).
    private bool IsMissing(Message.Releasing releasing) =>
        Appended.Incidents.TryGetValue(releasing.Incident, out var incident)
            ? !IsRecorded(incident, releasing)
            : releasing.Incident.Index.CompareTo(raft.CommitIndex) <= 0;

    /// <summary>At the end of a step: appends what waits, if something else was appended or its time has come.</summary>
    public void AppendOutcomes()
    {
        if (outcomes.Count > 0 && (step.Now >= outcomesDue || raft.LastIndex != lastSeen))
        {
            foreach (var outcome in outcomes)
            {
                raft.Propose(outcome);
            }

            ForgetOutcomes();
        }

        lastSeen = raft.LastIndex;
    }

    /// <summary>A new term's master hears them again.</summary>
    private void ForgetOutcomes()
    {
        outcomes.Clear();
        outcomesDue = Instant.Never;
    }

    /// <summary>Who has told what became of its answer waits for no other: not even from the next master.</summary>
    private void NoteReleased(EquatableArray<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Payload is EntryPayload.Released released && pool.TryGetValue(released.Report, out var held))
            {
                unanswered.Remove(held);

                // It was answered by an incident that has as many words as are stored: the log will never have it.
                held.IsForgotten |= !State.ByReport.ContainsKey(released.Report);
            }
        }
    }
}
