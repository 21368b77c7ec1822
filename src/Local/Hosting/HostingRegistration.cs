using Microsoft.Extensions.Hosting.Systemd;

namespace ClusterRas.Local;

public static class HostingRegistration
{
    /// <summary>Logging, signals, and READY and STOPPING for systemd when NOTIFY_SOCKET is set.</summary>
    public static IServiceCollection AddProcessLifetime(
        this IServiceCollection services,
        StopSignal signal,
        ILoggerFactory logs
    ) =>
        services
            .AddSingleton(logs)
            .AddSingleton(signal)
            .AddSingleton(TimeProvider.System)
            .AddSingleton<ProcessExit>()
            .AddSingleton<FeatureSupervisor>()
            .AddProblemSource(provider => provider.GetRequiredService<FeatureSupervisor>().Problems)
            // Not AddSystemd(), which does nothing unless it recognises systemd as the parent process.
            .AddSingleton<ISystemdNotifier>(_ => new RestartAwareNotifier(new SystemdNotifier(), signal))
            .AddSingleton<IHostLifetime, SystemdLifetime>()
            // Kestrel must not wait for streams, which never end. Our services keep their own time limits.
            .Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.Zero);

    /// <summary>Runs a task until the daemon stops, across restarts of the core. If it throws, it is started again.</summary>
    /// <param name="feature">Completes "the ... has failed" in health.</param>
    public static IServiceCollection AddWorker(
        this IServiceCollection services,
        string feature,
        Func<IServiceProvider, CancellationToken, Task> run,
        bool startsBeforeReady = false
    ) =>
        services.AddEssentialWorker(
            (provider, stop) =>
                provider.GetRequiredService<FeatureSupervisor>().RunAsync(feature, limit => run(provider, limit), stop),
            startsBeforeReady
        );

    /// <summary>The same for a task without which the process is useless. If it throws, the daemon exits with code 3.</summary>
    public static IServiceCollection AddEssentialWorker(
        this IServiceCollection services,
        Func<IServiceProvider, CancellationToken, Task> run,
        bool startsBeforeReady = false
    ) =>
        services.AddSingleton<IHostedService>(provider => new Worker(
            stop => run(provider, stop),
            provider.GetRequiredService<IHostApplicationLifetime>(),
            provider.GetRequiredService<ProcessExit>()
        )
        {
            StartsBeforeReady = startsBeforeReady,
        });

    public static ILogger Logger(this IServiceProvider provider, string category) =>
        provider.GetRequiredService<ILoggerFactory>().CreateLogger(category);
}
