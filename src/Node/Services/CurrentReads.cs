using ClusterRas.Protocol;

namespace ClusterRas.Node.Services;

/// <summary>Reads a state that has all that the master had committed when the call began, like etcd's linearizable read.</summary>
internal static class CurrentReads
{
    private static readonly TimeSpan QueryWithin = TimeSpan.FromSeconds(2);

    /// <summary>Waits through elections.</summary>
    public static async Task<NodeStatus> ReadCurrentAsync(
        this StatusFeed feed,
        ClusterClient cluster,
        CancellationToken stop
    )
    {
        await cluster.CommitAsync(new EntryPayload.NoOp(), CommitPolicy.Repeatable, stop);
        return await feed.ReadAsync().WaitAsync(stop);
    }

    /// <summary>For a query, which must also be answered without a master.</summary>
    public static async Task<(NodeStatus Status, bool IsCurrent)> TryReadCurrentAsync(
        this StatusFeed feed,
        ClusterClient cluster,
        CancellationToken stop
    )
    {
        var own = await feed.ReadAsync().WaitAsync(stop);
        if (own.Master is null)
        {
            return (own, false);
        }

        var policy = CommitPolicy.Repeatable.Within(QueryWithin);
        var result = await cluster.CommitAsync(new EntryPayload.NoOp(), policy, stop);
        return (await feed.ReadAsync().WaitAsync(stop), result.IsCommitted);
    }
}
