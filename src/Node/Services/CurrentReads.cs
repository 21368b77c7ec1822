using ClusterRas.Protocol;

namespace ClusterRas.Node.Services;

/// <summary>Reads a state that has all that the master had committed when the call began, like etcd's linearizable read.</summary>
/// <remarks>A master of release 0.4.0 refuses the question. The state is then this server's own.</remarks>
internal static class CurrentReads
{
    private static readonly TimeSpan QueryWithin = TimeSpan.FromSeconds(2);

    /// <summary>For an action: waits through elections, as its commit would.</summary>
    public static async Task<NodeStatus> ReadCurrentAsync(
        this StatusFeed feed,
        ClusterClient cluster,
        CancellationToken stop
    )
    {
        await cluster.CommitAsync(new EntryPayload.NoOp(), CommitPolicy.Repeatable, stop).ConfigureAwait(false);
        return await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
    }

    /// <summary>For a query, which must also be answered without a master.</summary>
    public static async Task<(NodeStatus Status, bool IsCurrent)> TryReadCurrentAsync(
        this StatusFeed feed,
        ClusterClient cluster,
        CancellationToken stop
    )
    {
        var own = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        if (own.Master is null)
        {
            return (own, false);
        }

        var policy = CommitPolicy.Repeatable.Within(QueryWithin);
        var result = await cluster.CommitAsync(new EntryPayload.NoOp(), policy, stop).ConfigureAwait(false);
        return (await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false), !result.IsTimedOut);
    }
}
