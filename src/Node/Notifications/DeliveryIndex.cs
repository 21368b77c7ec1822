using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>One record of a notification.</summary>
/// <param name="UnixMs">When it was committed.</param>
internal sealed record DeliveryRecord(IncidentId Incident, NotificationRecord Notification, long UnixMs);

/// <summary>Each channel's latest outcome and its unfinished deliveries. An update costs only what has changed. Not thread-safe.</summary>
internal sealed class DeliveryIndex
{
    private readonly Dictionary<string, DeliveryRecord> latest = [];
    private readonly Dictionary<IncidentId, List<DeliveryRecord>> unfinished = [];
    private ClusterState seen = ClusterState.Empty;

    /// <summary>The last message that was sent or given up, even if its incident has left the ledger.</summary>
    public DeliveryRecord? LatestOf(string channel) => latest.GetValueOrDefault(channel);

    /// <summary>The starts that have no outcome.</summary>
    public IEnumerable<DeliveryRecord> UnfinishedOf(string channel) =>
        unfinished.Values.SelectMany(static starts => starts).Where(one => one.Notification.Channel == channel);

    public void Update(ClusterState state)
    {
        foreach (var incident in state.ChangedSince(seen))
        {
            unfinished.Remove(incident.Id);
            foreach (var notification in incident.Notifications)
            {
                Add(incident, notification);
            }
        }

        foreach (var id in unfinished.Keys.Where(id => !state.Incidents.ContainsKey(id)).ToList())
        {
            unfinished.Remove(id);
        }

        seen = state;
    }

    private void Add(Incident incident, NotificationRecord notification)
    {
        if (incident.TimeOf(notification.Index) is not { } time)
        {
            return;
        }

        if (incident.FindNotification(notification.Channel, notification.Moment) is { IsFinal: false })
        {
            unfinished.TryAdd(incident.Id, []);
            unfinished[incident.Id].Add(new(incident.Id, notification, time));
        }
        else if (
            notification.Stage is NotificationStage.Sent or NotificationStage.Failed
            && notification.Index.Value > (LatestOf(notification.Channel)?.Notification.Index.Value ?? 0)
        )
        {
            latest[notification.Channel] = new(incident.Id, notification, time);
        }
    }
}
