using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Services;

internal static class OperatorCommits
{
    /// <summary>Commits an RPC's entry in one attempt, within the call's own deadline.</summary>
    /// <exception cref="RpcException">FAILED_PRECONDITION, with the master's reason.</exception>
    public static async Task CommitOrThrowAsync(this ClusterClient cluster, EntryPayload entry, CancellationToken stop)
    {
        var result = await cluster.CommitAsync(entry, CommitPolicy.Once, stop);
        if (!result.IsCommitted)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, result.Reason));
        }
    }
}
