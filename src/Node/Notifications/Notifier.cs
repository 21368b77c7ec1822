using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The configured channels, and the desk that tells them.</summary>
internal sealed class Notifier : IDisposable
{
    private readonly DeliveryFactory deliveries = new();
    private readonly NotificationDesk desk;

    public Notifier(
        IEnumerable<ChannelOptions> channels,
        Func<Task<NodeStatus>> read,
        Func<EntryPayload, CancellationToken, Task<string>> record,
        Func<string, CancellationToken, Task<IReadOnlyList<string>?>> readFrames,
        Func<bool> hasReportBacklog,
        Action<Task> observe,
        ILogger log,
        TimeProvider time,
        bool awaitsCasualties = false
    ) =>
        desk = new NotificationDesk(
            [
                .. channels.Select(one => new NotificationChannel(
                    one.Name,
                    one.Kinds,
                    one.TellsEnd,
                    deliveries.Create(one, time)
                )
                {
                    Policy = one.Policy,
                }),
            ],
            new NotificationDoors
            {
                ReadAsync = read,
                RecordAsync = record,
                ReadFramesAsync = readFrames,
                HasReportBacklog = hasReportBacklog,
                Observe = observe,
                Failed = tried =>
                    log.NoticeRetried(
                        tried.Notification.Incident.Index.Value,
                        tried.Notification.Channel,
                        tried.Attempt,
                        (long)tried.Next.TotalMilliseconds,
                        tried.Why
                    ),
                NoChannel = (incident, channel) => log.NoChannel(incident.Index.Value, channel),
                Forgotten = (incident, channel) => log.NoticeForgotten(incident.Index.Value, channel),
            },
            time
        )
        {
            AwaitsCasualties = awaitsCasualties,
        };

    /// <summary>On the loop's thread.</summary>
    public void Note(Fact fact) => desk.Note(fact);

    /// <summary>Requests the channels' declarations synchronously. Call before the node loop starts, so that no incident precedes them.</summary>
    public Task RunAsync(CancellationToken stop) => desk.RunAsync(stop);

    public void Dispose() => deliveries.Dispose();
}
