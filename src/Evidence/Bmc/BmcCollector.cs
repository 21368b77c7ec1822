using ClusterRas.Evidence.Power;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using static ClusterRas.Evidence.Bmc.BmcAttachments;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Attaches the power state and the new event log records to silent and panic incidents.</summary>
public sealed class BmcCollector(IEvidenceSink sink, BmcMonitor monitor, PowerAgent agent)
{
    private const int JobsMax = 16;
    private const int UndatedMax = 10;

    // A BMC may log late, or be without power itself. One more read follows the reboot, when firmware logs its findings.
    private static readonly TimeSpan[] Pauses =
    [
        TimeSpan.FromSeconds(15),
        TimeSpan.FromMinutes(2),
        TimeSpan.FromMinutes(15),
    ];

    // Later, it is as likely that somebody has switched a failed node off.
    private static readonly TimeSpan OffIsCauseWithin = TimeSpan.FromMinutes(10);

    private readonly Dictionary<IncidentId, (int Reads, Instant At)> pending = [];

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        var state = ClusterState.Empty;
        var jobs = new NodeJobs(JobsMax);
        pending.Clear();
        while (true)
        {
            var view = await sink.ViewAsync(stop);
            foreach (var incident in view.State.ChangedSince(state))
            {
                if (
                    incident is { Kind: EventKind.Silent or EventKind.Panic, IsDrill: false }
                    && state.Incidents.GetValueOrDefault(incident.Id) is null or { IsOpen: true }
                )
                {
                    pending.TryAdd(incident.Id, default);
                }
            }

            state = view.State;
            foreach (
                var id in pending.OrderBy(static pair => pair.Value.Reads).Select(static pair => pair.Key).ToList()
            )
            {
                Consider(jobs, view, id, stop);
            }

            await jobs.NextRoundAsync(stop);
        }
    }

    /// <param name="added">Null: new records cannot be distinguished from old ones.</param>
    internal static string SummaryOf(List<SelRecord>? added, SelPosition position)
    {
        var subject =
            position.Gap == ""
                ? "The BMC's event log"
                : $"The BMC's event log is incomplete ({position.Gap}); the part that was read";
        return added switch
        {
            null when position.Gap != "" => $"{subject} may be older than the failure",
            null => "The end of the BMC's event log; these records may be older than the failure",
            [] => $"{subject} has no new records{(position.IsFull ? ", but it is full" : "")}",
            _ => $"{subject} has {added.Count} new record{(added.Count == 1 ? "" : "s")}",
        };
    }

    private void Consider(NodeJobs jobs, ClusterView view, IncidentId id, CancellationToken stop)
    {
        if (
            !view.State.Incidents.TryGetValue(id, out var incident)
            || view.Nodes.FindNode(incident.Victim) is not { } node
            || !(incident.IsOpen || (incident.Closed == CloseReason.Rebooted && monitor.Before(incident) is not null))
        )
        {
            pending.Remove(id);
            return;
        }

        var (reads, at) = pending[id];
        var isDue = !incident.IsOpen || reads == 0 || (reads <= Pauses.Length && view.At - at >= Pauses[reads - 1]);
        if (isDue && monitor.Has(node.Id))
        {
            jobs.TryStart(node.Id, () =>
            {
                pending[id] = (reads + 1, view.At);
                if (!incident.IsOpen)
                {
                    pending.Remove(id);
                }

                return ReadAsync(view, node, incident, stop);
            });
        }
    }

    private async Task ReadAsync(ClusterView view, TopologyNode node, Incident incident, CancellationToken stop)
    {
        var needsPower = incident.IsOpen && !Has(incident, On) && !Has(incident, Off);
        var wasDark = Has(incident, Off) || Has(incident, Unknown);
        try
        {
            var (bmc, doubt) = await monitor.FindAsync(node, stop);
            var isVerified = doubt is null;
            if (needsPower)
            {
                wasDark |= !await ReadPowerAsync(bmc, isVerified, incident.Id, stop);
                needsPower = false;
            }

            // Of several nodes with the same inventory, the first carries on.
            var reader = Find(incident, New)?.Collector ?? view.Node;
            if (monitor.ReadsLogs && (reader == view.Node || !view.IsHeard(reader)))
            {
                await ReadLogAsync(bmc, isVerified, incident, wasDark, stop);
            }
        }
        catch (IOException error)
        {
            var failure = needsPower
                ? Create(AttachmentTypes.Power, Unknown, $"The power state is unknown: {error.Message}", null)
                : Create(AttachmentTypes.BmcLog, Error, $"The event log could not be read: {error.Message}", null);
            await sink.ClaimAsync(incident.Id, failure, stop);
        }
    }

    private async Task<bool> ReadPowerAsync(BmcTarget bmc, bool isVerified, IncidentId id, CancellationToken stop)
    {
        var isOn = await agent.IsOnAsync(bmc, stop);
        var view = await sink.ViewAsync(stop);
        if (
            view.State.Incidents.GetValueOrDefault(id) is { IsOpen: true } incident
            && HangRules.Step(incident, RecoveryRules.Cycle) is null
        )
        {
            var state = isOn ? On : Off;
            var power = Create(AttachmentTypes.Power, state, $"The BMC reports that the power is {state}", bmc);
            var isCause =
                !isOn
                && incident.Kind == EventKind.Silent
                && power.UnixMs - incident.OpenedUnixMs < OffIsCauseWithin.TotalMilliseconds;
            power = Marked(power with { Cause = isCause ? Shutdowns.PoweredOffCause : "" }, isVerified);
            await sink.ClaimAsync(id, power, stop);
        }

        return isOn;
    }

    private async Task ReadLogAsync(
        BmcTarget bmc,
        bool isVerified,
        Incident incident,
        bool wasDark,
        CancellationToken stop
    )
    {
        var before = monitor.Before(incident, bmc);
        var (position, records) = await agent.ReadLogAsync(bmc, before?.Position, stop);
        var now = (await sink.ViewAsync(stop)).At;
        var added = records is []
            ? []
            : before?.Position?.NewOf(records, position.Clock, now - before.At, now - incident.OccurredAt);

        // Another node may have attached meanwhile. A log that has been cleared since must not erase what was found.
        incident = (await sink.ViewAsync(stop)).State.Incidents.GetValueOrDefault(incident.Id, incident);
        var earlier = Find(incident, New);
        var cause = SelCauses.Of(added ?? [], wasDark, hadPower: earlier is { Cause: "" } && Has(incident, On));
        if (earlier is not null && (added is null or [] || (earlier.Cause != "" && cause == "")))
        {
            return;
        }

        var summary = SummaryOf(added, before is { LogWraps: true } ? position with { IsFull = false } : position);
        var log = Create(AttachmentTypes.BmcLog, added is null ? Undated : New, summary, bmc) with { Cause = cause };
        var text = SelRecord.Format(added ?? records.TakeLast(UndatedMax));
        await sink.AttachAsync(incident.Id, Marked(log, isVerified), text, stop);
        if (SelCauses.WatchdogOf(added ?? []) is { } reset)
        {
            var watchdog = Create(AttachmentTypes.Watchdog, "", reset, bmc) with { Cause = reset };
            await sink.ClaimAsync(incident.Id, Marked(watchdog, isVerified), stop);
        }
    }
}
