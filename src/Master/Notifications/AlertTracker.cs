using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>Keeps one Alertmanager in step with the ledger after an incident's first delivery. Not thread-safe.</summary>
/// <remarks>Resends are not written to the ledger: they are idempotent, and a new master derives them again.</remarks>
/// <param name="process">Identifies this process's deliveries in the ledger.</param>
internal sealed class AlertTracker(
    NotificationChannel channel,
    Webhook webhook,
    AlertTiming timing,
    ulong process,
    TimeProvider time,
    FrameReader? frames = null
)
{
    private const int BatchSize = 64;

    // New evidence should reach an alert within Alertmanager's group_wait.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<IncidentId, Alert> alerts = [];
    private readonly AlertStorms storms = new(time);
    private ClusterState seen = ClusterState.Empty;
    private bool hasEvicted;
    private bool hasNewEvidence;
    private List<(Alert Alert, Notification Update)> inFlight = [];
    private long? postedAt;

    /// <summary>The latest resend; its result is the number of alerts that were accepted.</summary>
    public Task<int> Posting { get; private set; } = Task.FromResult(0);

    /// <summary>Call at the start of each term as master.</summary>
    public void Reset()
    {
        alerts.Clear();
        seen = ClusterState.Empty;
        postedAt = null;
    }

    /// <summary>Takes in the ledger and the outcome of the last resend.</summary>
    public void Update(NodeStatus status)
    {
        CollectOutcome();
        var changed = status.State.ChangedSince(seen).ToList();
        var added = changed.Count(incident => !seen.Incidents.ContainsKey(incident.Id));
        hasEvicted |= status.State.Incidents.Count < seen.Incidents.Count + added;
        seen = status.State;
        foreach (var incident in changed)
        {
            var overdue = Outcome(incident, NotificationMoment.Overdue);
            if ((Outcome(incident, NotificationMoment.Opened) ?? overdue) is not { } opened)
            {
                continue;
            }

            if (!alerts.TryGetValue(incident.Id, out var alert))
            {
                alerts[incident.Id] = alert = new Alert
                {
                    Incident = incident,
                    Kind = AlertLabels.SentKinds(incident, channel.Name, NotificationMoment.Opened).Max()
                        ?? incident.Kind,
                    Since = time.GetTimestamp(),
                    IsDelivered = opened.Stage == NotificationStage.Sent,
                    IsRecent = incident.IsOngoing || opened.Process == process,
                };
                hasNewEvidence |= incident.Attachments.Count > 0;
            }

            if (overdue is not null && Outcome(alert.Incident, NotificationMoment.Overdue) is null)
            {
                (alert.Since, alert.IsDelivered) = (
                    time.GetTimestamp(),
                    alert.IsDelivered && overdue.Stage == NotificationStage.Sent
                );
            }

            hasNewEvidence |=
                alert.Incident.Attachments != incident.Attachments
                && SentContent.FindingsOf(alert.Incident) != SentContent.FindingsOf(incident);
            hasNewEvidence |= alert.Incident.Notes.Count != incident.Notes.Count;
            alert.Incident = incident;
            if (alert.Kind != incident.Kind)
            {
                // New labels make a new alert, which must also outlast group_wait.
                (alert.Kind, alert.Since, alert.IsDelivered) = (incident.Kind, time.GetTimestamp(), false);
                postedAt = null;
            }
        }

        if (!hasEvicted)
        {
            return;
        }

        foreach (var (id, alert) in alerts)
        {
            alert.IsEvicted = !status.State.Incidents.ContainsKey(id);
            if (alert.IsEvicted && Due(alert) is null)
            {
                alerts.Remove(id);
            }
        }

        hasEvicted = alerts.Values.Any(static alert => alert.IsEvicted);
    }

    /// <summary>Delays a resolution until the alert has fired long enough and no resend can overtake it.</summary>
    public NotificationStep BeforeResolving(IncidentId id, NotificationStep send) =>
        inFlight.Count > 0 ? new NotificationStep.Wait(null)
        : alerts.TryGetValue(id, out var alert) && HoldLeft(alert) is { Ticks: > 0 } left
            ? new NotificationStep.Wait(left)
        : send;

    /// <summary>Adds what only Alertmanager needs to a delivery that is about to start.</summary>
    /// <param name="detail">For the entry that starts it.</param>
    public (Notification Alert, string Detail) Prepare(
        NodeStatus status,
        Notification notification,
        Incident incident,
        string detail
    )
    {
        var isNewAlert =
            notification.Moment is NotificationMoment.Opened or NotificationMoment.Overdue
            && incident.FindNotification(channel.Name, notification.Moment) is null;
        if (isNewAlert)
        {
            var labels = AlertIdentity.LabelsOf(status.Nodes, incident.Victim);
            detail = AlertIdentity.Append(detail, storms.Join(notification), labels);
        }

        var alert = notification with
        {
            Labels = AlertLabels.Of(incident, channel.Name, notification.Moment, detail),
            FiresFor = timing.MinFiring > notification.FiresFor ? timing.MinFiring : notification.FiresFor,
        };
        return (alert, detail);
    }

    /// <summary>Starts a resend if one is due.</summary>
    /// <param name="isResolving">Whether an incident's resolution is being delivered.</param>
    /// <param name="ended">Called when the resend is over.</param>
    /// <returns>The time until the next one; null if none is scheduled.</returns>
    public TimeSpan? Resend(
        NodeStatus status,
        Func<IncidentId, bool> isResolving,
        Action<FailedTry> failed,
        Action ended,
        CancellationToken stop
    )
    {
        if (inFlight.Count > 0)
        {
            return null;
        }

        var period = hasNewEvidence && RefreshInterval < timing.Resend ? RefreshInterval : timing.Resend;
        var interval = postedAt is { } last ? period - time.GetElapsedTime(last) : TimeSpan.Zero;
        if ((interval > TimeSpan.Zero ? interval : webhook.PauseLeft) is { Ticks: > 0 } wait)
        {
            return wait;
        }

        (postedAt, hasNewEvidence) = (time.GetTimestamp(), false);
        var text = new NotificationText(status, time.GetUtcNow());
        foreach (var (id, alert) in alerts)
        {
            if (!isResolving(id) && Due(alert) is { } moment)
            {
                inFlight.Add((alert, UpdateFor(text, alert, moment)));
            }
        }

        if (inFlight.Count > 0)
        {
            var updates = inFlight.ConvertAll(one => one.Update);
            Posting = Task.Run(() => PostAsync(updates, failed, stop), CancellationToken.None);
            _ = Posting.ContinueWith(_ => ended(), TaskScheduler.Default);
        }

        return timing.Resend;
    }

    private NotificationRecord? Outcome(Incident incident, NotificationMoment moment) =>
        incident.FindNotification(channel.Name, moment)
            is { Stage: NotificationStage.Sent or NotificationStage.Failed } notification
            ? notification
            : null;

    private void CollectOutcome()
    {
        if (!Posting.IsCompleted)
        {
            return;
        }

        foreach (var (alert, update) in inFlight.Take(Posting.IsCompletedSuccessfully ? Posting.Result : 0))
        {
            alert.IsResolved = update.Moment == NotificationMoment.Closed;
            if (!alert.IsDelivered && update.Kind == alert.Kind)
            {
                (alert.IsDelivered, alert.Since) = (true, time.GetTimestamp());
            }
        }

        inFlight = [];
    }

    private TimeSpan HoldLeft(Alert alert) => timing.MinFiring - time.GetElapsedTime(alert.Since);

    /// <summary>Opened: post it as firing. Closed: post it as resolved. Null: leave it.</summary>
    private NotificationMoment? Due(Alert alert)
    {
        var incident = alert.Incident;
        if (alert.IsResolved)
        {
            return null;
        }

        if (incident.FindNotification(channel.Name, NotificationMoment.Closed) is { } closed)
        {
            return closed.Stage == NotificationStage.Failed ? NotificationMoment.Closed : null;
        }

        if ((incident.IsOngoing && !alert.IsEvicted) || (alert.IsRecent && HoldLeft(alert) > TimeSpan.Zero))
        {
            return NotificationMoment.Opened;
        }

        return alert.IsEvicted && channel.TellsEnd && (!incident.Kind.IsOnlyNoted() || incident.Condition is not null)
            ? NotificationMoment.Closed
            : null;
    }

    private Notification UpdateFor(NotificationText text, Alert alert, NotificationMoment moment)
    {
        var labels = AlertLabels.Of(alert.Incident, channel.Name);
        return text.Of(alert.Incident, channel, moment) with
        {
            Labels =
                alert.IsDelivered && moment == NotificationMoment.Opened ? labels with { Superseded = [] } : labels,
            FiresFor = alert.IsDelivered ? HoldLeft(alert) : timing.MinFiring,
        };
    }

    private async Task<int> PostAsync(List<Notification> updates, Action<FailedTry> failed, CancellationToken stop)
    {
        var accepted = 0;
        try
        {
            var whole = frames is null ? updates : await frames.AddAsync(updates, stop);
            foreach (var batch in whole.Chunk(BatchSize))
            {
                var outcome = await webhook.ResendAsync(batch, stop);
                if (!outcome.IsTaken)
                {
                    failed(
                        new FailedTry(batch[0], 1, timing.Resend, $"{outcome.Detail} (periodic resend)")
                        {
                            IsResend = true,
                        }
                    );
                    break;
                }

                accepted += batch.Length;
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next master resends them.
        }

        return accepted;
    }

    private sealed class Alert
    {
        public required Incident Incident { get; set; }

        public EventKind Kind { get; set; }

        /// <summary>When it started firing with this kind, or when this master took it over.</summary>
        public long Since { get; set; }

        public bool IsDelivered { get; set; }

        /// <summary>False for incidents that closed under an earlier master, which must not fire again.</summary>
        public bool IsRecent { get; init; }

        /// <summary>Newer incidents have pushed it out of the ledger's history.</summary>
        public bool IsEvicted { get; set; }

        public bool IsResolved { get; set; }
    }
}
