using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Agents;
using ClusterRas.Node.Archive;
using ClusterRas.Node.Attachments;
using ClusterRas.Node.Backups;
using ClusterRas.Node.Collectors.DumpAnalysis;
using ClusterRas.Node.Collectors.Dumps;
using ClusterRas.Node.Collectors.KernelLogs;
using ClusterRas.Node.Collectors.Machines;
using ClusterRas.Node.Collectors.Power;
using ClusterRas.Node.Collectors.Serial;
using ClusterRas.Node.Conditions;
using ClusterRas.Node.HttpApi;
using ClusterRas.Node.Inventory;
using ClusterRas.Node.Reloading;
using ClusterRas.Node.Schedulers;
using ClusterRas.Node.Security;
using ClusterRas.Node.Services;
using ClusterRas.Node.Sources;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Node.Stats;
using ClusterRas.Node.Telemetry;
using ClusterRas.Storage;
using Microsoft.AspNetCore.Builder;

namespace ClusterRas.Node;

/// <summary>Builds and runs the host of <c>rasd</c>.</summary>
internal static class Daemon
{
    /// <summary>Runs until a signal arrives, and returns the exit code.</summary>
    public static async Task<int> RunAsync(NodeOptions options) =>
        await RunOnceAsync(options) ?? ProcessImage.Restart();

    /// <returns>Null: a restore has asked for a restart.</returns>
    private static async Task<int?> RunOnceAsync(NodeOptions options)
    {
        ProcessLimits.StartWorkers();

        // Compacting a large site's heap stops all threads for long enough to look dead. Now only a lack of memory causes it.
        System.Runtime.GCSettings.LatencyMode = System.Runtime.GCLatencyMode.SustainedLowLatency;
        var names = new LogNodeNames();
        using var logs = LineLog.NewFactory(options.IsVerbose, names);
        var log = logs.CreateLogger("rasd");
        foreach (var warning in options.TopologyWarnings)
        {
            log.TopologyWarning(warning.ToString());
        }

        using var signal = new StopSignal(log);
        using var reload = new ReloadSignal();
        try
        {
            if (new LedgerReplacement(options.DataFolder).Finish(ClusterTime.Now) is { } setAside)
            {
                log.LedgerRestored(setAside);
            }

            var app = Build(
                options,
                CoreState.Open(options, new ArchiveProgress(), log, signal.Received),
                signal,
                reload,
                logs
            );
            names.Resolve = app.Services.GetRequiredService<CurrentTopology>().Name;
            int exitCode;
            await using (app)
            {
                exitCode = await RasdHost.RunAsync(app, signal, log);
            }

            return signal.Restarts ? null : exitCode;
        }
        catch (Exception error) when (error is LedgerException or IOException or UnauthorizedAccessException)
        {
            log.Failed(error.Message);
            return 1;
        }
    }

    private static WebApplication Build(
        NodeOptions options,
        CoreState state,
        StopSignal signal,
        ReloadSignal reload,
        ILoggerFactory logs
    )
    {
        // Empty: any other builder reads and watches the current directory, which for a service is often the whole machine.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseNodeListeners(state.Listening, logs);

        // One registration per feature, in any order.
        builder
            .Services.AddProcessLifetime(signal, logs)
            .AddCore(options, state)
            .AddReloading(options, reload)
            .AddSecurity(options)
            .AddLinks(options)
            .AddGrpcApi()
            .AddAttachments()
            .AddWebConsole()
            .AddHttpApi()
            .AddHealth(options)
            .AddProbes(options)
            .AddClusterConditions()
            .AddDoctor()
            .AddFleet(options)
            .AddArchive(options)
            .AddDailyBackup(options)
            .AddStats()
            .AddSerialConsoles(options.Serial)
            .AddPower(options)
            .AddScheduler(options)
            .AddHandlers()
            .AddNotifications(options)
            .AddSystemdWatchdog(provider => provider.GetRequiredService<CoreGateway>().AskAsync((_, _) => true))
            .AddOtlpExport(options)
            .AddSysSentry(options)
            .AddMachineCollectors(options)
            .AddShutdownWait(signal)
            .AddKernelModule(options, state.Listening)
            .AddAgentMonitor(options, state.Listening)
            .AddInventory(options)
            .AddDumpStores(options)
            .AddDumpAnalysis(options.DumpAnalysis)
            .AddKernelLogs(options, state.Listening)
            .AddLocalSources(options, _ => Task.FromResult(state.Boot), state.IsLedgerNew);

        var app = builder.Build();
        app.UseSecurity(options);
        app.MapGrpcApi();

        // Now, so that a recording that cannot be created is not reported as a failure to listen.
        app.Services.GetRequiredService<CoreService>().Prepare(state);
        return app;
    }
}
