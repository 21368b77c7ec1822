using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The kinds: a task that waits for memory goes on when all handlers that were asked for it have answered, or when it has no time
/// left, and with all the pages that they have freed.</summary>
internal sealed class ReclaimsHeardOut : IOracle
{
    private static readonly TimeSpan TimerMin = TimeSpan.FromMilliseconds(1);

    private readonly Dictionary<(NodeId Node, int Run, IncidentId Call), Reclaim> calls = [];
    private readonly Dictionary<(NodeId Node, int Run, ReportId Report), Reclaim> reports = [];

    // By the clock of each node: whose time is over by then is let go in the step in which it looks.
    private readonly NodeTable<Dictionary<ReportId, Instant>> due = new();
    private readonly NodeTable<Instant> lookedAt = new();
    private readonly NodeTable<(Instant Now, Instant Wake)> lastStep = new();

    public string Name => "H";

    public Topic Sees => Topic.Taken | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (due.Count > 0 && Overdue(sighting) is { } late)
        {
            return late;
        }

        if (sighting is Sighting.Took step)
        {
            lastStep[step.Node] = (step.Now, step.NextWake);
        }

        switch (sighting)
        {
            case Sighting.Started or Sighting.Stopped:
                // The next process has a clock of its own.
                due.Remove(sighting.Node);
                lookedAt.Remove(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.WindowEnded ended } }:
                LetGo(sighting.Node, ended.Report);
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.ReleaseDone { Outcome: ReleaseOutcome.Overtaken } done
                }
            }:
                LetGo(sighting.Node, done.Report);
                return null;
            // An incident of the cluster has a number that grows; a call of a node alone has another.
            case Sighting.Decided { Effect: Effect.StartHandler { Call: { Incident.Index.Value: < 0 } call } }
                when call.Report is { } report:
                Ask(sighting.Node, call, report.Id, chronicle);
                return null;
            case Sighting.Took { Input: Input.HandlerAnswered answered }
                when calls.TryGetValue(
                    (sighting.Node, chronicle.Run(sighting.Node), answered.Incident),
                    out var reclaim
                ) && reclaim.Awaited.Remove(answered.Result.Handler):
                reclaim.PagesFreed += answered.Result.Outcome == HandlerOutcome.Done ? answered.Result.Result : 0;
                return null;
            case Sighting.Decided { Effect: Effect.Release { Incident: null } release } decided
                when reports.TryGetValue(
                    (sighting.Node, chronicle.Run(sighting.Node), release.Report),
                    out var reclaim
                ):
                LetGo(sighting.Node, release.Report);
                return Judge(decided, release, reclaim, chronicle);
            case Sighting.Decided { Effect: Effect.Delivered { Report.Origin: not ReportOrigin.Device } delivered }
                when reports.ContainsKey((sighting.Node, chronicle.Run(sighting.Node), delivered.Report)):
                return $"{sighting.Node} tells who waits for memory by {delivered.Report} what the cluster says, and not its handlers";
            default:
                return null;
        }
    }

    private void Ask(NodeId node, HandlerCall call, ReportId reportId, Chronicle chronicle)
    {
        var run = chronicle.Run(node);
        if (!calls.TryGetValue((node, run, call.Incident), out var reclaim))
        {
            reclaim = new Reclaim();
            calls.Add((node, run, call.Incident), reclaim);
            reports[(node, run, reportId)] = reclaim;
            if (chronicle.Reports.TryGetValue(reportId, out var caught) && caught.Report.WindowEnds is { } ends)
            {
                due.TryAdd(node, []);
                due[node][reportId] = ends - AckMargin.Of(caught.Report.Event.Waiter);
            }
        }

        reclaim.Awaited.Add(call.Handler);
    }

    private string? Overdue(Sighting sighting)
    {
        if (sighting is not Sighting.Took took || !due.TryGetValue(took.Node, out var waiting))
        {
            return null;
        }

        var looked = lookedAt.Remove(took.Node, out var at) ? at : default;
        if (took.Input is Input.Woke)
        {
            lookedAt[took.Node] = took.Now;
        }

        foreach (var (reportId, by) in waiting)
        {
            if (by <= looked)
            {
                return $"{took.Node} has not let go {reportId} in time before its window ends";
            }

            if (lastStep[took.Node] is var (then, wake) && then < by && by + TimerMin < wake)
            {
                return $"{took.Node} does not ask to be woken when {reportId} is to be let go";
            }
        }

        return null;
    }

    private void LetGo(NodeId node, ReportId reportId)
    {
        if (due.TryGetValue(node, out var waiting) && waiting.Remove(reportId) && waiting.Count == 0)
        {
            due.Remove(node);
            lookedAt.Remove(node);
        }
    }

    private static string? Judge(Sighting.Decided decided, Effect.Release release, Reclaim reclaim, Chronicle chronicle)
    {
        if (release.Result != reclaim.PagesFreed)
        {
            return $"{decided.Node} lets go {release.Report} with {release.Result} pages, where {reclaim.PagesFreed} were freed";
        }

        return
            reclaim.Awaited.Count > 0
            && chronicle.Reports.TryGetValue(release.Report, out var report)
            && report.Report.WindowEnds is { } ends
            && decided.Now < ends - AckMargin.Of(report.Report.Event.Waiter)
            ? $"{decided.Node} lets go {release.Report} before {string.Join(' ', reclaim.Awaited.Order())} has answered"
            : null;
    }

    private sealed class Reclaim
    {
        public HashSet<string> Awaited { get; } = [];

        public ulong PagesFreed { get; set; }
    }
}
