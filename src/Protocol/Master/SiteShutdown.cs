using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Records the agents that went down while the servers were shut down. They had nobody to report to, so they have not failed (F7).</summary>
/// <param name="self">This server.</param>
/// <param name="stoppedAt">The end of its log when its machine was shut down in order.</param>
internal sealed class SiteShutdown(NodeIdentity self, LogIndex stoppedAt, ILiveness liveness, Outlet outlet)
{
    /// <summary>The largest site is probed in less. A later silence began while the servers watched.</summary>
    private static readonly TimeSpan FoundWithin = TimeSpan.FromMinutes(5);

    private Instant? clusterUpAt;

    public void OnMasterKnown() => clusterUpAt ??= outlet.Now;

    /// <summary>The entry that ends the current boot of an agent that is gone; null: the shutdown does not explain it.</summary>
    public EntryPayload.Opened? EndOf(IncidentBook book, NodeId node)
    {
        if (
            !node.IsAgent
            || outlet.Now - clusterUpAt > FoundWithin
            || book.LostHistory.ResumedAt.CompareTo(stoppedAt) > 0
            || book.Lives.GetValueOrDefault(node) is not { Current: var life } lives
            || lives.CurrentIndex.CompareTo(stoppedAt) > 0
            || liveness.LivedAt(node, life) is not null
            || book.OpenFatal(node) is not null
            || UncleanEnd.Find(book, node, life) is not null
        )
        {
            return null;
        }

        var id = ReportId.ForNonce(self.Node, self.Life.Boot, ReportDoor.Said, EventKind.KernelReboot, life.Boot.Value);
        var text = new EventDetail.Text(Shutdowns.PresumedText);
        var words = new Words(id, null, null, node, life.Boot, life.Tag, Waiter.Nobody, null, text);
        return new(node, life, 0, EventKind.KernelReboot, words, 0, null, []);
    }
}
