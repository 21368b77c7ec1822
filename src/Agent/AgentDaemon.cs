using ClusterRas.Evidence;
using ClusterRas.Local;
using ClusterRas.Local.Conditions;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.Kmsg;
using ClusterRas.Options;

namespace ClusterRas.Agent;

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
        log.AgentStarted(RasdHost.Version, options.Name);
        CreateDataDirectory(options.DataFolder, log);
        if (!options.AwaitsName)
        {
            InheritedFiles.Sort(options.DataFolder, options.Name, log);
        }

        var (session, names, contact) = (new CurrentSession(options), new ServerNames(), new ServerContact());
        AgentStatus? status = null;
        var listener = new MetricsListener(() => status!.Metrics());
        using var rails = new AgentRails(
            options,
            names,
            new HostNetwork(),
            rail => _ = listener.RunAsync(rail.Listener)
        );
        var trust = new ServerTrust(options.DataFolder, options.Name, options.Boot.Value, contact, log);
        using var connections = new ServerConnections(options, session, trust);
        var supervisor = new FeatureSupervisor(TimeProvider.System, logs);
        using var heartbeats = new HeartbeatSender(contact, supervisor);
        var servers = new ServerClient(options, session, names, rails, contact, connections);
        var joiner = new AgentJoiner(options, session, names, rails, contact, servers, heartbeats, log);
        var spool = new ReportSpool(options.DataFolder, log);
        var reporter = new AgentReporter(options, session, servers, spool, log);
        status = new AgentStatus(options, session, joiner, contact, heartbeats, spool, log);
        var check = new AgentSelfCheck(options, session, names, contact, servers, trust, joiner, heartbeats);
        var control = new AgentControl(
            options,
            session,
            joiner,
            contact,
            servers,
            heartbeats,
            check,
            reporter,
            spool,
            supervisor
        );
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

        var isRenamed = false;

        // Workers stop in reverse order, so the sources can still report and the heartbeats end last.
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder
            .Services.AddProcessLifetime(signal, logs)
            .AddSingleton(supervisor)
            .AddSingleton<IHostReporter>(reporter)
            .AddSingleton<ILocalNode>(new AgentNode(session, names, rails, contact, servers, heartbeats))
            .AddSingleton<ILocalEvidenceSink>(
                new AgentEvidenceSink(options, session, servers, logs.CreateLogger("evidence"))
            )
            .AddSingleton<IConditionSink>(new AgentConditionSink(session, servers))
            .AddSingleton(new ShutdownWait())
            .AddEssentialWorker(
                (_, stop) =>
                    Task.Factory.StartNew(
                        () => heartbeats.Run(stop),
                        stop,
                        TaskCreationOptions.LongRunning,
                        TaskScheduler.Default
                    )
            )
            .AddEssentialWorker((_, stop) => joiner.RunAsync(SaveState, stop))
            .AddEssentialWorker((_, stop) => reporter.RunAsync(stop))
            .AddWorker(
                "doctor",
                (_, stop) => new AgentDoctor(options, session, contact, servers, heartbeats).RunAsync(stop)
            )
            .AddWorker("host name", (_, stop) => FollowHostNameAsync(stop))
            .AddWorker("self-check", (_, stop) => check.RunAsync(stop))
            .AddWorker(AgentControl.Feature, (_, stop) => control.RunAsync(stop))
            .AddWorker("console marker", (_, stop) => PrintMarkersAsync(new(options), contact, stop))
            .AddSystemdWatchdog(_ => WhenRunningAsync(heartbeats))
            .AddLocalSources(
                options,
                async stop => (await session.WaitAsync(stop).ConfigureAwait(false)).Life,
                !hasJoinedBefore
            );
        using var host = builder.Build();
        var code = await RasdHost.RunAsync(host, signal, log).ConfigureAwait(false);
        return isRenamed ? HostNameWatch.ExitCode : code;

        async Task FollowHostNameAsync(CancellationToken stop)
        {
            if (
                options.IsNamedByHost
                && await HostNameWatch.WaitForOtherAsync(options.Name, session, stop).ConfigureAwait(false) is { } name
            )
            {
                log.AgentRenamed(options.Name, name);
                isRenamed = signal.Raise();
            }
        }

        void SaveState()
        {
            status.Save();
            spool.File.Retry();
        }
    }

    private static async Task PrintMarkersAsync(MarkerPrinter printer, ServerContact contact, CancellationToken stop)
    {
        await foreach (var _ in contact.MarkerRequests.ReadAllAsync(stop).ConfigureAwait(false))
        {
            await printer.PrintAsync(stop).ConfigureAwait(false);
        }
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
