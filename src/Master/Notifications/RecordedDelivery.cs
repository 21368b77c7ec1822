using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>Delivers a notification, and records its start and its outcome in the log, so that the next master can go on.</summary>
internal sealed class RecordedDelivery(NotificationDependencies dependencies, TimeProvider time)
{
    // The entries of a large group must leave room for reports in the core's queue.
    private const int EntriesAtOnce = 32;

    private static readonly TimeSpan RefusedAgain = TimeSpan.FromSeconds(1);

    public async Task SendAsync(
        DeliveryRetries delivery,
        List<(Notification What, EntryPayload.Notified Start)> members,
        FrameReader frames,
        Func<IncidentId, bool> isOpen,
        Func<bool> isMaster,
        CancellationToken stop
    )
    {
        var lead = Notification.Of(members.ConvertAll(static member => member.What));
        var details = (await frames.AddAsync([lead], stop))[0].Details;

        // Commit the start before sending, so that the next master knows that the message may have been delivered.
        var started = new List<(Notification What, EntryPayload.Notified Start)>();
        foreach (var chunk in members.Chunk(EntriesAtOnce))
        {
            var isRecorded = await Task.WhenAll(chunk.Select(member => RecordAsync(member.Start, stop)));
            started.AddRange(chunk.Where((_, at) => isRecorded[at]));
            if (isRecorded.Contains(false))
            {
                break;
            }
        }

        if (started.Count == 0)
        {
            return;
        }

        var what = Notification.Of(started.ConvertAll(static member => member.What));
        what = what.Incident == lead.Incident ? what with { Details = details } : what;
        var outcome = await delivery.DeliverAsync(
            what,
            () => what.Incidents.Any(isOpen),
            isMaster,
            dependencies.Failed,
            stop
        );
        if (outcome is null)
        {
            return;
        }

        var stage = outcome.IsTaken ? NotificationStage.Sent : NotificationStage.Failed;
        var detail = FreeText.Clip(
            started.Count == 1 ? outcome.Detail : $"{outcome.Detail}, in a group of {started.Count}"
        );
        foreach (var chunk in started.Chunk(EntriesAtOnce))
        {
            await Task.WhenAll(
                chunk.Select(member => RecordAsync(member.Start with { Stage = stage, Detail = detail }, stop))
            );
        }
    }

    public async Task<bool> RecordAsync(EntryPayload entry, CancellationToken stop)
    {
        if ((await dependencies.RecordAsync(entry, stop)).Length == 0)
        {
            return true;
        }

        // Another node recorded it first, or the master accepts no entries now. Pause, so that the caller does not retry in a tight loop.
        await Task.Delay(RefusedAgain, time, stop);
        return false;
    }

    /// <summary>Records the channel in the log, which marks where its notifications begin. Retries until a master accepts it.</summary>
    public async Task DeclareAsync(string name, CancellationToken stop)
    {
        try
        {
            while (!await RecordAsync(new EntryPayload.ChannelDeclared(name), stop)) { }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The process is stopping.
        }
    }
}
