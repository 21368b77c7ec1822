using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Sources.KernelModule;

namespace ClusterRas.Node.Sources;

internal static class ArmingRegistration
{
    /// <summary>Arms the sysSentry drivers or, on a node that only reads their device, watches that they stay loaded.</summary>
    public static IServiceCollection AddDriverArming(this IServiceCollection services, NodeOptions options)
    {
        var host = new DriverHost(options.Sentry);
        if (options.Sentry.ManagesDrivers)
        {
            services
                .AddSingleton(provider => NewArmer(provider, options, host))
                .AddWorker("arming of sysSentry's drivers", (provider, stop) =>
                    provider.GetRequiredService<DriverArmer>().RunAsync(stop)
                );
        }
        else if (options.Devices.Contains(options.Sentry.DevicePath))
        {
            services.AddWorker("watch on sysSentry's drivers", (provider, stop) =>
                host.WatchAsync(provider.Logger("source"), stop)
            );
        }

        return services.AddSingleton(provider => new SentryDriversService(
            provider.GetService<DriverArmer>(),
            provider.GetRequiredService<MonitorStatus>()
        ));
    }

    private static DriverArmer NewArmer(IServiceProvider provider, NodeOptions options, DriverHost host)
    {
        var currentTopology = provider.GetRequiredService<CurrentTopology>();
        var tracker = provider.GetRequiredService<PanicReportingTracker>();
        var plan = new DriverPlan(
            currentTopology.Topology,
            options.Node.Id,
            provider.GetRequiredService<Witness>().BootIdentity.Counter,
            options.EventsOn
        )
        {
            OwnJetty = options.Transports.Contains(TransportKind.Urma)
                ? SentryOptions.JettyOf(options, currentTopology.Topology)
                : null,
            SharesSwitches = options.Sentry.IsXalarmClient,
        };
        var device = provider
            .GetServices<RegisteredSource>()
            .Select(one => one.Source)
            .OfType<SentryDevice>()
            .FirstOrDefault(one => one.Name == options.Sentry.DevicePath);
        return new DriverArmer(
            host,
            new SavedSettings(Path.Combine(options.DataFolder, "sentry-settings")),
            new LinkRecordFile(options.Sentry.Under("run/clusterras/sentry-links")),
            () => plan with { Topology = currentTopology.Topology, LacksDevice = device?.Refusal.Length > 0 },
            tracker.SetSentryDrivers,
            TimeProvider.System,
            provider.Logger("source")
        );
    }
}
