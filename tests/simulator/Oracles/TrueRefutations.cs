using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5: who has outlived his death or his silence by the log has done so, and a word is contradicted only once its time is over.</summary>
/// <remarks>A claim that is closed by mistake calls a dead machine well, and takes back its alarm.</remarks>
internal sealed class TrueRefutations(ProtocolOptions options) : IOracle
{
    // A process that has started in a network that delays every frame has no quick one to measure the others by.
    private readonly TimeSpan heardWithin = options.SilentAfter + TimeSpan.FromSeconds(1.5);

    private readonly RunEnds ends = new();

    // By the master. Who is sent an entry may write it much later, when the victim has long ended.
    private readonly Dictionary<(LogIndex Index, Term Term), (TimeSpan At, string? Untrue)> closings = [];

    public string Name => "L5";

    public Topic Sees => Topic.Persist | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        ends.See(sighting);
        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Persist persist }:
                foreach (var entry in persist.Write.Append)
                {
                    if (
                        entry.Payload is EntryPayload.Closed
                        {
                            Reason: CloseReason.Contradicted or CloseReason.HeardAgain
                        } closed
                    )
                    {
                        closings.TryAdd(
                            (entry.Index, entry.Term),
                            (sighting.At, NotOutlived(entry, closed, sighting.At, chronicle))
                        );
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (
                        closings.TryGetValue((entry.Index, entry.Term), out var closing)
                        && (TooEarly(entry, closing.At, chronicle) ?? closing.Untrue) is { } reason
                    )
                    {
                        return reason;
                    }
                }

                return null;
            default:
                return null;
        }
    }

    // Counted from the youngest word of the claim's last kind, which need not be the one that opened it: a panic may be
    // told long after a reboot that did not come, or after a forged word, and a node's older word of a panic may be heard
    // after its later word of a reboot. When it is committed, for only then are all words before it known.
    private static string? TooEarly(Entry entry, TimeSpan at, Chronicle chronicle)
    {
        if (entry.Payload is not EntryPayload.Closed { Reason: CloseReason.Contradicted, Incident: var incident })
        {
            return null;
        }

        var last = chronicle
            .Log.ReportsOf(incident)
            .Where(reported =>
                reported.Index.CompareTo(entry.Index) < 0 && chronicle.Reports.ContainsKey(reported.Reports.Id)
            )
            .GroupBy(reported => reported.Reports.Kind, reported => reported.Reports)
            .MaxBy(reports => reports.Key);
        if (last is null)
        {
            return null;
        }

        var after = at - last.Max(report => chronicle.Reports[report.Id].ReportedAt);
        return
            after
            < RepeatWindow.BelievedFor(last.MinBy(static report => report.WindowMs ?? long.MaxValue)!) - Hearing.Blur
            ? $"incident {incident} is called contradicted by entry {entry.Index}, {after.TotalSeconds} s after a word of {last.Key}"
            : null;
    }

    // When it is appended: until it is committed the victim may well end.
    private string? NotOutlived(Entry entry, EntryPayload.Closed closed, TimeSpan at, Chronicle chronicle) =>
        chronicle.Log.Find(closed.Incident) is { Opened: var opened }
        && ends.Of(opened.Victim, opened.Boot) is { } ended
        && at - ended > heardWithin
            ? $"{opened.Victim} has outlived incident {closed.Incident} by entry {entry.Index}, and its life {opened.Boot} had ended {(at - ended).TotalSeconds} s before"
            : null;
}
