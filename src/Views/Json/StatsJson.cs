using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl stats prints. docs/guides/trends.md defines the figures.</summary>
/// <param name="Warnings">Why the figures may be incomplete.</param>
/// <param name="Availability">The share of time in which a kernel ran, whether or not its node could run jobs.</param>
/// <param name="InService">The share of time in which the nodes had no outage.</param>
/// <param name="OutagesBy">cause, node or the key of a label.</param>
public sealed record StatsJson(
    string? Server,
    long FromUnixMs,
    long UntilUnixMs,
    long? HistoryFromUnixMs,
    int NodeCount,
    int FailedNodes,
    int Failures,
    Real NodeDays,
    Real? FailuresPerNodeDay,
    long DowntimeMs,
    Real? Availability,
    int Panics,
    int Planned,
    int Interruptions,
    int Recovered,
    long? RecoveryMedianMs,
    long? RecoveryP90Ms,
    long? RecoveryMeanMs,
    long IntervalMs,
    long LostJobs,
    IEnumerable<string> Warnings,
    IEnumerable<IntervalStatsJson> Intervals,
    IEnumerable<NodeStatsJson> Nodes,
    IEnumerable<GroupStatsJson> Kernels,
    IEnumerable<GroupStatsJson> Models,
    IEnumerable<SignatureStatsJson> Signatures,
    Real? InService,
    int OutageCount,
    Real LostNodeHours,
    long? RepairMedianMs,
    string? OutagesBy,
    IEnumerable<OutageStatsJson> Outages
) : IReply
{
    public static StatsJson Of(StatsReport report) => Of(report, OutageStatsJson.Of(report.OutageTotal ?? new()));

    private static StatsJson Of(StatsReport report, OutageStatsJson total) =>
        new(
            Server: report.Server.OrNull(),
            FromUnixMs: report.FromUnixMs,
            UntilUnixMs: report.UntilUnixMs,
            HistoryFromUnixMs: report.HistoryFromUnixMs > 0 ? report.HistoryFromUnixMs : null,
            NodeCount: report.NodeCount,
            FailedNodes: report.FailedNodes,
            Failures: report.Failures,
            NodeDays: new(report.NodeDays),
            FailuresPerNodeDay: Real.Of(StatsTables.Rate(report.Failures, report.NodeDays)),
            DowntimeMs: report.DowntimeMs,
            Availability: Real.Of(StatsTables.Availability(report.NodeDays, report.DowntimeMs)),
            Panics: report.Panics,
            Planned: report.Planned,
            Interruptions: report.Interruptions,
            Recovered: report.Recovered,
            RecoveryMedianMs: report.Recovered > 0 ? report.RecoveryMedianMs : null,
            RecoveryP90Ms: report.Recovered > 0 ? report.RecoveryP90Ms : null,
            RecoveryMeanMs: report.Recovered > 0 ? report.RecoveryMeanMs : null,
            IntervalMs: report.IntervalMs,
            LostJobs: report.LostJobs,
            Warnings: report.Warnings,
            Intervals: report.Intervals.Select(IntervalStatsJson.Of),
            Nodes: report.Nodes.Select(NodeStatsJson.Of),
            Kernels: report.Kernels.Select(GroupStatsJson.Of),
            Models: report.Models.Select(GroupStatsJson.Of),
            Signatures: report.Signatures.Select(SignatureStatsJson.Of),
            InService: total.InService,
            OutageCount: total.Outages,
            LostNodeHours: total.LostNodeHours,
            RepairMedianMs: total.RepairMedianMs,
            OutagesBy: report.OutagesBy.OrNull(),
            Outages: report.Outages.Select(OutageStatsJson.Of)
        );
}

/// <summary>One interval of the period.</summary>
public sealed record IntervalStatsJson(
    long StartUnixMs,
    int Failures,
    Real NodeDays,
    Real? FailuresPerNodeDay,
    long DowntimeMs,
    Real? Availability
)
{
    public static IntervalStatsJson Of(IntervalStats row) =>
        new(
            StartUnixMs: row.StartUnixMs,
            Failures: row.Failures,
            NodeDays: new(row.NodeDays),
            FailuresPerNodeDay: Real.Of(StatsTables.Rate(row.Failures, row.NodeDays)),
            DowntimeMs: row.DowntimeMs,
            Availability: Real.Of(StatsTables.Availability(row.NodeDays, row.DowntimeMs))
        );
}

/// <summary>A node that has failed.</summary>
public sealed record NodeStatsJson(
    string? Name,
    int Failures,
    Real NodeDays,
    Real? FailuresPerNodeDay,
    long DowntimeMs,
    Real? Availability,
    long LastFailureUnixMs,
    bool Outlier
)
{
    public static NodeStatsJson Of(NodeStats row) =>
        new(
            Name: row.Name.OrNull(),
            Failures: row.Failures,
            NodeDays: new(row.NodeDays),
            FailuresPerNodeDay: Real.Of(StatsTables.Rate(row.Failures, row.NodeDays)),
            DowntimeMs: row.DowntimeMs,
            Availability: Real.Of(StatsTables.Availability(row.NodeDays, row.DowntimeMs)),
            LastFailureUnixMs: row.LastFailureUnixMs,
            Outlier: row.Outlier
        );
}

/// <summary>A kernel release or a machine model.</summary>
public sealed record GroupStatsJson(
    string? Name,
    int Failures,
    Real NodeDays,
    Real? FailuresPerNodeDay,
    int Nodes,
    int FailedNodes,
    string? WorstNode,
    int WorstNodeFailures,
    long FirstSeenUnixMs,
    bool Outlier,
    IEnumerable<int> IntervalFailures
)
{
    public static GroupStatsJson Of(GroupStats row) =>
        new(
            Name: row.Name.OrNull(),
            Failures: row.Failures,
            NodeDays: new(row.NodeDays),
            FailuresPerNodeDay: Real.Of(StatsTables.Rate(row.Failures, row.NodeDays)),
            Nodes: row.Nodes,
            FailedNodes: row.FailedNodes,
            WorstNode: row.WorstNode.OrNull(),
            WorstNodeFailures: row.WorstNodeFailures,
            FirstSeenUnixMs: row.FirstSeenUnixMs,
            Outlier: row.Outlier,
            IntervalFailures: row.IntervalFailures
        );
}

/// <summary>The crashes with one signature.</summary>
/// <param name="KnownIssue">The note of its known issue, or else of a site rule.</param>
/// <param name="KnownIssueLink">An http or https URL.</param>
/// <param name="KnownIssueState">known, fixed or regression.</param>
public sealed record SignatureStatsJson(
    string? Signature,
    int Failures,
    int Nodes,
    long FirstSeenUnixMs,
    long LastSeenUnixMs,
    long? LastIncident,
    string? Cause,
    long LostJobs,
    string? KnownIssue,
    string? KnownIssueLink,
    string? KnownIssueState
)
{
    public static SignatureStatsJson Of(SignatureStats row) =>
        new(
            Signature: row.Signature.OrNull(),
            Failures: row.Failures,
            Nodes: row.Nodes,
            FirstSeenUnixMs: row.FirstSeenUnixMs,
            LastSeenUnixMs: row.LastSeenUnixMs,
            LastIncident: row.LastIncident > 0 ? row.LastIncident : null,
            Cause: row.Cause.OrNull(),
            LostJobs: row.LostJobs,
            KnownIssue: row.KnownIssue.OrNull(),
            KnownIssueLink: row.KnownIssueLink.OrNull(),
            KnownIssueState: row.KnownIssueState.OrNull()
        );
}

/// <summary>The outages with one cause, node or value of a label. The last five members split the lost hours by what was waited for.</summary>
/// <param name="Name">Null: the nodes without the label.</param>
/// <param name="InService">Null for a cause.</param>
/// <param name="Repaired">The outages that ended in the period.</param>
public sealed record OutageStatsJson(
    string? Name,
    int Outages,
    Real LostNodeHours,
    Real? InService,
    int Repaired,
    long? RepairMedianMs,
    Real JobsHours,
    Real RebootHours,
    Real TestHours,
    Real BudgetHours,
    Real PersonHours
)
{
    public static OutageStatsJson Of(OutageStats row) =>
        new(
            Name: row.Name.OrNull(),
            Outages: row.Outages,
            LostNodeHours: new(StatsTables.Hours(StatsTables.LostMs(row))),
            InService: Real.Of(StatsTables.InService(row)),
            Repaired: row.Repaired,
            RepairMedianMs: row.Repaired > 0 ? row.RepairMedianMs : null,
            JobsHours: new(StatsTables.Hours(row.JobsMs)),
            RebootHours: new(StatsTables.Hours(row.RebootMs)),
            TestHours: new(StatsTables.Hours(row.TestMs)),
            BudgetHours: new(StatsTables.Hours(row.BudgetMs)),
            PersonHours: new(StatsTables.Hours(row.PersonMs))
        );
}
