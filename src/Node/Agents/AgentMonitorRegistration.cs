using System.Collections.Immutable;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Sources;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Agents;

internal static class AgentMonitorRegistration
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LossShownFor = TimeSpan.FromSeconds(30);

    /// <summary>Watches the agents, whenever the topology has an agent port.</summary>
    public static IServiceCollection AddAgentMonitor(
        this IServiceCollection services,
        NodeOptions options,
        ImmutableArray<HostPort> listening
    )
    {
        string? failure = null;
        return services
            .AddSingleton(provider => new AgentMonitor(
                options,
                listening,
                provider.GetRequiredService<CurrentTopology>(),
                WitnessOf(provider),
                new AgentLogReader(
                    WitnessOf(provider),
                    provider.GetRequiredService<KernelEvidence>(),
                    provider.GetRequiredService<Evidence.EvidenceCounters>()
                ),
                provider.GetRequiredService<FeatureSupervisor>(),
                provider.GetRequiredService<PanicReportingTracker>(),
                provider.GetRequiredService<AgentReadiness>(),
                provider.GetRequiredService<Reloading.AgentConfigurations>(),
                provider.GetService<Security.CertificateWatcher>(),
                provider.GetRequiredService<Collectors.Serial.AgentMarkerRequests>(),
                provider.GetRequiredService<CoreGateway>().Post,
                () => provider.GetRequiredService<StatusFeed>().Touch()
            ))
            .AddProblemSource(_ => Views.AgentFaultViewBuilder.Problems)
            .AddProblemSource(provider =>
                status =>
                    Problems(
                        status,
                        options,
                        Volatile.Read(ref failure),
                        provider.GetRequiredService<AgentMonitor>().LastLossAt
                    )
            )
            .AddWorker(AgentMonitor.Feature, (provider, stop) =>
                RunAsync(provider, reason => Volatile.Write(ref failure, reason), stop)
            );
    }

    private static KernelWitness WitnessOf(IServiceProvider provider) =>
        provider.GetServices<RegisteredSource>().Select(static one => one.Source).OfType<KernelWitness>().Single();

    private static async Task RunAsync(IServiceProvider provider, Action<string?> failed, CancellationToken stop)
    {
        var (monitor, currentTopology) = (
            provider.GetRequiredService<AgentMonitor>(),
            provider.GetRequiredService<CurrentTopology>()
        );
        var feed = provider.GetRequiredService<StatusFeed>();
        string? last = null;
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var change = feed.ChangedAsync();
            if (currentTopology.Topology.Tuning[ClusterOption.AgentPort] is not (> 0 and var port))
            {
                failed(null);
                await change.WaitAsync(stop);
                await Task.Delay(TimeSpan.FromSeconds(1), stop);
                continue;
            }

            try
            {
                failed(null);
                await OnThread(() => monitor.Run(port, isDeaf: false, stop));
            }
            catch (SocketException error)
            {
                failed(error.Message);
                if (error.Message != last)
                {
                    provider.Logger("agents").AgentPortFailed(port, last = error.Message);
                }

                using var retry = CancellationTokenSource.CreateLinkedTokenSource(stop);
                retry.CancelAfter(RetryAfter);
                await OnThread(() => monitor.Run(port, isDeaf: true, retry.Token));
            }
        }
    }

    private static IEnumerable<HealthProblem> Problems(
        NodeStatus status,
        NodeOptions options,
        string? failure,
        Instant? lossAt
    )
    {
        var (node, port) = (status.OwnName(), status.TopologyStatus.Topology.Tuning[ClusterOption.AgentPort]);
        if (port != 0 && (options.Tls is null || options.ClusterKeys.IsEmpty))
        {
            yield return HealthProblem.Warning(
                "agents_need_tls",
                node,
                $"{node} takes no agents, because it has no TLS certificate or no cluster key",
                "set up TLS and a cluster key (docs/guides/security.md)"
            );
        }
        else if (failure is not null)
        {
            yield return HealthProblem.Warning(
                "agent_port",
                node,
                $"{node} cannot open UDP port {port} for agents: {failure}",
                "stop the program that has the port"
            );
        }
        else if (port != 0 && MonotonicClock.Now - lossAt < LossShownFor)
        {
            yield return HealthProblem.Warning(
                "agent_heartbeats_lost",
                node,
                $"{node} was paused or has dropped agents' heartbeats or reports, and declares no agent unresponsive while that lasts",
                "look for overload on that node, or raise net.core.rmem_max"
            );
        }
    }

    private static Task OnThread(Action run) => OwnThread.RunAsync(run, CancellationToken.None);
}
