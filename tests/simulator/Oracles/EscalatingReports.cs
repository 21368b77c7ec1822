using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S3 for a full incident: a word that makes it graver is stored before it is answered, for handlers may be called by it.</summary>
internal sealed class EscalatingReports : IOracle
{
    public string Name => "S3";

    public Topic Sees => Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting
            is Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.AnswerSent
                    {
                        Report: { Kind: EventKind.Panic } reportId,
                        Incident: { } incident
                    }
                }
            }
        && chronicle.Log.Find(incident) is { Closed: null, Kinds: [.., (EventKind.KernelReboot, _)] }
        && chronicle.Log.Find(reportId) is null
            ? $"{sighting.Node} answers {reportId} by incident {incident}, which knows of no panic"
            : null;
}
