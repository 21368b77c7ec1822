namespace ClusterRas.Protocol;

/// <summary>What became of one answer at its witness, as committed.</summary>
/// <param name="Index">Its entry.</param>
public sealed record ReleaseRecord(
    LogIndex Index,
    ReportId Report,
    Verdict Verdict,
    ReleaseOutcome Outcome,
    long? LeftMs
);

public sealed partial record Incident
{
    /// <summary>The incident after one more answer was given, or was not.</summary>
    internal Incident After(LogIndex index, EntryPayload.Released released)
    {
        if (Releases.Exists(known => known.Report == released.Report && known.Outcome == released.Outcome))
        {
            return this;
        }

        var next = this with
        {
            Releases = Releases.Add(
                new ReleaseRecord(index, released.Report, released.Verdict, released.Outcome, released.LeftMs)
            ),
        };

        // A power-off that was vetoed, or that nobody waits for any more, ends nothing. Who missed an answer may go at the next.
        var isMissed = released.Outcome is ReleaseOutcome.Overtaken or ReleaseOutcome.Failed;
        return Kind == EventKind.PowerOff && IsOpen && !next.IsFailureReported && !isMissed
            ? next with
            {
                Closed = CloseReason.Noted,
                ClosedAt = index,
            }
            : next;
    }
}
