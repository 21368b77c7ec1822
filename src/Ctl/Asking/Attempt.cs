using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Asking;

/// <summary>The result of querying one endpoint.</summary>
/// <param name="Reached">Null if it did not answer.</param>
/// <param name="Found">The reason for the failure; empty on success.</param>
internal sealed record Attempt(NodeEndpoint Endpoint, ReachedNode? Reached, string Found)
{
    /// <summary>The node answered, but one side did not accept the other's credentials.</summary>
    public bool IsDenied { get; private init; }

    /// <summary>The node answered, but cannot check a token yet.</summary>
    public bool IsBehind { get; private init; }

    /// <summary>Asks for the status, which every node gives.</summary>
    public static async Task<Attempt> MakeAsync(NodeEndpoint endpoint, AskPlan plan, CancellationToken stop)
    {
        var channel = ReachedNode.Open(endpoint, plan);
        try
        {
            var options = new CallOptions(cancellationToken: stop);
            var client = new Cluster.ClusterClient(channel);
            var status = await client.GetStatusAsync(new GetStatusRequest(), options);
            if (status is { Health: null } or { FeatureLevel.Supported: < Protocol.FeatureLevels.LastRelease })
            {
                // It would ignore filters and reasons that it does not know.
                channel.Dispose();
                return new Attempt(
                    endpoint,
                    null,
                    $"it runs a release before {Protocol.FeatureLevels.LastReleaseVersion}; use that release's rasctl"
                );
            }

            if (status.TokenRefusal.Length > 0 && !plan.IsStatusEnough)
            {
                channel.Dispose();
                return new Attempt(endpoint, null, "it has not caught up with the cluster since its start")
                {
                    IsBehind = true,
                };
            }

            return new Attempt(endpoint, new ReachedNode(endpoint, channel, status, plan), "");
        }
        catch (RpcException failure)
        {
            channel.Dispose();
            var found = stop.IsCancellationRequested ? FailureText.NoAnswer : FailureText.Of(failure);
            return new Attempt(endpoint, null, found) { IsDenied = FailureText.IsDenial(failure) };
        }
    }
}
