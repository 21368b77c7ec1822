using ClusterRas.Fabric;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>Asks this node's subscribers about its own power-off and synchronous reclaim. Their texts cannot name another node.</summary>
internal sealed class LocalAlarmHandler(TopologyNode node, BootId boot, AlarmHub hub) : IHandler
{
    public HandlerDeclaration Declaration { get; } =
        AlarmHandlers.Declare(NodeHandler.NameOf(node), EventKind.PowerOff, EventKind.OutOfMemory);

    public async Task<HandlerResult> RunAsync(HandlerCall call, CancellationToken stop)
    {
        if (RecordOf(call) is not { } record)
        {
            return new(call.Handler, HandlerOutcome.Done, 0, "");
        }

        using var window = CancellationTokenSource.CreateLinkedTokenSource(stop);
        window.CancelAfter(AlarmHandlers.WindowOf(call.Report));
        var (id, patience) =
            record is DeviceRecord.PowerOff
                ? (AlarmId.PowerOff, AlarmHandlers.Patience(call))
                : (AlarmId.OutOfMemory, AlarmHandlers.ShortPatience);
        var (outcome, result, message) = await hub.WaitAsync(hub.AskAsync(record, window.Token), id, patience, stop)
            ?? AlarmHandlers.NoAck;
        await window.CancelAsync();
        stop.ThrowIfCancellationRequested();

        // Without a subscriber nobody objects.
        return new(call.Handler, outcome == HandlerOutcome.Absent ? HandlerOutcome.Done : outcome, result, message);
    }

    private DeviceRecord? RecordOf(HandlerCall call)
    {
        if (
            call.Report is not { Id: { Origin: ReportOrigin.Device } id } report
            || id.Witness != node.Id
            || id.Boot != boot
        )
        {
            return null;
        }

        // A call without a term comes from the waiting reclaim; the master's call for the same event comes too late.
        return report.Detail is EventDetail.OutOfMemory oom && call.Term == default
                ? new DeviceRecord.OutOfMemory(
                    id.High,
                    id.Low,
                    null,
                    oom.NumaNodes.Count,
                    [.. oom.NumaNodes.Concat(Enumerable.Repeat(-1, 8)).Take(8)],
                    oom.Sync,
                    oom.TimeoutMs,
                    (ReclaimReason)oom.Reason
                )
            : report.Kind == EventKind.PowerOff ? new DeviceRecord.PowerOff(id.High, id.Low, null)
            : null;
    }
}
