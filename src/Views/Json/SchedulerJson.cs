using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl scheduler status prints.</summary>
/// <param name="Node">The master.</param>
/// <param name="Scheduler">slurm or kubernetes. Null: the controller is off.</param>
/// <param name="PlannedUnixMs">When it last read the scheduler and made a plan.</param>
/// <param name="KnownCount">How many of the cluster's nodes the scheduler knows.</param>
/// <param name="UnknownHosts">The others, as a host list that may be shortened.</param>
/// <param name="DrainCap">New automatic drains wait while this many nodes are out of service for a condition.</param>
/// <param name="Done">The latest 100 steps, newest first.</param>
/// <param name="Planned">At most 1,000, the most urgent first.</param>
/// <param name="Blocked">At most 1,000 nodes that are not in the state that their health calls for.</param>
public sealed record SchedulerJson(
    string? Node,
    string? Scheduler,
    bool DryRun,
    ulong? PlannedUnixMs,
    IEnumerable<string> Problems,
    ulong KnownCount,
    string? UnknownHosts,
    ulong DrainCap,
    IEnumerable<SchedulerStepJson> Done,
    IEnumerable<SchedulerStepJson> Planned,
    IEnumerable<SchedulerStepJson> Blocked,
    ulong OmittedCount
) : IReply
{
    public static SchedulerJson Of(SchedulerStatus status) =>
        new(
            Node: status.NodeName.OrNull(),
            Scheduler: status.Scheduler.OrNull(),
            DryRun: status.DryRun,
            PlannedUnixMs: status.HasPlannedUnixMs ? status.PlannedUnixMs : null,
            Problems: status.Problems,
            KnownCount: status.KnownCount,
            UnknownHosts: status.UnknownHosts.OrNull(),
            DrainCap: status.DrainCap,
            Done: status.Done.Select(SchedulerStepJson.Of),
            Planned: status.Planned.Select(SchedulerStepJson.Of),
            Blocked: status.Blocked.Select(SchedulerStepJson.Of),
            OmittedCount: status.OmittedCount
        );
}

/// <summary>What the controller does to one node. See docs/guides/schedulers.md.</summary>
/// <param name="Detail">Untrusted text.</param>
public sealed record SchedulerStepJson(string? Node, string? Action, ulong? Incident, string? Detail, ulong? UnixMs)
{
    public static SchedulerStepJson Of(SchedulerStep step) =>
        new(
            step.NodeName.OrNull(),
            step.Action.OrNull(),
            step.HasIncident ? step.Incident : null,
            step.Detail.OrNull(),
            step.HasUnixMs ? step.UnixMs : null
        );
}
