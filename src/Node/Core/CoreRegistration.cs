using ClusterRas.Local;
using ClusterRas.Local.Sources;
using ClusterRas.Node.Services;
using ClusterRas.Node.Sources;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

internal static class CoreRegistration
{
    /// <summary>The core, and the singletons through which features reach it across its restarts.</summary>
    public static IServiceCollection AddCore(this IServiceCollection services, NodeOptions options, CoreState state)
    {
        var gateway = new CoreGateway();
        var callers = new CallerRegistry();
        return services
            .AddSingleton(options)
            .AddSingleton(state.Archive)
            .AddSingleton(gateway)
            .AddSingleton<Action<Input>>(gateway.Post)
            .AddSingleton(callers)
            .AddSingleton(new CurrentTopology(state.TopologyStatus))
            .AddSingleton(
                new Renumbering(
                    options.Node.Id,
                    options.Topology,
                    state.TopologyStatus.Topology,
                    state.TopologyFileStatus
                )
            )
            .AddProblemSource(provider => provider.GetRequiredService<Renumbering>().Problems)
            .AddSingleton(new Witness(options.Node.Id, state.Boot))
            .AddSingleton(new ReportSubmitter(options.Node.Id, state.Boot, callers, gateway.Post))
            .AddSingleton<IHostReporter, HostReporter>()
            .AddSingleton(provider => new LedgerRpcs(options.DataFolder, provider.GetRequiredService<CoreService>()))
            .AddSingleton<TopologyFileWatch>()
            .AddWorker("comparison of the topology file", (provider, stop) =>
                provider.GetRequiredService<TopologyFileWatch>().RunAsync(stop)
            )
            .AddSingleton<StatusFeed>()
            .AddSingleton<ProposalRegistry>()
            .AddSingleton<ClusterClient>()
            .AddSingleton<Handover>()
            .AddSingleton<CoreService>()
            .AddHostedService(provider => provider.GetRequiredService<CoreService>());
    }
}
