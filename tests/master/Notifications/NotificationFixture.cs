using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>A ledger, and one channel that is planned and queued against it on a manual clock.</summary>
internal sealed class NotificationFixture : TimeProvider, INotificationDelivery
{
    private ChannelQueue? queue;
    private ChannelCoverage? coverage;
    private LogIndex termStart;
    private TimeSpan now;
    private ulong msgid;

    public NotificationFixture(ChannelPolicy policy) =>
        Channel = new("chat", [.. Enum.GetValues<EventKind>()], true, this) { Policy = policy };

    public Known Known { get; } = new(32);

    public NotificationChannel Channel { get; set; }

    public List<(TimeSpan At, Notification Message)> Sent { get; } = [];

    public IEnumerable<string> Summaries => Sent.Select(one => one.Message.Summary.Split(" (")[0]);

    /// <summary>The receiver takes requests and never answers.</summary>
    public bool Hangs { get; set; }

    public bool AwaitsCasualties { get; set; }

    /// <summary>False: as before feature level 9.</summary>
    public bool RecordsTopics { get; set; } = true;

    public (int Count, TimeSpan Waited) Backlog => queue!.Backlog;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public TimeSpan Patience => TimeSpan.Zero;

    public override long GetTimestamp() => now.Ticks;

    public Task<DeliveryOutcome> AttemptAsync(Notification notification, CancellationToken stop) =>
        throw new NotSupportedException();

    public IncidentId Open(int node, EventKind kind, string text = "", ReportOrigin origin = ReportOrigin.Device) =>
        new(new LogIndex(Known.Open(node, kind, kind == EventKind.Silent ? null : Report(node, kind, text, origin))));

    public IncidentId Set(int node, Condition condition) =>
        new(
            new LogIndex(
                Known.Log(
                    new EntryPayload.Opened(
                        Known.Node(node),
                        Known.BootOf(node),
                        0,
                        EventKind.Condition,
                        null,
                        0,
                        null,
                        []
                    )
                    {
                        Condition = condition,
                    }
                )
            )
        );

    public void Report(IncidentId id, EventKind kind, string text = "") =>
        Known.Log(
            new EntryPayload.Reported(
                id,
                Report(Known.Status().State.Incidents[id].Victim.Value + 1, kind, text, ReportOrigin.Device),
                0,
                null
            )
        );

    public void Close(IncidentId id) => Known.Log(new EntryPayload.Closed(id, CloseReason.Rebooted, ""));

    public void AttachTrace(IncidentId id, string signature = "5ig", string cause = "Oops in nic_poll") =>
        Attach(
            id,
            new(AttachmentTypes.StackTrace, AttachmentSources.Kdump, 0, "")
            {
                Cause = cause,
                Signature = signature,
                Note = "OPS-112",
                Sha256 = "d",
            }
        );

    public void AttachDump(IncidentId id, string state) =>
        Attach(
            id,
            new(AttachmentTypes.Dump, AttachmentSources.Kdump, 0, "") { Location = "/crash/vmcore", State = state }
        );

    public void Attach(IncidentId id, Attachment attachment) =>
        Known.Log(new EntryPayload.Attached(id, attachment, default));

    /// <summary>A new master, which has only the ledger.</summary>
    public void FailOver()
    {
        (queue, coverage, Hangs) = (null, null, false);
        termStart = Known.Status().CommitIndex;
    }

    public void Run(double seconds)
    {
        for (var end = now + TimeSpan.FromSeconds(seconds); now < end; now += TimeSpan.FromMilliseconds(250))
        {
            while (Round()) { }
        }
    }

    private EventReport Report(int node, EventKind kind, string text, ReportOrigin origin)
    {
        var report = Known.Report(1, node, kind, ++msgid, text.Length > 0 ? new EventDetail.Text(text) : null);
        return report with { Id = report.Id with { Origin = origin } };
    }

    private bool Round()
    {
        queue ??= new ChannelQueue(Channel, this);
        var status = Known.Status() with { At = Known.Now + now };
        if (coverage is null)
        {
            coverage = new(Channel, status.State, termStart);
            if (RecordsTopics)
            {
                Known.Log(new EntryPayload.ChannelDeclared(Channel.Name) { Topics = coverage.Topics });
            }
        }

        var plan = new NotificationPlan(status, (long)now.TotalMilliseconds, now)
        {
            AwaitsCasualties = AwaitsCasualties,
            Coverage = new Dictionary<string, ChannelCoverage> { [Channel.Name] = coverage },
        };
        foreach (var incident in status.State.Incidents.Values.Where(one => queue.RunningOf(one.Id) is null))
        {
            var due = NotificationPlan
                .Moments.Select(moment => new DueNotification(
                    incident,
                    moment,
                    plan.Of(incident, Channel, moment, now)
                ))
                .FirstOrDefault(one => one.Step is NotificationStep.Send);
            if (due is not null)
            {
                queue.Offer(due);
            }
        }

        var text = new NotificationText(status, DateTimeOffset.UnixEpoch + now);
        var batches = queue.Take().Batches;
        foreach (var batch in batches)
        {
            Sent.Add(
                (
                    now,
                    Notification.Of(
                        batch.Items.ConvertAll(due =>
                            text.Of(due.Incident, Channel, due.Moment) with
                            {
                                Attempt = Attempt(due),
                            }
                        )
                    )
                )
            );
            batch.Items.ForEach(due =>
                Record(
                    due,
                    NotificationStage.Started,
                    SentContent.StartDetail(due.Incident, Channel, ((NotificationStep.Send)due.Step).IsLowered)
                )
            );
            if (!Hangs)
            {
                batch.Items.ForEach(due => Record(due, NotificationStage.Sent, ""));
                queue.End(batch);
            }
        }

        return batches.Count > 0;

        static int Attempt(DueNotification due) => ((NotificationStep.Send)due.Step).Attempt;

        void Record(DueNotification due, NotificationStage stage, string detail) =>
            Known.Log(
                new EntryPayload.Notified(
                    due.Incident.Id,
                    Channel.Name,
                    due.Moment,
                    stage,
                    Attempt(due),
                    status.Node,
                    1,
                    detail
                )
                {
                    NoteCount = SentContent.NoteCountOf(due.Incident, Channel.Name, due.Moment),
                }
            );
    }
}
