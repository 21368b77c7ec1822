namespace ClusterRas.Protocol;

/// <summary>A release is a witness's attempt to deliver the ack for one report. See <see cref="EntryPayload.Released"/>.</summary>
/// <param name="LeftMs">How much of the window remained at the attempt, or null if there was no window.</param>
public sealed record ReleaseRecord(
    LogIndex Index,
    ReportId Report,
    Verdict Verdict,
    ReleaseOutcome Outcome,
    long? LeftMs
);

public sealed partial record Incident
{
    /// <summary>Records the outcome of one answer. A repeat of the same outcome changes nothing.</summary>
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

        // If a power-off was vetoed, or its answer came too late, the node keeps running and the incident closes as noted. If the witness
        // could not write the answer (Overtaken or Failed), the incident stays open, because the next answer may still grant the power-off.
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
