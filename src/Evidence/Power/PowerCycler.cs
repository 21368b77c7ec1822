using System.Diagnostics;
using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using static ClusterRas.Evidence.Power.RecoveryRules;
using Outcome = (bool IsFinal, string Summary);

namespace ClusterRas.Evidence.Power;

/// <summary>The last checks and the power cycle of one node. Any doubt ends them without a cycle.</summary>
public sealed class PowerCycler(
    IEvidenceSink sink,
    BmcMonitor monitor,
    ConsolePorts ports,
    PowerAgent agent,
    RecoverySettings settings
)
{
    internal const string AlreadyCycled = "not started: the incident has had its one power cycle";

    private static readonly TimeSpan InspectionLifetime = TimeSpan.FromSeconds(10);

    private static long Now => ClusterTime.UnixMs;

    /// <exception cref="IOException">The BMC or the console failed, and nothing was done.</exception>
    internal async Task<Outcome> TryAsync(TopologyNode node, Incident incident, CancellationToken stop)
    {
        var bmc = await FindVerifiedAsync(node, stop);
        if (await FindRestartAsync(bmc, incident, stop) is { } early)
        {
            return (false, early);
        }

        if (await InspectAsync(node, bmc, stop) is { } finding)
        {
            return await SpareAsync(incident, finding, stop);
        }

        var (inspected, how) = (Stopwatch.StartNew(), $"the node through {agent.NameFor(bmc)} and {bmc}");
        if (await FindRestartAsync(bmc, incident, stop) is { } late)
        {
            return (false, late);
        }

        if (await CheckAsync(incident, null, stop) is { } objection)
        {
            return (false, $"not started: {objection}");
        }

        if (settings.IsDryRun)
        {
            return await EndAsync(incident, DryRun, $"dry run: would power cycle {how}", "", stop);
        }

        // It does not matter which node queues the incident.
        await sink.ClaimAsync(incident.Id, Step(Queued, "the node is due for a power cycle"), stop);
        if (await CheckAsync(incident, Queued, stop) is { } reason)
        {
            return (false, $"not started: {reason}");
        }

        return await sink.ClaimAsync(incident.Id, Step(Cycle, $"power cycling {how}"), stop)
            ? await CycleAsync(node, incident, bmc, inspected, stop)
            : (false, "not started: another node has started, or the incident takes no attachment");
    }

    /// <summary>Rules out a power cycle for the rest of the incident.</summary>
    internal async Task<Outcome> SpareAsync(Incident incident, string reason, CancellationToken stop)
    {
        var view = await sink.ViewAsync(stop);
        return HangRules.Step(view.State.Incidents.GetValueOrDefault(incident.Id, incident), Cycle) is null
            ? await EndAsync(incident, Spared, $"no power cycle: {reason}", "", stop)
            : (true, "not started: another node has started");
    }

    /// <summary>Ends a cycle once the power is on, and switches it on if it is not. Any server with the BMC can do so.</summary>
    /// <param name="failure">The result if the power is on already; null: the cycle has worked.</param>
    internal async Task<Outcome> EnsureOnAsync(
        TopologyNode node,
        Incident incident,
        string? failure,
        CancellationToken stop
    )
    {
        try
        {
            var bmc = await FindVerifiedAsync(node, stop);
            if (await agent.StatusAsync(bmc, stop))
            {
                if (failure is not null && OffMayFollow(incident, Now))
                {
                    return (false, $"{failure}; watching whether the power still goes off");
                }

                var state = failure is null ? AttachmentStates.Complete : AttachmentStates.Failed;
                return await EndAsync(incident, Cycled, failure ?? "power cycled the node", state, stop);
            }

            var view = await sink.ViewAsync(stop);
            var current = view.State.Incidents.GetValueOrDefault(incident.Id, incident);
            if (ObjectionToSwitchingOn(view, current, Now) is { } objection)
            {
                throw new IOException($"it is not switched on, because {objection}");
            }

            await agent.SwitchOnAsync(bmc, stop);
            const string summary = "power cycled the node; switching it on took another attempt";
            return await EndAsync(incident, Cycled, summary, AttachmentStates.Complete, stop);
        }
        catch (IOException error)
        {
            var summary = $"the node may be left off: {error.Message}";
            await sink.ClaimAsync(incident.Id, Step(LeftOff, summary), stop);
            return (false, summary);
        }
    }

    private Task<Outcome> FailAsync(Incident incident, string summary, CancellationToken stop) =>
        EndAsync(incident, Cycled, summary, AttachmentStates.Failed, stop);

    private static Attachment Step(string name, string summary) =>
        new(AttachmentTypes.Action, AttachmentSources.Policy, Now, $"Recovery: {summary}") { Name = name };

    private async Task<Outcome> CycleAsync(
        TopologyNode node,
        Incident incident,
        BmcTarget bmc,
        Stopwatch inspected,
        CancellationToken stop
    )
    {
        try
        {
            // A commit waits for as long as there is no master, which can outdate the inspection.
            var audit = new AuditDetails("power recovery", $"incident {incident.Id}", Now);
            var objection = await sink.AuditAsync("power", node.Id, "cycle", audit, stop)
                ?? await CheckAsync(incident, Cycle, stop);
            while (objection is null && inspected.Elapsed > InspectionLifetime)
            {
                objection = await monitor.ConfirmAsync(node.Id, bmc, stop) ?? await InspectAsync(node, bmc, stop);
                inspected.Restart();
                objection ??= await CheckAsync(incident, Cycle, stop);
            }

            if (objection is not null)
            {
                return await FailAsync(incident, $"no power cycle: {objection}", stop);
            }
        }
        catch (IOException error)
        {
            return await FailAsync(incident, $"the power cycle failed: {error.Message}", stop);
        }

        string? failure = null;
        try
        {
            await agent.CycleAsync(bmc, stop);
        }
        catch (IOException error)
        {
            failure = $"the power cycle failed: {error.Message}";
            await sink.ClaimAsync(incident.Id, Step(Unconfirmed, failure), stop);
        }

        return await EnsureOnAsync(node, incident, failure, stop);
    }

    private async Task<BmcTarget> FindVerifiedAsync(TopologyNode node, CancellationToken stop)
    {
        var (bmc, _) = await monitor.FindAsync(node, stop);
        return await monitor.ConfirmAsync(node.Id, bmc, stop) is { } doubt ? throw new IOException(doubt) : bmc;
    }

    /// <summary>Records a restart that the incident does not have yet, which starts the delay again on every server.</summary>
    /// <returns>The decision; null: there is no such restart.</returns>
    private async Task<string?> FindRestartAsync(BmcTarget bmc, Incident incident, CancellationToken stop)
    {
        if (!monitor.ReadsLogs)
        {
            return null;
        }

        var before = monitor.Before(incident, bmc)?.Position;
        var (logs, gap) = await agent.ReadRestartLogsAsync(bmc, before, settings.Delay, stop);
        if (RestartWatch.Find(logs, settings.Delay) is not { } restart)
        {
            return gap == ""
                ? null
                : throw new IOException(
                    $"the event log of {bmc} is incomplete ({gap}) and may hide a restart; clear it, or set bmc_evidence to power"
                );
        }

        var summary = $"the delay starts again, because the BMC has logged a restart: {restart.Line.Trim()}";
        var step = Store.AttachmentBounds.Fit(Step(Restarted, summary));
        if (HangRules.Step(incident, Restarted)?.Attachment.Summary == step.Summary)
        {
            return null;
        }

        await sink.AttachAsync(incident.Id, step, null, stop);
        return summary;
    }

    /// <summary>What the machine itself says against a cycle; null: nothing.</summary>
    private async Task<string?> InspectAsync(TopologyNode node, BmcTarget bmc, CancellationToken stop)
    {
        if (!await ports.ReserveAsync(node.Id, stop))
        {
            throw new IOException("somebody is sending SysRq to the node");
        }

        try
        {
            var port = await ports.FindAsync(node, "", stop) ?? throw new IOException("the node has no console");
            if (ProofRules.Doubt(await sink.ViewAsync(stop), node.Id, port) is { } doubt)
            {
                throw new IOException($"the console is not verified: {doubt}");
            }

            // The agent would switch on a node that is off, so the power is read last too.
            return await CheckPowerAsync()
                ?? await HangProbe.FindSignOfLifeAsync(port, stop)
                ?? await CheckPowerAsync();
        }
        finally
        {
            ports.Release(node.Id);
        }

        async Task<string?> CheckPowerAsync() => await agent.StatusAsync(bmc, stop) ? null : "the node is powered off";
    }

    /// <summary>Waits for a master and for the step to reach this node's log, then applies all rules again.</summary>
    private async Task<string?> CheckAsync(Incident incident, string? step, CancellationToken stop)
    {
        await foreach (var view in sink.WatchViewAsync(stop))
        {
            if (view.State.Incidents.GetValueOrDefault(incident.Id) is not { IsOpen: true } current)
            {
                break;
            }

            if (current.Attachments.Count >= AttachmentRules.MaxPerIncident)
            {
                return "the incident takes no more attachments";
            }

            if (view.Master is not null && (step is null || HangRules.Step(current, step) is not null))
            {
                return ObjectionToCycle(view, current, Now)
                    ?? (LastProgress(current) == LastProgress(incident) ? null : "new evidence has arrived")
                    ?? BudgetObjection(QueuedIn(view.State), current, settings.CyclesPerHour, Now);
            }
        }

        return "the incident is closed";
    }

    private async Task<Outcome> EndAsync(
        Incident incident,
        string step,
        string summary,
        string state,
        CancellationToken stop
    )
    {
        await sink.ClaimAsync(incident.Id, Step(step, summary) with { State = state }, stop);
        return (true, summary);
    }
}
