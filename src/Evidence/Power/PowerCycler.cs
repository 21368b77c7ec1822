using System.Diagnostics;
using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.SysRq;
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

    private static readonly TimeSpan InspectionLife = TimeSpan.FromSeconds(10);

    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <exception cref="IOException">The BMC or the console failed, and nothing was done.</exception>
    internal async Task<Outcome> TryAsync(TopologyNode node, Incident incident, CancellationToken stop)
    {
        var bmc = await monitor.FindAsync(node, stop).ConfigureAwait(false);
        if (await InspectAsync(node, bmc, stop).ConfigureAwait(false) is { } finding)
        {
            return await SpareAsync(incident, finding, stop).ConfigureAwait(false);
        }

        var (inspected, how) = (Stopwatch.StartNew(), $"the node through {agent.Name} and {bmc}");
        if (await CheckAsync(incident, null, stop).ConfigureAwait(false) is { } objection)
        {
            return (false, $"not started: {objection}");
        }

        if (settings.IsDryRun)
        {
            return await EndAsync(incident, DryRun, $"dry run: would power cycle {how}", "", stop)
                .ConfigureAwait(false);
        }

        // It does not matter which node queues the incident.
        await sink.ClaimAsync(incident.Id, Step(Queued, "the node is due for a power cycle"), stop)
            .ConfigureAwait(false);
        if (await CheckAsync(incident, Queued, stop).ConfigureAwait(false) is { } reason)
        {
            return (false, $"not started: {reason}");
        }

        return await sink.ClaimAsync(incident.Id, Step(Cycle, $"power cycling {how}"), stop).ConfigureAwait(false)
            ? await CycleAsync(node, incident, bmc, inspected, stop).ConfigureAwait(false)
            : (false, "not started: another node has started, or the incident takes no attachment");
    }

    /// <summary>Rules out a power cycle for the rest of the incident.</summary>
    internal async Task<Outcome> SpareAsync(Incident incident, string reason, CancellationToken stop)
    {
        var view = await sink.ViewAsync(stop).ConfigureAwait(false);
        return HangRules.Step(view.Book.Incidents.GetValueOrDefault(incident.Id, incident), Cycle) is null
            ? await EndAsync(incident, Spared, $"no power cycle: {reason}", "", stop).ConfigureAwait(false)
            : (true, "not started: another node has started");
    }

    /// <summary>Ends a cycle of this node's previous process. Its result may be committed, and not yet applied here.</summary>
    internal async Task<Outcome> RecordInterruptionAsync(Incident incident, CancellationToken stop)
    {
        const string summary = "interrupted by a restart of rasd; the node may be left off";
        var result = Step(Cycled, summary) with { State = AttachmentStates.Failed };
        return (true, await sink.ClaimAsync(incident.Id, result, stop).ConfigureAwait(false) ? summary : AlreadyCycled);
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
            var warrant = new Warrant("power recovery", $"incident {incident.Id}", Now);
            var objection =
                await sink.AuditAsync("power", node.Id, "cycle", warrant, stop).ConfigureAwait(false)
                ?? await CheckAsync(incident, Cycle, stop).ConfigureAwait(false);
            while (objection is null && inspected.Elapsed > InspectionLife)
            {
                objection = await InspectAsync(node, bmc, stop).ConfigureAwait(false);
                inspected.Restart();
                objection ??= await CheckAsync(incident, Cycle, stop).ConfigureAwait(false);
            }

            if (objection is not null)
            {
                return await FailAsync(incident, $"no power cycle: {objection}", stop).ConfigureAwait(false);
            }

            await agent.CycleAsync(bmc, stop).ConfigureAwait(false);
            return await EndAsync(incident, Cycled, "power cycled the node", AttachmentStates.Complete, stop)
                .ConfigureAwait(false);
        }
        catch (IOException error)
        {
            return await FailAsync(incident, $"the power cycle failed: {error.Message}", stop).ConfigureAwait(false);
        }
    }

    /// <summary>What the machine itself says against a cycle; null: nothing.</summary>
    private async Task<string?> InspectAsync(TopologyNode node, BmcTarget bmc, CancellationToken stop)
    {
        if (!ports.TryReserve(node.Id))
        {
            throw new IOException("somebody is sending SysRq to the node");
        }

        try
        {
            var port =
                await ports.FindAsync(node, "", stop).ConfigureAwait(false)
                ?? throw new IOException("the node has no console");

            // The agent would switch on a node that is off, so the power is read last too.
            return await CheckPowerAsync().ConfigureAwait(false)
                ?? await HangProbe.FindLifeAsync(port, stop).ConfigureAwait(false)
                ?? await CheckPowerAsync().ConfigureAwait(false);
        }
        finally
        {
            ports.Release(node.Id);
        }

        async Task<string?> CheckPowerAsync() =>
            await agent.StatusAsync(bmc, stop).ConfigureAwait(false) ? null : "the node is powered off";
    }

    /// <summary>Waits for a master and for the step to reach this node's log, then applies all rules again.</summary>
    private async Task<string?> CheckAsync(Incident incident, string? step, CancellationToken stop)
    {
        await foreach (var view in sink.WatchViewAsync(stop).ConfigureAwait(false))
        {
            if (view.Book.Incidents.GetValueOrDefault(incident.Id) is not { IsOpen: true } current)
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
                    ?? BudgetObjection(QueuedIn(view.Book), current, settings.CyclesPerHour, Now);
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
        await sink.ClaimAsync(incident.Id, Step(step, summary) with { State = state }, stop).ConfigureAwait(false);
        return (true, summary);
    }
}
