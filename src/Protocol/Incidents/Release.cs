namespace ClusterRas.Protocol;

/// <summary>What a witness did with the answer to one report: see <see cref="EntryPayload.Released"/>.</summary>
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

        // If a power-off was vetoed, or its requester has stopped waiting, the node keeps running and the incident closes as noted. If the
        // answer only failed to arrive, the incident stays open, because the next answer may still grant the power-off.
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
