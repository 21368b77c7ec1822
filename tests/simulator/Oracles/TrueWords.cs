using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S3, to the letter: what an outbox or the log keeps of a word is what was said.</summary>
internal sealed class TrueWords : IOracle
{
    // The copies of one word differ where they came by different rails.
    private readonly Dictionary<ReportId, HashSet<Words>> copies = [];

    public string Name => "S3";

    public Topic Sees => Topic.InputTaken | Topic.Persist | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Raised { Report.Words: var said } }:
                copies.TryAdd(said.Id, []);
                copies[said.Id].Add(said);
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.OutboxPut: { Count: > 0 } put } }:
                return Judge(put.Select(static stored => stored.Report.Words));
            case Sighting.Decided { Effect: Effect.Committed }:
                return Judge(chronicle.Log.Fresh.Select(static entry => AgedWords.Of(entry)?.Words).OfType<Words>());
            default:
                return null;
        }
    }

    private string? Judge(IEnumerable<Words> kept) =>
        kept.FirstOrDefault(words =>
            copies.TryGetValue(words.Id, out var said) && !said.Any(copy => IsAsSaid(words, copy))
        )
            is { } other
            ? $"a disk keeps other words than were said: {other} for {copies[other.Id].First()}"
            : null;

    private static bool IsAsSaid(Words kept, Words said)
    {
        // A master names the life that it knows them to be about; and a task that waits for memory is answered by its own node.
        var named =
            said.VictimBoot == default && kept.VictimBoot != default
                ? said with
                {
                    VictimBoot = kept.VictimBoot,
                    Tag = kept.Tag,
                }
                : said;
        return kept
            == (said.Detail is EventDetail.OutOfMemory { Sync: true } ? named with { Waiter = Waiter.Nobody } : named);
    }
}
