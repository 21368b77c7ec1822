using ClusterRas.Etcd;
using ClusterRas.Etcd.Fleet;
using ClusterRas.Local;
using ClusterRas.Options;

namespace ClusterRas.Node;

internal static partial class FleetRegistration
{
    /// <summary>With etcd: publishes this cluster's summary while this node is master.</summary>
    public static IServiceCollection AddFleet(this IServiceCollection services, NodeOptions options) =>
        options.Etcd is not { } settings
            ? services
            : services.AddWorker("fleet publisher", (provider, stop) =>
                PublishAsync(settings, provider.GetRequiredService<StatusFeed>(), provider.Logger("fleet"), stop)
            );

    private static async Task PublishAsync(EtcdSettings settings, StatusFeed feed, ILogger log, CancellationToken stop)
    {
        using var etcd = new EtcdConnection(settings);
        using var timer = new PeriodicTimer(FleetPublisher.Interval);
        var summarizer = new Summarizer(RasdHost.Version);
        FleetPublisher? publisher = null;
        var isFailing = false;
        while (await timer.WaitForNextTickAsync(stop))
        {
            var status = await feed.ReadAsync().WaitAsync(stop);
            if (!status.IsReady)
            {
                continue;
            }

            try
            {
                publisher ??= new(etcd, status.TopologyStatus.Topology.Cluster, TimeProvider.System);
                if (await publisher.PublishAsync(summarizer.Of(status), stop) && isFailing)
                {
                    isFailing = false;
                    PublishResumed(log);
                }
            }
            catch (EtcdException error)
            {
                if (!isFailing)
                {
                    isFailing = true;
                    PublishFailed(log, error.Message);
                }
            }
        }
    }

    /// <summary group="Fleet">The master cannot write its summary to etcd, so the fleet will show this cluster as
    /// stale. It retries.</summary>
    /// <remarks>Check etcd's health, and that this user may write under PREFIX/fleet/CLUSTER/.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "fleet.publish_failed",
        Message = "Cannot publish the fleet summary: {Reason}"
    )]
    private static partial void PublishFailed(ILogger log, string reason);

    /// <summary group="Fleet">The summary in etcd is current again.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "fleet.publish_resumed",
        Message = "Publishing the fleet summary again"
    )]
    private static partial void PublishResumed(ILogger log);
}
