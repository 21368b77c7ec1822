using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Owns the configured notification channels and their dispatcher.</summary>
internal sealed class Notifier : IDisposable
{
    private readonly DeliveryFactory deliveries = new();
    private readonly NotificationDispatcher dispatcher;
    private readonly TimeProvider time;
    private Dictionary<(string Name, string Definition), NotificationChannel> loaded = [];

    public Notifier(
        IEnumerable<ChannelOptions> channels,
        Func<Task<NodeStatus>> read,
        Func<EntryPayload, CancellationToken, Task<string>> record,
        Func<string, CancellationToken, Task<IReadOnlyList<string>?>> readFrames,
        Func<LogIndex, CancellationToken, Task<IReadOnlyList<AuditEvent>>> readAudit,
        Func<bool> hasReportBacklog,
        Func<NodeStatus, string, bool> mayPeerHaveChannel,
        Action<Task> observe,
        ChannelHealth health,
        ILogger log,
        TimeProvider time,
        bool awaitsCasualties = false
    )
    {
        this.time = time;
        dispatcher = new NotificationDispatcher(
            Load(channels),
            new NotificationDependencies
            {
                ReadAsync = read,
                RecordAsync = record,
                ReadFramesAsync = readFrames,
                ReadAuditAsync = readAudit,
                HasReportBacklog = hasReportBacklog,
                MayPeerHaveChannel = mayPeerHaveChannel,
                Observe = observe,
                Backlog = health.NoteBacklog,
                Failed = tried =>
                {
                    health.NoteFailure(tried);
                    if (tried.Notification.Audit is { } entry)
                    {
                        log.AuditRetried(entry.Index.Value, tried.Notification.Channel, tried.Why);
                        return;
                    }

                    log.NotificationRetried(
                        tried.Notification.Incident.Index.Value,
                        tried.Notification.Channel,
                        tried.Attempt,
                        (long)tried.Next.TotalMilliseconds,
                        tried.Why
                    );
                },
                NoChannel = log.NoChannel,
                Forgotten = (incident, channel) =>
                {
                    health.NoteExpired(channel);
                    log.NotificationForgotten(incident.Index.Value, channel);
                },
            },
            time
        )
        {
            AwaitsCasualties = awaitsCasualties,
        };
    }

    /// <summary>Takes the channels of a reload. Those that have not changed are not disturbed.</summary>
    public void Use(IEnumerable<ChannelOptions> channels)
    {
        var before = loaded.Values.ToList();
        if (Load(channels) is var next && !next.SequenceEqual(before))
        {
            dispatcher.Use(next);
        }
    }

    /// <summary>Called on the loop's thread.</summary>
    public void Note(DiagnosticEvent diagnostic) => dispatcher.Note(diagnostic);

    /// <summary>Requests the channels' declarations synchronously. Call before the node loop starts, so that no incident precedes them.</summary>
    public Task RunAsync(CancellationToken stop) => dispatcher.RunAsync(stop);

    public void Dispose() => deliveries.Dispose();

    private List<NotificationChannel> Load(IEnumerable<ChannelOptions> channels)
    {
        loaded = channels.ToDictionary(
            one => (one.Name, one.Definition),
            one =>
                loaded.GetValueOrDefault((one.Name, one.Definition))
                ?? new NotificationChannel(one.Name, one.Kinds, one.TellsEnd, deliveries.Create(one, time))
                {
                    Policy = one.Policy,
                }
        );
        return [.. loaded.Values];
    }
}
