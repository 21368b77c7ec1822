using ClusterRas.Evidence;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Serial;

internal static class SerialRegistration
{
    /// <summary>The serial console API on every node; followers and the hang policy where configured.</summary>
    public static IServiceCollection AddSerialConsoles(this IServiceCollection services, SerialConsoleOptions options)
    {
        services
            .AddSingleton(_ => new ConsolePorts(options.Servers, options.SolFiles, options.PasswordFile))
            .AddSingleton<LocalConsoles>()
            .AddSingleton<SysRqAttacher>()
            .AddSingleton<ConsoleLocator>()
            .AddSingleton<SerialConsolesService>();
        if (options.Servers.Length + options.Logs.Length > 0)
        {
            services
                .AddSingleton<ConsoleOutput>()
                .AddWorker("console collector", (provider, stop) =>
                    provider.GetRequiredService<ConsoleOutput>().RunAsync(stop)
                );
        }

        foreach (var pattern in options.Logs)
        {
            services.AddWorker("console log reader", (provider, stop) => FollowLogsAsync(provider, pattern, stop));
        }

        foreach (var server in options.Logs.IsEmpty ? options.Servers : [])
        {
            services.AddWorker("conman client", (provider, stop) => FollowServerAsync(provider, server, stop));
        }

        return options.HangPolicy == "off"
            ? services
            : services.AddWorker("hang policy", (provider, stop) => RunPolicyAsync(provider, options, stop));
    }

    private static Task FollowLogsAsync(IServiceProvider provider, string pattern, CancellationToken stop)
    {
        var (currentTopology, log) = (provider.GetRequiredService<CurrentTopology>(), provider.Logger("serial"));
        (SiteDirectory? Of, IReadOnlyList<TopologyNode> List) nodes = (null, []);
        return new ConsoleLogPoller(
            pattern,
            () => (nodes = currentTopology.Nodes is var now && now == nodes.Of ? nodes : (now, [.. now.Nodes])).List,
            provider.GetRequiredService<ConsoleOutput>(),
            provider.GetRequiredService<EvidenceCounters>(),
            count => SerialLog.Following(log, pattern, count),
            problem => SerialLog.Unavailable(log, problem)
        ).RunAsync(stop);
    }

    private static Task FollowServerAsync(IServiceProvider provider, HostPort server, CancellationToken stop)
    {
        var (currentTopology, log, location) = (
            provider.GetRequiredService<CurrentTopology>(),
            provider.Logger("serial"),
            server.ToString()
        );
        return new ConmanFollower(
            server,
            () => currentTopology.Topology,
            provider.GetRequiredService<ConsoleOutput>(),
            count => SerialLog.Following(log, location, count),
            problem => SerialLog.Unavailable(log, problem)
        )
        {
            Nodes = () => currentTopology.Nodes,
        }.RunAsync(stop);
    }

    private static Task RunPolicyAsync(IServiceProvider provider, SerialConsoleOptions options, CancellationToken stop)
    {
        var (currentTopology, log) = (provider.GetRequiredService<CurrentTopology>(), provider.Logger("serial"));
        return new HangPolicy(
            provider.GetRequiredService<IEvidenceSink>(),
            provider.GetRequiredService<ConsolePorts>(),
            provider.GetRequiredService<KernelLogClassifier>(),
            options.HangDelay,
            crashes: options.HangPolicy == "crash",
            (incident, decision) => SerialLog.Policy(log, currentTopology.Name(incident.Victim), incident.Id, decision)
        )
        {
            PreparesRecovery = options.Power.Recovery != "off",
        }.RunAsync(stop);
    }
}
