using System.Text.Json;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>Keeps the kernel module armed as the topology, routes and neighbours change. Stopping leaves it armed.</summary>
internal sealed partial class ModuleArmer(LocalOptions options, ILocalNode node, ShutdownWait shutdown, ILogger log)
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckTestEvery = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SafeguardsEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AbsenceEvery = TimeSpan.FromSeconds(15);

    private readonly SelfTestSchedule schedule = SelfTestSchedule.WithRandomInterval();
    private readonly string hostRoot = Path.GetFullPath(options.DoctorRoot);
    private bool isTesting;
    private (ModuleAbsence? Why, Instant At)? absence;
    private (PanicSafeguards Found, Instant At)? safeguards;
    private (IArmingView View, List<ModuleTarget> Targets)? last;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(CheckEvery);
        TargetPlanner? planner = null;
        try
        {
            do
            {
                var view = await node.ReadArmingAsync(stop);
                try
                {
                    isTesting = false;
                    Publish(Arm(view, planner ??= new TargetPlanner()));
                }
                catch (Exception error) when (error is not OutOfMemoryException)
                {
                    // Whatever went wrong, the last state must not stay on display.
                    Publish(new ArmingResult(PanicReportingState.Failed, error.Message));
                }

                timer.Period = isTesting ? CheckTestEvery : CheckEvery;
            } while (await timer.WaitForNextTickAsync(stop));
        }
        finally
        {
            planner?.Dispose();
            ArmForShutdown();
        }
    }

    /// <summary>The kernel reboots after rasd has ended, so it must learn now whether to wait then.</summary>
    private void ArmForShutdown()
    {
        try
        {
            if (last is var (view, targets) && ModuleDevice.IsLoaded)
            {
                ModuleDevice.Apply(Configure(view, targets, isStopping: true));
            }
        }
        catch (IOException error)
        {
            Publish(new ArmingResult(PanicReportingState.Failed, error.Message));
        }
    }

    private ModuleConfig Configure(IArmingView view, List<ModuleTarget> targets, bool isStopping = false)
    {
        if (safeguards is not { } known || view.At - known.At >= SafeguardsEvery)
        {
            safeguards = known = (ReadSafeguards(), view.At);
        }

        var wait = WaitPolicy.Of(
            view.Windows,
            options.PanicWait,
            known.Found,
            shutdown.Delay,
            view.CanAckReboot(isStopping)
        );
        return new(view.Node, view.Boot, view.Key, wait, options.HostEvents, targets) { LogKib = options.PanicLogKib };
    }

    // A container has the host's sysfs, but the notifier's hook is in the host's own files.
    private PanicSafeguards ReadSafeguards()
    {
        var found = PanicSafeguards.Read();
        return hostRoot != "/" && found.HasCrashKernel
            ? found with
            {
                HasCrashNotifier = PanicSafeguards.ReadNotifier(hostRoot).HasFlag(CapturePaths.NotifierReady),
            }
            : found;
    }

    private ArmingResult Arm(IArmingView view, TargetPlanner planner)
    {
        if (!ModuleDevice.IsLoaded)
        {
            if (absence is not { } known || view.At - known.At >= AbsenceEvery)
            {
                absence = known = (ModuleAbsence.Explain(hostRoot), view.At);
            }

            return new(PanicReportingState.ModuleMissing, known.Why is { } why ? $"{why.Cause}; {why.Fix}" : "");
        }

        if (!view.Peers.Any())
        {
            last = null;
            ModuleDevice.Apply(Configure(view, []));
            return new(PanicReportingState.NoPeers, "the topology gives this node no peer");
        }

        var (targets, results) = planner.Plan(view);
        var (note, waits, selfTestUnixMs) = ("", true, 0L);

        // With no path at the moment, the targets that the module already has are better than none.
        if ((targets.Count > 0 ? targets : last?.Targets) is { } kept)
        {
            last = (view, kept);
            var config = Configure(view, kept);
            var (status, isNew) = ModuleDevice.Apply(config);
            selfTestUnixMs = status.SelfTestUnixMs;
            waits = config.Wait.Panic is not { Ms: 0, Reason: NoWaitReason.Watchdog };
            note = config.Wait.Summary;
            if (isNew)
            {
                LogArmed(log, kept.Count, string.Join(", ", kept.Select(target => target.InterfaceName).Distinct()));
            }

            results.InsertRange(0, targets.Select((target, index) => Judge(view, target, index, status, planner)));
            TestIfDue(view, targets, status);
        }

        return !options.HostEvents.Contains(EventKind.Panic)
                ? new(PanicReportingState.Disabled, "the events option omits panic")
            : ModuleDevice.CrashKernelRunsFirst ? new(PanicReportingState.CrashKernelFirst, "")
            : ArmingResult.Of(results).With(note, waits) with { SelfTestUnixMs = selfTestUnixMs };
    }

    private RailResult Judge(
        IArmingView view,
        ModuleTarget target,
        int index,
        ModuleStatus status,
        TargetPlanner planner
    ) =>
        RailResult.Of(
            target.Rail,
            target.InterfaceName,
            status.Links[index],
            view.WhyNoWitness(target.Peer, target.Rail),
            SelfTestVerdict.Of(status.Tests[index], target.Peer.Name, planner.NameOf, options.SchedulesSelfTests)
        );

    private void TestIfDue(IArmingView view, List<ModuleTarget> targets, ModuleStatus status)
    {
        isTesting = status.IsTesting;
        if (isTesting || !options.SchedulesSelfTests)
        {
            return;
        }

        var testable =
            from target in targets.Index()
            where status.Links[target.Index] == ModuleLinkState.Ready
            where view.WhyNoWitness(target.Item.Peer, target.Item.Rail) is null
            select (target.Index, status.Tests[target.Index]);
        if (schedule.Next([.. testable], view.At) is var due and not 0)
        {
            ModuleDevice.StartSelfTest(due);
            isTesting = true;
        }
    }

    private void Publish(ArmingResult result)
    {
        var before = node.PanicReporting;
        if (result == before)
        {
            return;
        }

        node.PanicReporting = result;
        if ((result.State, result.Detail) == (before.State, before.Detail))
        {
            return;
        }

        var isExpected =
            result.State == PanicReportingState.Armed || (result.State == PanicReportingState.Unverified && isTesting);
        var state = JsonNamingPolicy.SnakeCaseLower.ConvertName(result.State.ToString());
        LogState(
            log,
            isExpected ? LogLevel.Information : LogLevel.Warning,
            result.Detail.Length > 0 ? $"{state} ({result.Detail})" : state
        );
    }

    /// <summary group="Kernel module">rasd gave the kernel module a new configuration: peers, next hops or windows have
    /// changed.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "module.armed",
        Message = "Configured the kernel module with {Targets} targets on {Interfaces}"
    )]
    private static partial void LogArmed(ILogger log, int targets, string interfaces);

    /// <summary group="Kernel module">This node's panic reporting state has changed. The line names each rail that
    /// cannot be used, and why.</summary>
    /// <remarks>Unless the state is armed: rasctl status gives the fix.</remarks>
    [LoggerMessage(EventName = "module.state", Message = "Panic reporting: {State}")]
    private static partial void LogState(ILogger log, LogLevel level, string state);
}
