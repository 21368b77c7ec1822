using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5, its other half: how an answer or a life ended by the log is how it did end.</summary>
internal sealed class TrueEndings : IOracle
{
    private readonly HashSet<ReportId> acked = [];
    private readonly HashSet<DiagnosticEvent.ReleaseDone> reported = [];
    private readonly HashSet<(ReportId Report, int Run)> reportedAcked = [];
    private readonly Dictionary<NodeId, int> joined = [];
    private readonly Dictionary<ReportId, (LogIndex Index, IncidentId Incident, ReleaseOutcome Outcome)> ends = [];

    public string Name => "L5";

    public Topic Sees => Topic.InputTaken | Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Released { Outcome: ReleaseOutcome.Acked } released }:
                acked.Add(released.Report);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.ReleaseDone done } }:
                reported.Add(done);
                return TakenBack(sighting.Node, done, chronicle);
            case Sighting.Decided { Effect: Effect.Committed }:
                return AllCommitted(chronicle);
            default:
                return null;
        }
    }

    // Until a master has logged the ack, the process that wrote it is the only one who knows. A task that waits for memory has an ending of its own.
    private string? TakenBack(NodeId witness, DiagnosticEvent.ReleaseDone done, Chronicle chronicle)
    {
        var report = (done.Report, chronicle.Run(witness));
        if (done.Outcome == ReleaseOutcome.Acked)
        {
            reportedAcked.Add(report);
            return null;
        }

        return reportedAcked.Contains(report) && done.Report.Kind != EventKind.OutOfMemory
            ? $"{witness} has let the waiter of {done.Report} go, and now tells that it ended as {done.Outcome}"
            : null;
    }

    private string? AllCommitted(Chronicle chronicle) =>
        chronicle.Log.Fresh.Select(entry => Committed(entry, chronicle)).FirstOrDefault(reason => reason is not null);

    private string? Committed(Entry entry, Chronicle chronicle)
    {
        switch (entry.Payload)
        {
            case EntryPayload.Released released:
                return EndedBefore(entry.Index, released, chronicle) ?? Untrue(entry.Index, released);
            case EntryPayload.Joined now:
                var boots = chronicle.Boots(now.Node).Select(static booted => booted.Boot).ToList();
                var place = boots.IndexOf(now.Boot);
                var before = joined.GetValueOrDefault(now.Node, -1);
                joined[now.Node] = Math.Max(before, place);
                return place >= before
                    ? null
                    : $"{now.Node} is back in the life {now.Boot} by entry {entry.Index}, after {boots[before]}";
            default:
                return null;
        }
    }

    private string? Untrue(LogIndex index, EntryPayload.Released released) =>
        released.Outcome == ReleaseOutcome.Acked && !acked.Contains(released.Report)
            ? $"{released.Report} has let its waiter go by entry {index}, and it has not"
        : !reported.Contains(
            new DiagnosticEvent.ReleaseDone(released.Report, released.Verdict, released.Outcome, released.LeftMs)
        )
            ? $"{released.Report} ended as {released.Verdict} and {released.Outcome} by entry {index}, and its witness has told otherwise"
        : null;

    // A witness that started anew can only say that nobody can be let go any more; the log knows better. Not where it has forgotten that.
    private string? EndedBefore(LogIndex index, EntryPayload.Released released, Chronicle chronicle)
    {
        var isKnown = ends.TryGetValue(released.Report, out var first);
        ends[released.Report] = (index, released.Incident, released.Outcome);
        return
            isKnown
            && released.Outcome is ReleaseOutcome.Overtaken or ReleaseOutcome.Late
            && !chronicle.Log.IsForgotten(released.Report)
            // A full incident answers words that it does not store, and they are told anew like its own.
            && (first.Incident == released.Incident || !chronicle.Log.IsForgotten(first.Incident))
            && !chronicle.WasShed(released.Report)
            ? $"{released.Report} ended as {first.Outcome} by entry {first.Index}, and again as {released.Outcome} by entry {index}"
            : null;
    }
}
