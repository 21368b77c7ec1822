using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>The series that name unhealthy servers and agents. Their number does not grow with the site.</summary>
internal sealed class NodeProblemSeries(NodeStatus status)
{
    /// <summary>For each state, and for the conditions of each severity.</summary>
    public const int SeriesMax = 50;

    private const string NotNotified = "none";
    private const int StormMs = 60_000;
    private const string Lowered = "lowered";

    // As long as ClusterRasRebootOverdue waits.
    private const int QuietMs = 20 * 60_000;

    private readonly long now = ClusterTime.UnixMs;
    private readonly PlannedAbsences absences = new(status);
    private readonly OutagePaging outages = new(status);

    public IEnumerable<Sample> Samples() =>
        status
            .TopologyStatus.Topology.Nodes.Select(static server => server.Id)
            .Concat(status.State.Agents.Active.Keys)
            .Concat(status.State.Agents.Expected.Keys)
            .SelectMany(ProblemsOf)
            .Where(problem => !status.State.NotificationRules.IsInMaintenance(problem.Node, now))
            .GroupBy(static problem => (problem.Type, problem.State, problem.Severity))
            .SelectMany(static same => MostUrgent(same))
            .Select(SampleOf);

    /// <summary>Nodes that wait for repair must not keep a new failure out.</summary>
    private static IEnumerable<Problem> MostUrgent(IEnumerable<Problem> problems) =>
        problems
            .OrderByDescending(static problem => problem.Notification == NotNotified)
            .ThenByDescending(static problem => problem.Incident?.Id.Index.Value)
            .ThenBy(static problem => problem.Node.Value)
            .DistinctBy(static problem => (problem.Node, problem.Condition))
            .Take(SeriesMax);

    private IEnumerable<Problem> ProblemsOf(NodeId node)
    {
        var state = status.StateOf(node);
        // An agent under repair keeps its series, or the rule for many agents would take it for one that is left out.
        if (state != NodeState.Up && !absences.IsIntended(node, state))
        {
            var moment = state == NodeState.Rebooting ? NotificationMoment.Overdue : NotificationMoment.Opened;
            yield return absences.Covers(node, state)
                ? new(node, "state", state.Name()) { Notification = "muted" }
                : With(new(node, "state", state.Name()), status.State.OpenFatal(node), moment);
        }

        if (state.IsRunning() && status.PanicReporting.CaptureOf(node) is { IsImpaired: true } capture)
        {
            yield return new(
                node,
                capture.IsOnFallback ? "fallback" : "panic_reporting",
                EnumNames.Word(capture.Module)
            );
        }

        foreach (var code in AgentFaultViewBuilder.CodesOf(AgentFaultViewBuilder.Of(status, node)))
        {
            yield return new(node, "self_check", code);
        }

        foreach (var record in status.State.Conditions.ActiveOf(node))
        {
            if (record.Condition is { Severity: > ConditionSeverity.Info } condition)
            {
                var problem = new Problem(node, "condition", "", condition.Type, condition.SeverityName);
                yield return With(
                    problem,
                    status.State.Incidents.GetValueOrDefault(record.Incident),
                    NotificationMoment.Opened
                );
            }
        }
    }

    private Problem With(Problem problem, Incident? incident, NotificationMoment moment) =>
        incident is null
            ? problem
            : problem with
            {
                Incident = incident,
                Notification = NotificationOf(incident, moment),
                Severity =
                    problem.Severity.Length > 0 && PagingOf(incident) == IssuePaging.Lowered
                        ? "warning"
                        : problem.Severity,
            };

    /// <summary>A known crash does not excuse a node that stays down.</summary>
    private bool IsOverdue(Incident incident) => incident.IsOpen && now - incident.OpenedUnixMs > QuietMs;

    private IssuePaging PagingOf(Incident incident) =>
        IsOverdue(incident) ? IssuePaging.Normal : status.State.KnownIssues.PagingOf(incident);

    /// <summary>Lets the rules leave out what has reached Alertmanager already.</summary>
    private string NotificationOf(Incident incident, NotificationMoment moment)
    {
        // Once the node is overdue, a lowered message no longer counts. The channel then sends a critical one.
        var starts = (
            from notification in incident.Notifications
            where
                notification.Stage == NotificationStage.Sent
                && (notification.Moment == moment || notification.Moment == NotificationMoment.Overdue)
            let detail = AlertIdentity.FirstDetail(incident, notification.Channel, notification.Moment) ?? ""
            where
                notification.Moment == NotificationMoment.Overdue
                || !(IsOverdue(incident) && AlertIdentity.IsLowered(detail))
            select detail
        ).ToList();
        if (starts.Exists(static detail => AlertIdentity.Parse(detail).Count > 0))
        {
            return "alertmanager";
        }

        var paging = moment == NotificationMoment.Overdue ? IssuePaging.Normal : PagingOf(incident);
        if (
            OutagePaging.IsByHand(incident)
            || outages.IsUpdate(incident)
            || paging == IssuePaging.Muted
            || status.State.NotificationRules.Find(incident, now) is not null
        )
        {
            return "muted";
        }

        if (paging == IssuePaging.Lowered)
        {
            return Lowered;
        }

        return starts.Count > 0 ? "other" : NotNotified;
    }

    private Sample SampleOf(Problem problem)
    {
        // The minute is the same on every server, and stays the same when other incidents end.
        var storm = problem.Incident?.OpenedUnixMs / StormMs ?? problem.Incident?.Id.Index.Value;
        return new(
            1,
            [
                ("node", status.Of(problem.Node)),
                ("problem", problem.Type),
                ("state", problem.State),
                ("condition", problem.Condition),
                ("severity", problem.Severity),
                ("notification", problem.Notification),
                (AlertIdentity.Storm, storm?.ToString(CultureInfo.InvariantCulture) ?? ""),
                .. AlertIdentity.LabelsOf(status.Nodes, problem.Node),
            ]
        );
    }

    private sealed record Problem(NodeId Node, string Type, string State, string Condition = "", string Severity = "")
    {
        public Incident? Incident { get; init; }

        public string Notification { get; init; } = "";
    }
}
