using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Node.Collectors.Serial;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Schedulers;

/// <summary>The cluster as the controller sees it. What must outlast a failover is attached to incidents.</summary>
internal sealed class MasterClusterAccess(
    StatusFeed feed,
    IEvidenceSink sink,
    StatusView view,
    DeathQuestions deaths,
    SerialConsolesService consoles
) : IDeathEvidence, IStepJournal
{
    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public async Task<ClusterSnapshot?> ObserveAsync(string? node, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        return status.IsReady ? SchedulerView.Of(status, node, Now) : null;
    }

    public async Task RecordMarkAsync(ulong incident, string summary, CancellationToken stop)
    {
        var attachment = Action(SchedulerView.MarkAction, summary);
        if (await sink.AttachAsync(IdOf(incident), attachment, null, stop).ConfigureAwait(false) is { } refusal)
        {
            throw new SchedulerException($"it is marked, but that cannot be recorded: {refusal}");
        }
    }

    public async Task<bool> ClaimRebootAsync(string node, CancellationToken stop)
    {
        var snapshot = await ObserveAsync(node, stop).ConfigureAwait(false);
        var faults = snapshot
            ?.Nodes.SelectMany(static one => one.Conditions)
            .Where(static one => one.IsCritical)
            .ToList();
        var claim = Action(SchedulerView.RebootAction, $"ordering a reboot of {node} through Slurm");
        foreach (var fault in faults ?? [])
        {
            if (!await sink.ClaimAsync(IdOf(fault.Incident), claim, stop).ConfigureAwait(false))
            {
                throw new SchedulerException($"the order cannot be recorded in incident {fault.Incident}");
            }
        }

        return faults is [_, ..];
    }

    public async Task<V1.Incident> ReadIncidentAsync(ulong incident, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        return view.Of(
            status.Book.Incidents.GetValueOrDefault(IdOf(incident))
                ?? throw new SchedulerException($"incident {incident} has expired")
        );
    }

    public async Task<V1.ConfirmDeathReply> ConfirmDeathAsync(string node, TimeSpan maxAge, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        return status.Nodes.FindNode(node) is { } found
            ? await deaths.AskAsync(found.Id, (ulong)maxAge.TotalMilliseconds, stop).ConfigureAwait(false)
            : new() { Reason = "it has been removed" };
    }

    public async Task<V1.PowerReading> ReadPowerAsync(string node, CancellationToken stop)
    {
        try
        {
            return await consoles.ReadPowerAsync(new() { NodeName = node }, stop).ConfigureAwait(false);
        }
        catch (RpcException error)
        {
            throw new SchedulerException(error.Status.Detail);
        }
    }

    private static IncidentId IdOf(ulong incident) => new(new((long)incident));

    private static Attachment Action(string name, string summary) =>
        new(AttachmentTypes.Action, AttachmentSources.Policy, Now, $"Scheduler: {summary}") { Name = name };
}
