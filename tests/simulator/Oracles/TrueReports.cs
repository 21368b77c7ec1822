using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S3, to the letter: what an outbox or the log keeps of a word is what was said.</summary>
internal sealed class TrueReports : IOracle
{
    // The copies of one word differ where they came by different rails.
    private readonly Dictionary<ReportId, HashSet<EventReport>> copies = [];

    public string Name => "S3";

    public Topic Sees => Topic.InputTaken | Topic.Persist | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Raised { Report.Event: var report } }:
                copies.TryAdd(report.Id, []);
                copies[report.Id].Add(report);
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.OutboxPut: { Count: > 0 } put } }:
                return Judge(put.Select(static stored => stored.Report.Event));
            case Sighting.Decided { Effect: Effect.Committed }:
                return Judge(
                    chronicle.Log.Fresh.Select(static entry => AgedReports.Of(entry)?.Report).OfType<EventReport>()
                );
            default:
                return null;
        }
    }

    private string? Judge(IEnumerable<EventReport> kept) =>
        kept.FirstOrDefault(report =>
            copies.TryGetValue(report.Id, out var reported) && !reported.Any(copy => IsAsReported(report, copy))
        )
            is { } other
            ? $"a disk keeps other words than were said: {other} for {copies[other.Id].First()}"
            : null;

    private static bool IsAsReported(EventReport kept, EventReport report)
    {
        // A master names the life that it knows them to be about; and a task that waits for memory is answered by its own node.
        var named =
            report.VictimBoot == default && kept.VictimBoot != default
                ? report with
                {
                    VictimBoot = kept.VictimBoot,
                    BootCounter = kept.BootCounter,
                }
                : report;
        return kept
            == (
                report.Detail is EventDetail.OutOfMemory { Sync: true } ? named with { Waiter = Waiter.Nobody } : named
            );
    }
}
