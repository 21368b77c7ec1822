using ClusterRas.Etcd;
using ClusterRas.Fabric;
using ClusterRas.Local;

namespace ClusterRas.Node;

internal static class EtcdProbeRegistration
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>On the master: whether etcd would take the next write. An idle cluster only reads, which a full etcd allows.</summary>
    public static IServiceCollection AddEtcdProbe(this IServiceCollection services, NodeOptions options)
    {
        if (options.Etcd is not { } settings)
        {
            return services;
        }

        HealthProblem? found = null;
        return services
            .AddProblemSource(_ => status => status.IsReady && Volatile.Read(ref found) is { } problem ? [problem] : [])
            .AddWorker("etcd probe", async (provider, stop) =>
            {
                var feed = provider.GetRequiredService<StatusFeed>();
                using var etcd = new EtcdConnection(settings);
                using var timer = new PeriodicTimer(Interval);
                var probe = new EtcdWriteProbe(etcd, options.Topology.Cluster);
                while (await timer.WaitForNextTickAsync(stop))
                {
                    var status = await feed.ReadAsync().WaitAsync(stop);
                    Volatile.Write(ref found, status.IsReady ? await probe.CheckAsync(status.OwnName(), stop) : null);
                }
            });
    }
}
