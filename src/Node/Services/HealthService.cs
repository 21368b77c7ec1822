using Grpc.Core;
using Grpc.Health.V1;
using Grpc.HealthCheck;

namespace ClusterRas.Node.Services;

/// <summary>Feeds the standard health service. SERVING means that this node knows a master and its disk takes writes.</summary>
/// <remarks>The core is asked for every check, so a node whose core hangs never answers SERVING.</remarks>
internal sealed class HealthService(CoreGateway core, StatusFeed feed) : HealthServiceImpl
{
    private static readonly string[] Names =
    [
        "",
        "clusterras.v1.Cluster",
        "clusterras.v1.Events",
        "clusterras.v1.Link",
    ];

    /// <inheritdoc />
    public override async Task<HealthCheckResponse> Check(HealthCheckRequest request, ServerCallContext context)
    {
        await RefreshAsync();
        return await base.Check(request, context);
    }

    /// <inheritdoc />
    public override async Task Watch(
        HealthCheckRequest request,
        IServerStreamWriter<HealthCheckResponse> responseStream,
        ServerCallContext context
    )
    {
        await RefreshAsync();
        await Task.WhenAll(base.Watch(request, responseStream, context), FollowAsync(context.CancellationToken));
    }

    private async Task FollowAsync(CancellationToken stop)
    {
        await foreach (var _ in feed.WatchAsync(stop))
        {
            await RefreshAsync();
        }
    }

    // On the core's thread, so that an older answer cannot overwrite a newer one.
    private Task<HealthCheckResponse.Types.ServingStatus> RefreshAsync() =>
        core.AskAsync(
            (machine, now) =>
            {
                var health = machine.Status(now) is { Master: not null, StorageStalled: null }
                    ? HealthCheckResponse.Types.ServingStatus.Serving
                    : HealthCheckResponse.Types.ServingStatus.NotServing;
                Array.ForEach(Names, name => SetStatus(name, health));
                return health;
            }
        );
}
