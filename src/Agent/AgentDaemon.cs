using ClusterRas.Evidence;
using ClusterRas.Files;
using ClusterRas.Local;
using ClusterRas.Local.Collectors.KernelLogs;
using ClusterRas.Local.Conditions;
using ClusterRas.Local.Probes;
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
        using var reload = new ReloadSignal();
        log.AgentStarted(RasdHost.Version, options.Name);
        CreateDataDirectory(options.DataFolder, log);
        if (!options.AwaitsName)
        {
            InheritedFiles.Sort(options.DataFolder, options.Name, log);
        }

        var (session, names, contact) = (new CurrentSession(options), new ServerNames(), new ServerContact());
        AgentStatus? status = null;
        var probes = new ProbeAnswers(() => status!.WhyNotReadyAsync(), TimeProvider.System, log);
        var listener = new TextListener(path => status!.AnswerAsync(path, probes));
        using var rails = new AgentRails(options, names, new HostNetwork(), rail =>
            _ = listener.RunAsync(rail.Listener)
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
            .AddSingleton(probes)
            .AddProbeListener(options)
            .AddReload(options, reload, ReadAgain)
            .AddSingleton(provider => new ConfigurationSender(
                provider.GetRequiredService<OwnConfiguration>(),
                session,
                contact,
                servers
            ))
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
            .AddWorker("doctor", (_, stop) =>
                new AgentDoctor(options, session, contact, servers, heartbeats).RunAsync(stop)
            )
            .AddWorker("host name", (_, stop) => FollowHostNameAsync(stop))
            .AddWorker("self-check", (_, stop) => check.RunAsync(stop))
            .AddSingleton(provider => new AgentControl(
                options,
                session,
                joiner,
                contact,
                servers,
                heartbeats,
                check,
                reporter,
                spool,
                supervisor,
                provider.GetRequiredService<LiveOptions>()
            ))
            .AddWorker(AgentControl.Feature, (provider, stop) =>
                provider.GetRequiredService<AgentControl>().RunAsync(stop)
            )
            .AddWorker("configuration report", (provider, stop) =>
                provider.GetRequiredService<ConfigurationSender>().RunAsync(stop)
            )
            .AddWorker("console marker", (_, stop) => PrintMarkersAsync(new(options), contact, stop))
            .AddNetconsoleSender(options, _ => AgentNetconsole.Targets(session.Last, rails.All, names))
            .AddSystemdWatchdog(_ => heartbeats.WhenRunningAsync())
            .AddLocalSources(options, async stop => (await session.WaitAsync(stop)).Boot, !hasJoinedBefore);
        using var host = builder.Build();
        heartbeats.HasNewConfigurationFor = host.Services.GetRequiredService<ConfigurationSender>().HasNewsFor;
        var code = await RasdHost.RunAsync(host, signal, log);
        return isRenamed ? HostNameWatch.ExitCode : code;

        async Task FollowHostNameAsync(CancellationToken stop)
        {
            if (options.IsNamedByHost && await HostNameWatch.WaitForOtherAsync(options.Name, session, stop) is { } name)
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

    private static (LocalOptions?, IReadOnlyList<string>) ReadAgain(OptionInput input)
    {
        List<string> problems = [];
        return (AgentOptions.Read(input, problems), problems);
    }

    private static async Task PrintMarkersAsync(MarkerPrinter printer, ServerContact contact, CancellationToken stop)
    {
        await foreach (var _ in contact.MarkerRequests.ReadAllAsync(stop))
        {
            await printer.PrintAsync(stop);
        }
    }

    private static void CreateDataDirectory(string path, ILogger log)
    {
        try
        {
            PrivateFiles.CreateDirectory(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.AgentFileNotKept(path, error.Message.TrimEnd('.'));
        }
    }
}
