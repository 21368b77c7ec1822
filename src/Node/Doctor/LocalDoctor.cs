using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Microsoft.Extensions.Hosting;

namespace ClusterRas.Node;

/// <summary>Runs the read-only checks on this node, with the settings that rasd is running with.</summary>
internal sealed class LocalDoctor(
    NodeOptions options,
    StatusFeed feed,
    PanicReportingTracker tracker,
    IHostApplicationLifetime lifetime
)
{
    private readonly DoctorRunner _runner = new();
    private readonly SharedResult<IReadOnlyList<CheckResult>> _results = new(TimeSpan.FromSeconds(5));

    public Task<IReadOnlyList<CheckResult>> CheckAsync(CancellationToken stop) => _results.GetAsync(RunAsync, stop);

    private static bool HasNetAdmin()
    {
        const int capNetAdmin = 12;
        var mask = File.ReadLines("/proc/self/status")
            .FirstOrDefault(line => line.StartsWith("CapEff:", StringComparison.Ordinal));
        return mask is not null && ((Convert.ToUInt64(mask.Split(':')[1].Trim(), 16) >> capNetAdmin) & 1) != 0;
    }

    private async Task<IReadOnlyList<CheckResult>> RunAsync()
    {
        var status = await feed.ReadAsync();
        var topology = status.TopologyStatus.Topology;
        var node = topology.FindNode(status.Node) ?? options.Node;
        var arming = PanicReportingViewBuilder.OfModule(status, status.Node);
        bool Reports(HostSource source, EventKind kind) =>
            options.Sources.Contains(source) && options.HostEvents.Contains(kind);
        var agent = new AgentSettings(
            topology.Cluster,
            node.Name,
            topology.TimeoutsOf(node),
            Reports(HostSource.Module, EventKind.Panic),
            Reports(HostSource.Logind, EventKind.KernelReboot),
            options.Tls?.Directory
        )
        {
            HasMaster = status.Master is not null,

            // One node's bad disk does not make every server unready for a crash.
            Problems = HealthViewBuilder
                .Of(status)
                .FindAll(static one => one.Code is not ("condition_critical" or "condition_warning" or "quarantined")),
            KeyCount = options.ClusterKeys.Length,
            Skip = options.DoctorSkip,
            TakesAgents = topology.Tuning[ClusterOption.AgentPort] != 0,
            AgentAddresses = status.State.Agents.Active.Values.Sum(one => one.Addresses.Count),
            UsesIPv6 = options.Listen[0].Host.Contains(':', StringComparison.Ordinal),
            HasNetAdmin = HasNetAdmin(),
            Arming = DoctorInputs.ArmingOf(tracker.Shown, arming),
            SendsNetconsole = options.SendsNetconsole,
            IsNetconsoleReady = tracker.Capture.Paths.HasFlag(CapturePaths.NetconsoleReady),
            NetconsoleProblem = tracker.Capture.NetconsoleProblem,
            UsesSentryDrivers = options.Sentry.ManagesDrivers,
        };
        return await _runner.RunAsync(DoctorInputs.OptionsOf(options, agent), lifetime.ApplicationStopping);
    }
}
