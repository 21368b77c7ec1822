using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Services;

/// <summary>Reads a state that has all that the master had committed when the call began, like etcd's linearizable read.</summary>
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
        var admitted = await feed.ReadAsync().WaitAsync(stop);
        await cluster.CommitAsync(new EntryPayload.NoOp(), CommitPolicy.Repeatable, stop);
        return StillAdmitted(admitted, await feed.ReadAsync().WaitAsync(stop));
    }

    /// <summary>For an action that has waited for this server to catch up: its caller may be among the revocations that came meanwhile.</summary>
    /// <exception cref="RpcException">There are new revocations.</exception>
    public static NodeStatus StillAdmitted(NodeStatus admitted, NodeStatus now) =>
        now.State.Revocations.Generation > admitted.State.Revocations.Generation
            ? throw new RpcException(
                new(
                    StatusCode.FailedPrecondition,
                    $"{now.Nodes.NameOf(now.Node)} had not yet received the latest revocations when it accepted the request; try again"
                )
            )
            : now;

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
