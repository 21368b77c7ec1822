using ClusterRas.Protocol;

namespace ClusterRas.Etcd.Fleet;

/// <summary>Condenses a master's state. It walks the incidents only when they have changed.</summary>
public sealed class Summarizer(string release)
{
    private (object? Incidents, object? Topology) source;
    private ClusterSummary summary = new(ClusterSummary.CurrentVersion, "", 0, release, [], 0, [], 0, [], 0);

    /// <summary>The summary of this state.</summary>
    public ClusterSummary Of(NodeStatus status)
    {
        var (incidents, topology) = (status.State.Incidents, status.TopologyStatus.Topology);
        string Name(Fabric.NodeId node) => status.Nodes.NameOf(node);
        if (!ReferenceEquals(source.Incidents, incidents) || !ReferenceEquals(source.Topology, topology))
        {
            source = (incidents, topology);
            summary = WithIncidents(summary, [.. incidents.Values.Reverse()], status.State.KnownIssues, Name);
        }

        return summary with
        {
            Master = Name(status.Node),
            Term = status.Term.Value,
            Nodes = [.. topology.Nodes.Select((node, at) => Of(status, node, status.Health[at]))],
        };
    }

    /// <summary>Fills in the incidents and crashes. A flood of minor events displaces no open incident, node failure or active condition.</summary>
    public static ClusterSummary WithIncidents(
        ClusterSummary summary,
        IReadOnlyList<Incident> newestFirst,
        KnownIssues issues,
        Func<Fabric.NodeId, string> name
    )
    {
        var crashes = newestFirst
            .Where(incident => incident.Attachments.Count > 0 && !incident.IsDrill)
            .GroupBy(incident => Diagnosis.Of(incident).Signature)
            .Where(same => same.Key.Length > 0)
            .ToList();
        return summary with
        {
            OpenIncidents = newestFirst.Count(incident => incident.IsOpen && !incident.IsDrill),
            Incidents =
            [
                .. newestFirst
                    .OrderBy(Rank)
                    .Take(ClusterSummary.MaxIncidents)
                    .Select(incident => Of(incident, name(incident.Victim))),
            ],
            OmittedIncidents = Math.Max(0, newestFirst.Count - ClusterSummary.MaxIncidents),
            Crashes = [.. crashes.Take(ClusterSummary.MaxCrashes).Select(same => CrashOf(same, issues))],
            OmittedCrashes = Math.Max(0, crashes.Count - ClusterSummary.MaxCrashes),
        };
    }

    private static int Rank(Incident incident) =>
        incident switch
        {
            { IsDrill: true } => 4,
            { IsOpen: true } => 0,
            { Condition: { IsActive: true, Condition.Severity: ConditionSeverity.Critical } } => 1,
            _ when incident.Kind.IsFatal() => 2,
            { Condition.IsActive: true } => 3,
            _ => 4,
        };

    private static NodeSummary Of(NodeStatus status, Fabric.TopologyNode node, NodeHealth health)
    {
        var failure = status.State.OpenFatal(node.Id);
        var problem = health switch
        {
            _ when failure is not null && Shutdowns.StaysDown(failure) => "off",
            _ when failure is not null => KindOf(failure),
            NodeHealth.AgentDown => "agent down",
            NodeHealth.Degraded => "degraded",
            not NodeHealth.Up => "unreachable",
            _ when node.Id == status.Node && status.StorageStalled is not null => "storage stalled",
            _ when status.PanicReporting.CaptureOf(node.Id).IsImpaired => "panic reporting impaired",
            _ => status.Problems.FirstOrDefault(found => IsAbout(found, node, status))?.Code.Replace('_', ' ') ?? "",
        };
        return new(node.Name, failure is null && health is NodeHealth.Up or NodeHealth.Degraded, problem);
    }

    // The master stands for the cluster.
    private static bool IsAbout(Fabric.HealthProblem problem, Fabric.TopologyNode node, NodeStatus status) =>
        problem.Node is null ? node.Id == status.Node : problem.Node == node.Name;

    private static FleetIncident Of(Incident incident, string victim)
    {
        var diagnosis = Diagnosis.Of(incident);
        return new(
            incident.Id.Index.Value,
            victim,
            KindOf(incident),
            incident.IsOpen,
            incident.IsDrill,
            TimeOf(incident),
            Cut(diagnosis.Cause),
            Cut(diagnosis.Signature)
        )
        {
            Active = incident.Condition is { IsActive: true },
        };
    }

    private static CrashSummary CrashOf(IGrouping<string, Incident> same, KnownIssues issues)
    {
        var last = Diagnosis.Of(same.First());
        return new(
            Cut(same.Key),
            CrashGroup.OnePerCrash(same).Count,
            same.DistinctBy(incident => incident.Victim).Count(),
            TimeOf(same.First()),
            Cut(last.Cause),
            Cut(issues.NoteOf(same.First()))
        );
    }

    private static long? TimeOf(Incident incident) =>
        ClusterSummary.IsTime(incident.OpenedUnixMs) ? incident.OpenedUnixMs : null;

    private static string Cut(string text)
    {
        const int Kept = ClusterSummary.MaxTextLength - 3;
        return text.Length <= ClusterSummary.MaxTextLength
            ? text
            : text[..(char.IsLowSurrogate(text[Kept]) ? Kept - 1 : Kept)] + "...";
    }

    private static string KindOf(Incident incident) => Fabric.IncidentNames.Kind((int)incident.Kind)?.Word ?? "unknown";
}
