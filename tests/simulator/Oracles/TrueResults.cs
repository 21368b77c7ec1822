using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S5 for the number that goes with a verdict: who waits is told the handlers' result as it is committed, and without one nothing but
/// the veto of a power-off that needs consent.</summary>
internal sealed class TrueResults : IOracle
{
    public string Name => "S5";

    public Topic Sees => Topic.Note | Topic.Done | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting switch
        {
            Sighting.Done { Effect: Effect.Release { Incident: { } incident } release } => Judge(
                release.Report,
                incident,
                release.Verdict,
                release.Result,
                chronicle.Log
            ),
            Sighting.Done { Effect: Effect.Delivered { Incident: { } incident } delivered } => Judge(
                delivered.Report,
                incident,
                delivered.Verdict,
                delivered.Result,
                chronicle.Log
            ),
            Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.AnswerSent { Verdict: Verdict.Recorded, Incident: { } incident } sent
                }
            } when HasReadVerdict(sighting.Node, incident, chronicle) =>
                $"{sent.Report} is answered without the verdict on incident {incident}, which {sighting.Node} has read",
            Sighting.Decided { Effect: Effect.Committed } => Vetoed(chronicle.Log),
            _ => null,
        };

    // Who has asked first was let go at once.
    private static string? Vetoed(CommittedLog log) =>
        log
            .Fresh.Select(static entry => entry.Payload)
            .OfType<EntryPayload.Answered>()
            .FirstOrDefault(answered =>
                answered.Result != 0
                && log.Find(answered.Incident) is { Kinds: [(EventKind.PowerOff, _)] } incident
                && !incident.Opened.Handlers.Any(static handler => handler.Required)
            )
            is { } veto
            ? $"the power-off of incident {veto.Incident} is vetoed, and needs nobody's consent"
            : null;

    private static bool HasReadVerdict(NodeId master, IncidentId incident, Chronicle chronicle) =>
        chronicle.Log.Find(incident)?.Answered is { Verdict: not Verdict.Recorded } answered
        && chronicle.Log.UpTo(chronicle.CommitIndex(master)).Any(entry => entry.Payload == answered);

    private static string? Judge(
        ReportId reportId,
        IncidentId incident,
        Verdict verdict,
        ulong result,
        CommittedLog log
    ) =>
        log.Find(incident) is { } logged && !IsDue(logged, verdict, result)
            ? $"{reportId} is answered {verdict} with the result {result}, which incident {incident} does not have"
            : null;

    private static bool IsDue(LoggedIncident incident, Verdict verdict, ulong result) =>
        verdict is Verdict.Handled or Verdict.Failed ? result == incident.Answered?.Result
        : incident.Opened.Kind != EventKind.PowerOff ? result == 0
        // The verdict may have been committed before this answer was given, or after.
        : result == incident.Answered?.Result
            || result == (incident.Opened.Handlers.Any(handler => handler.Required) ? 1UL : 0);
}
