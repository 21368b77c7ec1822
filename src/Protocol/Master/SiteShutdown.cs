using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Records the agents that went down while the servers were shut down. They had nobody to report to, so they have not failed (F7).</summary>
/// <param name="self">This server.</param>
/// <param name="stoppedAt">The end of this server's log when its machine was shut down cleanly.</param>
internal sealed class SiteShutdown(NodeIdentity self, LogIndex stoppedAt, ILiveness liveness, StepContext step)
{
    /// <summary>Even the largest site is probed within this time. A silence that is found later began while the servers were running.</summary>
    private static readonly TimeSpan FoundWithin = TimeSpan.FromMinutes(5);

    private Instant? clusterUpAt;

    public void OnMasterKnown() => clusterUpAt ??= step.Now;

    /// <summary>The entry that records a missing agent as shut down; null if the servers' shutdown does not explain its absence.</summary>
    /// <remarks>
    /// Its boot must have registered before the shutdown, not have been heard since, and have no incident for its end. If the log has lost
    /// entries since, as in a restore from a backup, the outage does not count as a shutdown.
    /// </remarks>
    public EntryPayload.Opened? EndOf(ClusterState state, NodeId node)
    {
        if (
            !node.IsAgent
            || step.Now - clusterUpAt > FoundWithin
            || state.LostHistory.ResumedAt.CompareTo(stoppedAt) > 0
            || state.NodeBoots.GetValueOrDefault(node) is not { Current: var boot } boots
            || boots.CurrentIndex.CompareTo(stoppedAt) > 0
            || liveness.LivedAt(node, boot) is not null
            || state.OpenFatal(node) is not null
            || UncleanEnd.Find(state, node, boot) is not null
        )
        {
            return null;
        }

        // The agent sent no report, so this server makes one, with the origin that reports from programs have.
        var id = ReportId.ForNonce(self.Node, self.Boot.Id, ReportOrigin.Said, EventKind.KernelReboot, boot.Id.Value);
        var text = new EventDetail.Text(Shutdowns.PresumedText);
        var report = new EventReport(id, null, null, node, boot.Id, boot.Counter, Waiter.Nobody, null, text);
        return new(node, boot, 0, EventKind.KernelReboot, report, 0, null, []);
    }
}
