using System.Text.Json.Nodes;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>What a new master posts for deliveries that it finds in the ledger. An empty start detail is release 0.1.0's.</summary>
public sealed class AlertTrackerTests
{
    [Theory]
    [InlineData("kind=Panic", null, null, "panic firing")]
    [InlineData("kind=Silent", null, null, "panic firing, silent resolved")]
    [InlineData("", null, null, "unlabelled firing")]
    [InlineData("kind=Panic", "kind=Panic", NoticeStage.Sent, "")]
    [InlineData("", "", NoticeStage.Sent, "")]
    [InlineData("", "kind=Panic", NoticeStage.Failed, "unlabelled resolved")]
    public async Task NewMaster_RepairsAlertmanager(
        string opened,
        string? closed,
        NoticeStage? outcome,
        string expected
    )
    {
        var known = new Known();
        known.Join(2);
        var id = new IncidentId(new LogIndex(known.Open(2, EventKind.Panic, Known.Word(3, 2, EventKind.Panic))));
        Deliver(NoticeMoment.Opened, opened, NoticeStage.Sent);
        if (outcome is { } stage)
        {
            known.Log(new EntryPayload.Closed(id, CloseReason.Operator, "ann"));
            Deliver(NoticeMoment.Closed, closed!, stage);
        }

        using var recorder = new Recorder();
        using var http = new HttpClient(recorder);
        var minute = TimeSpan.FromMinutes(1);
        var webhook = new Webhook(
            new(new Uri("http://am.test"), WebhookFormat.Alertmanager, minute, minute, null),
            http,
            TimeProvider.System
        );
        var tracker = new AlertTracker(
            new("am", [EventKind.Panic], true, webhook),
            webhook,
            new(TimeSpan.Zero, TimeSpan.Zero),
            2,
            TimeProvider.System
        );

        (await ResendAsync(known.Status())).ShouldBe(expected);

        // An alert that still fires is resolved, once, when its incident leaves the history.
        var evicted = known.Status() with
        {
            Book = IncidentBook.Empty,
        };
        (await ResendAsync(evicted)).ShouldBe(
            outcome is null ? expected.Replace("firing", "resolved", StringComparison.Ordinal) : ""
        );
        (await ResendAsync(evicted)).ShouldBeEmpty();

        void Deliver(NoticeMoment moment, string detail, NoticeStage result)
        {
            known.Log(new EntryPayload.Notified(id, "am", moment, NoticeStage.Started, 1, Known.Node(3), 1, detail));
            known.Log(new EntryPayload.Notified(id, "am", moment, result, 1, Known.Node(3), 1, ""));
        }

        async Task<string> ResendAsync(NodeStatus status)
        {
            recorder.Alerts = [];
            tracker.Update(status);
            tracker.Resend(status, _ => false, _ => { }, () => { }, TestContext.Current.CancellationToken);
            await tracker.Posting;
            return string.Join(
                ", ",
                recorder.Alerts.Select(alert =>
                    $"{alert!["labels"]!["kind"] ?? "unlabelled"} {((DateTime)alert["endsAt"]! > DateTime.UtcNow ? "firing" : "resolved")}"
                )
            );
        }
    }

    private sealed class Recorder : HttpMessageHandler
    {
        public JsonArray Alerts { get; set; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request,
            CancellationToken cancellationToken
        )
        {
            Alerts = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellationToken))!.AsArray();
            return new HttpResponseMessage();
        }
    }
}
