using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Removes a node from the voters before a planned stop, or cancels that, and waits for the result.</summary>
internal sealed class Drain(StatusFeed feed, ClusterClient cluster, Func<NodeId, string> nameOf)
{
    /// <summary>Sends the request to the current master.</summary>
    /// <param name="isOff">Cancel the drain.</param>
    /// <param name="within">The overall timeout. What has been committed by then stays in effect.</param>
    /// <returns>Why the drain was refused or is unfinished (empty on success), and this node's status afterwards.</returns>
    public async Task<(string Refusal, NodeStatus After)> AskAsync(
        NodeId node,
        bool isOff,
        AuditDetails audit,
        TimeSpan within,
        CancellationToken stop
    )
    {
        var before = await feed.ReadAsync().WaitAsync(stop);
        if (!before.State.NodeBoots.TryGetValue(node, out var boots))
        {
            return ($"{nameOf(node)} has never joined this cluster, so there is nothing to drain", before);
        }

        var request = new EntryPayload.StopPlanned(node, boots.Current, isOff, audit);
        var result = await cluster.CommitAsync(request, CommitPolicy.Once.Within(within), stop);
        var after = await feed.ReadAsync().WaitAsync(stop);
        return (result.IsTimedOut ? WhyNotYet(after, node, isOff) : result.Reason, after);
    }

    private string WhyNotYet(NodeStatus now, NodeId node, bool isOff) =>
        now.Master is not { } master ? "no master is known, so the voters cannot change; check rasctl status"
        : now.State.Group.IsStopping(node) == isOff ? "the master has not accepted the request; nothing has changed"
        : !isOff && now.Voters.All(voter => voter.Node != node)
            ? $"{nameOf(node)} appears to be drained, but no master has confirmed it; ask another node"
        : $"{nameOf(node)} is still a voter and will be removed as soon as quorum allows; for the reason,"
            + $" see group.waits in the log of {nameOf(master)}";
}
