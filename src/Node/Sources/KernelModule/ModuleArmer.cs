using System.Collections.Immutable;
using System.Text.Json;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Keeps the kernel module armed as the topology, routes and neighbours change. Stopping leaves it armed.</summary>
internal sealed partial class ModuleArmer(
    ImmutableArray<byte> clusterKey,
    IReadOnlySet<EventKind> kinds,
    ImmutableArray<HostPort> listening,
    PanicReportingTracker tracker,
    Func<Task<NodeStatus>> readStatus,
    ILogger log
)
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(1);

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(CheckEvery);
        TargetPlanner? planner = null;
        try
        {
            do
            {
                var status = await readStatus().WaitAsync(stop).ConfigureAwait(false);
                try
                {
                    Publish(Arm(status, planner ??= new TargetPlanner(listening, tracker)));
                }
                catch (Exception error) when (error is not OutOfMemoryException)
                {
                    // Whatever went wrong, the last state must not stay on display.
                    Publish(new ArmingResult(PanicReportingState.Failed, error.Message));
                }
            } while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false));
        }
        finally
        {
            planner?.Dispose();
        }
    }

    private ArmingResult Arm(NodeStatus status, TargetPlanner planner)
    {
        if (!ModuleDevice.IsLoaded)
        {
            return new(PanicReportingState.ModuleMissing, "");
        }

        var topology = status.Map.Topology;
        var key = BootKey.Derive(clusterKey, topology.Cluster, status.Node, status.Life);
        var config = new ModuleConfig(status.Node, status.Life, key, default, kinds, []);
        if (topology.FindNode(status.Node) is not { } self || topology.Nodes.Length == 1)
        {
            ModuleDevice.Apply(config);
            return new(PanicReportingState.NoPeers, "the topology gives this node no peer");
        }

        var (targets, results) = planner.Plan(status);

        // With no path at the moment, the targets that the module already has are better than none.
        if (targets.Count > 0)
        {
            var (links, isNew) = ModuleDevice.Apply(
                config with
                {
                    Windows = topology.TimeoutsOf(self),
                    Targets = targets,
                }
            );
            if (isNew)
            {
                LogArmed(
                    log,
                    targets.Count,
                    string.Join(", ", targets.Select(target => target.InterfaceName).Distinct())
                );
            }

            results.InsertRange(
                0,
                targets.Zip(
                    links,
                    (target, link) =>
                        RailResult.Of(
                            target.Rail,
                            target.InterfaceName,
                            link,
                            planner.WhyNoWitness(status, target.Peer, target.Rail)
                        )
                )
            );
        }

        return !kinds.Contains(EventKind.Panic) ? new(PanicReportingState.Disabled, "the events option omits panic")
            : ModuleDevice.CrashKernelRunsFirst ? new(PanicReportingState.CrashKernelFirst, "")
            : ArmingResult.Of(results);
    }

    private void Publish(ArmingResult result)
    {
        if (result == tracker.Local)
        {
            return;
        }

        tracker.Local = result;
        var state = JsonNamingPolicy.SnakeCaseLower.ConvertName(result.State.ToString());
        LogState(
            log,
            result.State == PanicReportingState.Armed ? LogLevel.Information : LogLevel.Warning,
            result.Detail.Length > 0 ? $"{state} ({result.Detail})" : state
        );
    }

    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "module.armed",
        Message = "Configured the kernel module with {Targets} targets on {Interfaces}"
    )]
    private static partial void LogArmed(ILogger log, int targets, string interfaces);

    [LoggerMessage(EventName = "module.state", Message = "Panic reporting: {State}")]
    private static partial void LogState(ILogger log, LogLevel level, string state);
}
