using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>What a node's outage records of the scheduler. Pure.</summary>
/// <remarks>Each change is an entry in the log, so the texts leave out whatever changes often or follows from the node's holds.</remarks>
internal static class SchedulerStates
{
    public static SchedulerState Capped { get; } =
        SchedulerState.InService with
        {
            WaitsFor = OutageWait.Budget,
            Detail = "the drain cap is reached",
        };

    /// <returns>Null: it is in service.</returns>
    public static SchedulerState? Of(ClusterNode node, SchedulerNode target, NodeRules rules)
    {
        if (target.Foreign is { } foreign)
        {
            var wait =
                target.HasJobs ? OutageWait.Jobs
                : foreign.MayEndByItself ? OutageWait.Reboot
                : OutageWait.Person;
            return new(SchedulerHold.Foreign, target.Status, wait, foreign.Reason, foreign.Command);
        }

        if (!target.IsOutOfService)
        {
            return null;
        }

        var ours = new SchedulerState(SchedulerHold.Ours, target.Status);
        return rules switch
        {
            { NeedsRemovalByHand: true } => With(OutageWait.Person) with { Command = target.ReleaseCommand },
            _ when target.HasJobs => ours with { WaitsFor = OutageWait.Jobs },
            _ when target.IsRebootPending => ours with { WaitsFor = OutageWait.Reboot },
            { IsUnhealthy: true } => ours with { Detail = rules.Obstacle ?? "" },
            _ when node.OpenIncident is not null || rules.Obstacle is null => ours,
            _ => With(node.InMaintenance ? OutageWait.Person : OutageWait.Test),
        };

        SchedulerState With(OutageWait wait) => ours with { WaitsFor = wait, Detail = rules.Obstacle ?? "" };
    }
}
