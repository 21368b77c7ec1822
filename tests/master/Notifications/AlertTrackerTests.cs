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
    [InlineData("kind=Panic", "kind=Panic", NotificationStage.Sent, "")]
    [InlineData("", "", NotificationStage.Sent, "")]
    [InlineData("", "kind=Panic", NotificationStage.Failed, "unlabelled resolved")]
    public async Task NewMaster_RepairsAlertmanager(
        string opened,
        string? closed,
        NotificationStage? outcome,
        string expected
    )
    {
        var known = new Known();
        known.Join(2);
        var id = new IncidentId(new LogIndex(known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic))));
        Deliver(NotificationMoment.Opened, opened, NotificationStage.Sent);
        if (outcome is { } stage)
        {
            known.Log(new EntryPayload.Closed(id, CloseReason.Operator, "ann"));
            Deliver(NotificationMoment.Closed, closed!, stage);
        }

        using var recorder = new Recorder();
        using var http = new HttpClient(recorder);
        var minute = TimeSpan.FromMinutes(1);
        var webhook = new Webhook(
            new(new Uri("http://am.test"), WebhookFormat.Alertmanager, minute, null),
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
        var evicted = known.Status() with { State = ClusterState.Empty };
        (await ResendAsync(evicted)).ShouldBe(
            outcome is null ? expected.Replace("firing", "resolved", StringComparison.Ordinal) : ""
        );
        (await ResendAsync(evicted)).ShouldBeEmpty();

        void Deliver(NotificationMoment moment, string detail, NotificationStage result)
        {
            known.Log(
                new EntryPayload.Notified(id, "am", moment, NotificationStage.Started, 1, Known.Node(3), 1, detail)
            );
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

    [Fact]
    public void Alert_KeepsTheLabelsThatItStartedWith()
    {
        const string Expected = "storm=3 rack=r1";
        var known = new Known();
        known.Join(2);
        Label("r1");
        var id = new IncidentId(new LogIndex(known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic))));

        var (labels, detail) = StartOnANewMaster(NotificationMoment.Opened);
        labels.ShouldBe(Expected);
        known.Log(
            new EntryPayload.Notified(
                id,
                "am",
                NotificationMoment.Opened,
                NotificationStage.Started,
                1,
                Known.Node(1),
                1,
                detail
            )
        );
        Label("r2");

        StartOnANewMaster(NotificationMoment.Opened).Labels.ShouldBe(Expected);
        StartOnANewMaster(NotificationMoment.Closed).Labels.ShouldBe(Expected);

        void Label(string rack) =>
            known.Log(new EntryPayload.NodesLabelled([Known.Node(2)], [new("rack", rack)], new("ann", "", 1)));

        (string Labels, string Detail) StartOnANewMaster(NotificationMoment moment)
        {
            using var http = new HttpClient();
            var target = new WebhookOptions(new Uri("http://am.test"), WebhookFormat.Alertmanager, default, null);
            var webhook = new Webhook(target, http, TimeProvider.System);
            var channel = new NotificationChannel("am", [EventKind.Panic], true, webhook);
            var status = known.Status() with { Nodes = new(known.Topology, [], known.Status().State.Agents) };
            var (incident, now) = (status.State.Incidents[id], DateTimeOffset.UtcNow);
            var (alert, start) = new AlertTracker(
                channel,
                webhook,
                AlertTiming.Default,
                1,
                TimeProvider.System
            ).Prepare(
                status,
                new NotificationText(status, now).Of(incident, channel, moment),
                incident,
                SentContent.StartDetail(incident, channel)
            );
            var sent = JsonNode.Parse(AlertBody.Of([alert], now))!.AsArray().ShouldHaveSingleItem()![
                "labels"
            ]!.AsObject();
            var added = sent.Where(label => label.Key is "storm" or "rack")
                .Select(label => $"{label.Key}={label.Value}");
            return (string.Join(' ', added), start);
        }
    }

    [Fact]
    public void LabelsThatDoNotFitTheEntry_AreLeftOutWhole_ButNotRackOrTeam()
    {
        var value = new string('v', 63);
        string[] names = [.. "abcdefghijklmn".Select(letter => $"{letter}"), "rack", "team"];

        var detail = AlertIdentity.Append("kind=Panic", new(new(7)), names.Select(name => (name, value)));

        detail.Length.ShouldBeLessThanOrEqualTo(Fabric.FreeText.LengthMax);
        var labels = AlertIdentity.Parse(detail);
        labels[..3].Select(label => label.Name).ShouldBe(["storm", "rack", "team"]);
        labels[1..].ShouldAllBe(label => label.Value == value);
    }

    [Fact]
    public void Storm_EndsAfterAPause_OrAfterFiveMinutes_AndHoldsOneKind()
    {
        var clock = new NotificationFixture(new());
        var (storms, next) = (new AlertStorms(clock), 0);

        After(0).ShouldBe(1);
        After(15).ShouldBe(1);
        After(15, EventKind.Silent).ShouldBe(3);
        After(15).ShouldBe(4, "another kind does not prolong it");
        Enumerable.Range(0, 20).Select(_ => After(15)).Distinct().ShouldBe([4L]);
        After(15).ShouldBe(25);

        long After(int seconds, EventKind kind = EventKind.Panic)
        {
            clock.Run(seconds);
            var alert = new Notification
            {
                Channel = "am",
                Moment = NotificationMoment.Opened,
                Cluster = "lab",
                ClusterId = new(1),
                Incident = new(new(++next)),
                Node = "n1",
                Kind = kind,
                At = default,
                Master = "n1",
            };
            return storms.Join(alert).Index.Value;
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
