using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>D3 across a restart: a record that the process before has read, and may have acked, is not acked while the copy that such an ack leaves behind may be what was read.</summary>
/// <remarks>The harm needs a crash between an ack and an unread copy, which hardly a life has.</remarks>
internal sealed class InheritedRecords : IOracle
{
    private static readonly TimeSpan ShownEvery = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ReportId, (int Run, Instant? InheritedAt)> read = [];

    public string Name => "S4";

    public Topic Sees => Topic.InputTaken | Topic.Act | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Raised { Device: not null, Report.Id: var reportId } } took:
                var run = chronicle.Run(took.Node);
                if (!read.TryAdd(reportId, (run, null)) && read[reportId].Run != run)
                {
                    read[reportId] = (run, took.Now);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.Paused paused } } woke:
                StandStill(woke, paused.For);
                return null;
            case Sighting.Decided { Effect: Effect.Release { Device: not null } release } decided
                when decided.Now - read.GetValueOrDefault(release.Report).InheritedAt < ShownEvery:
                return $"{decided.Node} acks {release.Report} within a second of reading it, though the process before may have acked it (D3)";
            default:
                return null;
        }
    }

    // What it reads now may have been shown before it stood still.
    private void StandStill(Sighting.Decided woke, TimeSpan pause)
    {
        foreach (var (reportId, (run, at)) in read.Where(one => one.Key.Witness == woke.Node).ToArray())
        {
            read[reportId] = (run, at < woke.Now ? at + pause : at);
        }
    }
}
