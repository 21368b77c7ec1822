using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H4: who waits is not let go as recorded before AckBy while a required handler may yet answer.</summary>
/// <remarks>A dying kernel is held for that very purpose; and a power-off would be vetoed although all were about to agree.</remarks>
internal sealed class PatientAnswers(ReportedWindows windows) : IOracle
{
    // In a storm, the master may answer earlier by so much for each report beyond the first hundred, also once its window is over.
    private const int StormFrom = 100;
    private static readonly TimeSpan LeadPerReport = TimeSpan.FromMilliseconds(1.5);

    // Judged when their step is over: what it has committed is told last.
    private readonly List<(NodeId Master, ReportId Report, IncidentId Incident, TimeSpan Left)> early = [];

    public string Name => "H";

    public IReadOnlyList<IRegister> Reads { get; } = [windows];

    public Topic Sees => Topic.News;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is not Sighting.Decided decided)
        {
            return Judge(chronicle.Log);
        }

        if (
            decided.Effect
                is Effect.Note
                {
                    Diagnostic: DiagnosticEvent.AnswerSent { Verdict: Verdict.Recorded, Incident: { } incident } answer
                }
            && windows.Of(decided.Node, answer.Report) is var (ends, _, waiter)
            && ends - AckMargin.Of(waiter) - decided.Now is var left
            && left > TimeSpan.Zero
            && left > LeadPerReport * Math.Max(0, windows.Overlapping(decided.Node, answer.Report) - StormFrom)
        )
        {
            early.Add((decided.Node, answer.Report, incident, left));
        }

        return null;
    }

    private string? Judge(CommittedLog log)
    {
        foreach (var (master, reportId, incident, left) in early)
        {
            if (
                log.Find(incident) is { Answered: null, Closed: null } logged
                && logged.CalledBy(logged.Id.Index).FirstOrDefault(static handler => handler.Required) is { } awaited
            )
            {
                return FormattableString.Invariant(
                    $"H4: {master} answers {reportId} without {awaited.Name}, which has {left.TotalMilliseconds:0} ms left"
                );
            }
        }

        early.Clear();
        return null;
    }
}
