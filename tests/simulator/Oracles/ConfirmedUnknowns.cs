using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S2, F5: no entry says that a victim is unknown, so a master says it only when voters have answered it since the word came.</summary>
/// <remarks>Else one that is deposed lets a kernel go by its old map, and that death is lost.</remarks>
internal sealed class ConfirmedUnknowns(FollowerAnswers answers) : IOracle
{
    // Not a process's own words, nor those that came with a vote.
    private readonly ProcessTable<Dictionary<ReportId, Instant>> reports = new(static _ => []);

    public string Name => "S2";

    public IReadOnlyList<IRegister> Reads { get; } = [answers];

    public Topic Sees => Topic.FrameTaken | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (reports.See(sighting) is not { } firstHeardAt)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived arrived } took
                when arrived.HeardBy(took.Node) is (Message.Reporting reporting, _):
                firstHeardAt.TryAdd(reporting.Report.Id, took.Now);
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.AnswerSent { Verdict: Verdict.UnknownVictim } answer }
            }
                when firstHeardAt.TryGetValue(answer.Report, out var came)
                    && !IsConfirmed(sighting.Node, came, chronicle):
                return $"{sighting.Node} calls the victim of {answer.Report} unknown, and no majority has answered it since that came";
            default:
                return null;
        }
    }

    // One less of an even group, and who had a seat before counts: it may have gone in this very step.
    private bool IsConfirmed(NodeId master, Instant since, Chronicle chronicle) =>
        chronicle
            .Groups.ViewOf(master)
            .TakeLast(2)
            .SelectMany(group => group.Voters)
            .DistinctBy(voter => voter.Node)
            .Count(voter => answers.LastOf(master, voter.Node) >= since)
        >= (chronicle.Groups.Of(master).Count - 1) / 2;
}
