using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>On the master: sends the audit log to the channels that take it, in order and at least once. Not thread-safe.</summary>
/// <remarks>How far each channel has come is in its <see cref="ChannelCoverage"/>, which the ledger keeps for the next master.</remarks>
/// <param name="ended">Called when a batch is over.</param>
internal sealed class AuditSender(
    NotificationDependencies dependencies,
    TimeProvider time,
    Func<bool> isMaster,
    Action ended
)
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(5);

    // By channel. The result is the last entry that it has taken.
    private readonly Dictionary<string, Task<LogIndex>> batches = [];

    /// <summary>Completes when nothing is being sent.</summary>
    public Task Sending => Task.WhenAll(batches.Values);

    /// <summary>Call in each round as master, before the coverage is recorded.</summary>
    public void Update(
        NodeStatus status,
        IEnumerable<NotificationChannel> channels,
        IReadOnlyDictionary<string, ChannelCoverage> coverage,
        IReadOnlyDictionary<string, DeliveryRetries> retries,
        CancellationToken stop
    )
    {
        foreach (var (name, batch) in batches.Where(static one => one.Value.IsCompleted).ToList())
        {
            batches.Remove(name);
            coverage.GetValueOrDefault(name)?.NoteAuditSent(batch.IsCompletedSuccessfully ? batch.Result : default);
        }

        var newest = status.State.Audit.Entries is [.., var last] ? last.Index : default;
        foreach (var channel in channels.Where(one => !batches.ContainsKey(one.Name) && HasPosition(status.State, one)))
        {
            if (coverage[channel.Name].AuditSent is { } sent && sent.Value < newest.Value)
            {
                var delivery = retries[channel.Name];
                var batch = Task.Run(() => SendAsync(status, channel, delivery, sent, stop), CancellationToken.None);
                dependencies.Observe(batches[channel.Name] = batch);
                _ = batch.ContinueWith(
                    _ => ended(),
                    CancellationToken.None,
                    TaskContinuationOptions.NotOnFaulted,
                    TaskScheduler.Default
                );
            }
        }
    }

    /// <summary>Sending waits for this, so that the next master continues what this one began.</summary>
    private static bool HasPosition(ClusterState state, NotificationChannel channel) =>
        AuditPositions.OfSending(state.NotificationRules, channel.Name) is not null;

    private static Notification MessageOf(NodeStatus status, NotificationChannel channel, AuditEvent entry)
    {
        var master = status.Nodes.NameOf(status.Node);
        var message = new Notification
        {
            Audit = entry,
            Channel = channel.Name,
            Moment = NotificationMoment.Opened,
            Cluster = status.TopologyStatus.Topology.Cluster,
            ClusterId = status.Cluster,
            Incident = default,
            Node = "",
            Kind = default,
            At = entry.At ?? DateTimeOffset.UnixEpoch,
            Master = master,
            ConsoleUrl = channel.Policy.ConsoleUrl,
        };
        return channel.Policy.SendsKernelLog ? message : message.WithoutKernelLog();
    }

    private async Task<LogIndex> SendAsync(
        NodeStatus status,
        NotificationChannel channel,
        DeliveryRetries delivery,
        LogIndex after,
        CancellationToken stop
    )
    {
        var sent = after;
        try
        {
            foreach (var entry in await dependencies.ReadAuditAsync(after, stop))
            {
                var message = MessageOf(status, channel, entry with { At = entry.At ?? time.GetUtcNow() });
                var outcome = isMaster()
                    ? await delivery.DeliverAsync(message, static () => true, isMaster, dependencies.Failed, stop)
                    : null;
                if (outcome is not { IsTaken: true })
                {
                    // Also after give_up_ms: an audit log with a hole is worse than a late one.
                    if (outcome is not null)
                    {
                        dependencies.Failed(new(message, message.Attempt, PauseAfterFailure, outcome.Detail));
                    }

                    break;
                }

                sent = entry.Index;
            }

            if (sent == after)
            {
                await Task.Delay(PauseAfterFailure, time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next master goes on.
        }

        return sent;
    }
}
