using ClusterRas.Fabric;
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
                .AddWorker(
                    (provider, stop) =>
                        OwnThread.RunAsync(() => provider.GetRequiredService<DriverArmer>().Run(stop), stop)
                );
        }
        else if (options.Devices.Contains(options.Sentry.DevicePath))
        {
            services.AddWorker((provider, stop) => host.WatchAsync(provider.Logger("source"), stop));
        }

        return services.AddSingleton(provider => new SentryDriversService(
            provider.GetService<DriverArmer>(),
            provider.GetRequiredService<MonitorStatus>()
        ));
    }

    private static DriverArmer NewArmer(IServiceProvider provider, NodeOptions options, DriverHost host)
    {
        var map = provider.GetRequiredService<CurrentMap>();
        var tracker = provider.GetRequiredService<PanicReportingTracker>();
        var plan = new DriverPlan(
            map.Topology,
            options.Node.Id,
            provider.GetRequiredService<Witness>().Life.Tag,
            options.EventsOn
        )
        {
            OwnJetty = options.Wires.Contains(TransportKind.Urma) ? SentryOptions.JettyOf(options, map.Topology) : null,
            SharesSwitches = options.Sentry.IsXalarmClient,
        };
        return new DriverArmer(
            host,
            new SavedSettings(Path.Combine(options.DataFolder, "sentry-settings")),
            () => plan with { Topology = map.Topology },
            result =>
            {
                // The status has one state per node, and our own module takes precedence.
                if (!options.Sources.Contains(HostSource.Module) && result != tracker.Local)
                {
                    tracker.Local = result;
                }
            },
            TimeProvider.System,
            provider.Logger("source")
        );
    }
}
