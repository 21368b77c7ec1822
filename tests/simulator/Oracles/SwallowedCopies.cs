using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>D3, its other half: a record is passed over as the copy that an ack leaves behind only where an ack was taken, and just before.</summary>
/// <remarks>Else a kernel that still waits says it again for nobody.</remarks>
internal sealed class SwallowedCopies : IOracle
{
    // A kernel shows a copy every second, so the second one behind an ack is of somebody who waits.
    private static readonly TimeSpan TrailsFor = TimeSpan.FromSeconds(2);

    private readonly NodeTable<TimeSpan> reopenedAt = new();
    private readonly ProcessTable<Dictionary<ReportId, TimeSpan>> acked = new(static _ => []);

    public string Name => "S7";

    public Topic Sees => Topic.InputTaken | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (acked.See(sighting) is not { } taken)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Released { Outcome: ReleaseOutcome.Acked } released }:
                taken[released.Report] = sighting.At;
                return null;
            case Sighting.Took { Input: Input.DeviceReopened }:
                reopenedAt[sighting.Node] = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.CopySwallowed copy } }:
                return taken.TryGetValue(copy.Report, out var ackedAt)
                    ? TooLate(sighting, copy.Report, ackedAt, chronicle)
                    : $"{sighting.Node} takes {copy.Report} for the copy that an ack leaves behind, and no ack of it was taken";
            default:
                return null;
        }
    }

    // What is read behind a pause or at another opening may have been shown long before.
    private string? TooLate(Sighting swallows, ReportId reportId, TimeSpan ackedAt, Chronicle chronicle) =>
        swallows.At - ackedAt > TrailsFor
        && swallows.At - reopenedAt.GetValueOrDefault(swallows.Node) > TrailsFor
        && !Calm.IsDisturbed(chronicle.Faults, swallows.Node, ackedAt, swallows.At)
            ? $"{swallows.Node} takes {reportId} for the copy behind an ack that is {(swallows.At - ackedAt).TotalMilliseconds} ms old"
            : null;
}
