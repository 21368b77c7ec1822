using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Node.Collectors.Boots;
using ClusterRas.Node.Collectors.KernelLogs;
using ClusterRas.Node.Collectors.Machines;
using ClusterRas.Node.Conditions;
using ClusterRas.Node.Sources;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Node.Sources.Kmsg;
using ClusterRas.Node.Sources.Logind;
using ClusterRas.Options;

namespace ClusterRas.Node.AgentMode;

/// <summary>Builds and runs the host of <c>rasd agent</c>.</summary>
internal static class AgentDaemon
{
    /// <summary>Runs until a signal arrives, and returns the exit code.</summary>
    public static async Task<int> RunAsync(AgentOptions options)
    {
        ProcessLimits.StartWorkers();
        using var logs = LineLog.NewFactory(options.IsVerbose, new LogNodeNames());
        var log = logs.CreateLogger("agent");
        using var signal = new StopSignal(log);
        log.AgentStarted(Daemon.Version, options.Name);
        CreateDataDirectory(options.DataFolder, log);

        var (session, names, contact) = (new CurrentSession(options), new ServerNames(), new ServerContact());
        AgentStatus? status = null;
        var listener = new MetricsListener(() => status!.Metrics());
        using var rails = new AgentRails(
            options,
            names,
            new HostNetwork(),
            rail => _ = listener.RunAsync(rail.Listener)
        );
        using var connections = new ServerConnections(options, session);
        using var heartbeats = new HeartbeatSender(contact);
        var servers = new ServerClient(options, session, names, rails, contact, connections);
        var joiner = new AgentJoiner(options, session, names, rails, contact, servers, heartbeats, log);
        var spool = new ReportSpool(options.DataFolder, log);
        var reporter = new AgentReporter(options, session, servers, spool, log);
        status = new AgentStatus(options, session, joiner, contact, heartbeats, spool, log);
        bool hasJoinedBefore;
        try
        {
            hasJoinedBefore = joiner.Resume();
        }
        catch (IOException error)
        {
            log.Failed(error.Message);
            return 1;
        }

        // Workers stop in reverse order, so the sources can still report and the heartbeats end last.
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder
            .Services.AddProcessLifetime(signal, logs)
            .AddSingleton<IHostReporter>(reporter)
            .AddSingleton<ILocalNode>(new AgentNode(session, names, rails, contact, servers, heartbeats))
            .AddSingleton<IEvidenceSink>(
                new AgentEvidenceSink(options, session, servers, logs.CreateLogger("evidence"))
            )
            .AddSingleton<IConditionSink>(new AgentConditionSink(session, servers))
            .AddSingleton(new ShutdownWait())
            .AddWorker(
                (_, stop) =>
                    Task.Factory.StartNew(
                        () => heartbeats.Run(stop),
                        stop,
                        TaskCreationOptions.LongRunning,
                        TaskScheduler.Default
                    )
            )
            .AddWorker((_, stop) => joiner.RunAsync(SaveState, stop))
            .AddWorker((_, stop) => reporter.RunAsync(stop))
            .AddWorker((_, stop) => new AgentDoctor(options, session, contact, servers, heartbeats).RunAsync(stop))
            .AddSystemdWatchdog(_ => WhenRunningAsync(heartbeats))
            .AddUncleanBoots(
                options,
                async stop => (await session.WaitAsync(stop).ConfigureAwait(false)).Life,
                !hasJoinedBefore
            )
            .AddLocalSources(options);
        using var host = builder.Build();
        await RunAsync(host, signal).ConfigureAwait(false);
        return 0;

        void SaveState()
        {
            status.Save();
            spool.File.Retry();
        }
    }

    private static void AddLocalSources(this IServiceCollection services, AgentOptions options)
    {
        if (!options.Sources.IsEmpty)
        {
            services.AddSingleton(_ => new KernelLogClassifier(options.KernelLogs.Rules)).AddPreviousBoot(options);
        }

        services
            .AddWatchdogBootStatus(options.WatchdogSysfs)
            .AddBootDetails()
            .AddKernelArming(options)
            .AddLogind(options)
            .AddFaultSources(options)
            .AddKmsg(options);
    }

    /// <summary>systemd is told that the agent is ready before it has reached any server.</summary>
    private static async Task RunAsync(IHost host, StopSignal signal)
    {
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        try
        {
            await host.StartAsync().ConfigureAwait(false);
        }
        catch (Exception) when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // SIGTERM interrupted the start.
        }

        await signal.Received.ConfigureAwait(false);
        lifetime.StopApplication();
        await host.StopAsync().ConfigureAwait(false);
    }

    private static async Task WhenRunningAsync(HeartbeatSender heartbeats)
    {
        while (!heartbeats.IsRunning)
        {
            await Task.Delay(Protocol.AgentTiming.HeartbeatEvery).ConfigureAwait(false);
        }
    }

    private static void CreateDataDirectory(string path, ILogger log)
    {
        try
        {
            Directory.CreateDirectory(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.AgentFileNotKept(path, error.Message.TrimEnd('.'));
        }
    }
}
