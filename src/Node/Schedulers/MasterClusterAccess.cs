using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Node.Archive;
using ClusterRas.Node.Collectors.Serial;
using ClusterRas.Node.Reloading;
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
    ConfigurationBoard reports,
    ArchiveAccess archive,
    DeathQuestions deaths,
    SerialConsolesService consoles
) : IClusterAccess
{
    private static long Now => ClusterTime.UnixMs;

    public async Task<ClusterSnapshot?> ObserveAsync(
        string? node,
        IReadOnlyList<SchedulerNode> listed,
        CancellationToken stop
    )
    {
        var status = await feed.ReadSharedAsync().WaitAsync(stop);
        var archived = await FindArchivedAsync(status, listed, stop);
        if (archived is not null)
        {
            // The disk may have been slow, and a decision needs the newest state.
            status = await feed.ReadSharedAsync().WaitAsync(stop);
        }

        return status.IsReady ? SchedulerView.Of(status, reports, node, Now, archived) : null;
    }

    public async Task RecordMarkAsync(ulong incident, string summary, Casualties? lost, CancellationToken stop)
    {
        var attachment = Action(SchedulerView.MarkAction, summary) with { Casualties = lost };
        if (await sink.AttachAsync(IdOf(incident), attachment, null, stop) is { } refusal)
        {
            throw new SchedulerException($"it is marked, but that cannot be recorded: {refusal}");
        }
    }

    public async Task NoteUnmarkedAsync(ulong incident, string reason, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        if (
            status.State.Incidents.GetValueOrDefault(IdOf(incident)) is { } found
            && SchedulerView.ActionOf(found, SchedulerView.MarkAction) is null
            && SchedulerView.ActionOf(found, SchedulerView.UnmarkedAction) is null
        )
        {
            var note = Action(SchedulerView.UnmarkedAction, $"not marked, so {CasualtyFinder.Unknown}: {reason}");
            await sink.AttachAsync(found.Id, note, null, stop);
        }
    }

    public async Task<bool> NameRunningAsync(ulong incident, IReadOnlyList<Workload> unlisted, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        if (
            status.State.Incidents.GetValueOrDefault(IdOf(incident)) is not { } found
            || RunningTask.Of(found) is not { } task
            || SchedulerView.ActionOf(found, SchedulerView.MarkAction) is not { Casualties: { } lost } mark
        )
        {
            return false;
        }

        if (task.FindBeyond(lost, unlisted) is not { } running)
        {
            return true;
        }

        var named = mark with { Casualties = lost with { Running = running.Clipped() } };
        return await sink.AttachAsync(found.Id, named, null, stop) is null;
    }

    public async Task BeginHoldAsync(Step hold, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        var incident = status.State.Incidents.GetValueOrDefault(IdOf(hold.Incident))
            ?? throw new SchedulerException($"incident {hold.Incident} has expired");
        if (SchedulerView.ActionOf(incident, SchedulerView.HoldAction) is not null)
        {
            return;
        }

        var audit = new AuditDetails("scheduler controller", $"a repeat suspect in incident {hold.Incident}", Now);
        var begun = Action(SchedulerView.HoldAction, $"holding job {hold.Job}") with
        {
            State = AttachmentStates.Incomplete,
        };
        var refusal = await sink.AuditAsync("hold", incident.Victim, $"job {hold.Job}", audit, stop)
            ?? await sink.AttachAsync(incident.Id, begun, null, stop);
        if (refusal is not null)
        {
            throw new SchedulerException($"it cannot be audited: {refusal}");
        }
    }

    public async Task EndHoldAsync(Step hold, string summary, CancellationToken stop)
    {
        var ended = Action(SchedulerView.HoldAction, summary) with { State = AttachmentStates.Complete };
        if (await sink.AttachAsync(IdOf(hold.Incident), ended, null, stop) is { } refusal)
        {
            throw new SchedulerException($"its outcome cannot be recorded: {refusal}");
        }
    }

    public async Task<bool> ClaimRebootAsync(string node, CancellationToken stop)
    {
        var snapshot = await ObserveAsync(node, [], stop);
        var faults = snapshot
            ?.Nodes.SelectMany(static one => one.Conditions)
            .Where(static one => one.IsCritical)
            .ToList();
        var claim = Action(SchedulerView.RebootAction, $"ordering a reboot of {node} through Slurm");
        foreach (var fault in faults ?? [])
        {
            if (!await sink.ClaimAsync(IdOf(fault.Incident), claim, stop))
            {
                throw new SchedulerException($"the order cannot be recorded in incident {fault.Incident}");
            }
        }

        return faults is [_, ..];
    }

    public async Task<V1.Incident> ReadIncidentAsync(ulong incident, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        return view.Of(
            status.State.Incidents.GetValueOrDefault(IdOf(incident))
                ?? throw new SchedulerException($"incident {incident} has expired"),
            status.State.KnownIssues
        );
    }

    public async Task<V1.ConfirmDeathReply> ConfirmDeathAsync(string node, TimeSpan maxAge, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        return status.Nodes.FindNode(node) is { } found
            ? await deaths.AskAsync(found.Id, (ulong)maxAge.TotalMilliseconds, stop)
            : new() { Reason = "it has been removed" };
    }

    public async Task<V1.PowerReading> ReadPowerAsync(string node, CancellationToken stop)
    {
        try
        {
            return await consoles.ReadPowerAsync(new() { NodeName = node }, stop);
        }
        catch (RpcException error)
        {
            throw new SchedulerException(error.Status.Detail);
        }
    }

    /// <returns>The node of each incident that was found; null: the archive was not needed.</returns>
    private async Task<Dictionary<ulong, NodeId>?> FindArchivedAsync(
        NodeStatus status,
        IReadOnlyList<SchedulerNode> listed,
        CancellationToken stop
    )
    {
        var numbers = listed.Select(static target => target.Mark?.Incident).OfType<ulong>().ToHashSet();
        if (!status.IsReady || numbers.All(number => status.State.Incidents.ContainsKey(IdOf(number))))
        {
            return null;
        }

        // What an unreadable archive hides stays marked, and is looked for again in the next pass.
        var (found, _) = await archive.TryReadAsync(status, ArchiveAccess.OverlapEntries, Find, stop);
        return found;

        Dictionary<ulong, NodeId> Find(Storage.Archive.ArchiveReader? reader)
        {
            var record = new ClusterRecord(status, reader);
            return numbers
                .Select(number => record.Find((long)number))
                .OfType<Incident>()
                .ToDictionary(static incident => (ulong)incident.Id.Index.Value, static incident => incident.Victim);
        }
    }

    private static IncidentId IdOf(ulong incident) => new(new((long)incident));

    private static Attachment Action(string name, string summary) =>
        new(AttachmentTypes.Action, AttachmentSources.Policy, Now, $"Scheduler: {summary}") { Name = name };
}
