using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>D3, its other half: a record is passed over as the copy that an ack leaves behind only where an ack was taken.</summary>
/// <remarks>Else a kernel that still waits says it again for nobody.</remarks>
internal sealed class SwallowedCopies : IOracle
{
    private readonly ProcessTable<HashSet<ReportId>> acked = new(static _ => []);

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
                taken.Add(released.Report);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.CopySwallowed copy } }:
                return taken.Contains(copy.Report)
                    ? null
                    : $"{sighting.Node} takes {copy.Report} for the copy that an ack leaves behind, and no ack of it was taken";
            default:
                return null;
        }
    }
}
