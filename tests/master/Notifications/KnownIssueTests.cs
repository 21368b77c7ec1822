using System.Text;
using System.Text.Json.Nodes;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>What known issues and notes do to a channel's messages.</summary>
public sealed class KnownIssueTests
{
    private static readonly ChannelPolicy Policy = new()
    {
        SendsUpdates = true,
        RebootTimeout = TimeSpan.FromSeconds(60),
    };

    private NotificationFixture chat = new(Policy);

    private IEnumerable<string> Messages =>
        chat.Sent.Select(one => $"{one.Message.Severity}: {one.Message.Summary.Split(": ")[1].Split(" (")[0]}");

    [Theory]
    [InlineData(IssuePaging.Normal, ConditionSeverity.Info, "critical: kernel panic")]
    [InlineData(IssuePaging.Lowered, ConditionSeverity.Info, "warning: kernel panic|critical: not back after a crash")]
    [InlineData(IssuePaging.Lowered, ConditionSeverity.Critical, "critical: not back after a crash")]
    [InlineData(IssuePaging.Muted, ConditionSeverity.Info, "critical: not back after a crash")]
    public void KnownCrash_PagesAsMarked_AndInFullIfTheNodeStaysDown(
        IssuePaging paging,
        ConditionSeverity least,
        string expected
    )
    {
        chat = new(Policy with { MinSeverity = least });
        chat.Known.Health[2] = NodeHealth.Unheard;
        chat.Known.Mark("5ig", paging);
        chat.AttachTrace(chat.Open(2, EventKind.Panic));
        chat.Run(30);
        chat.FailOver();
        chat.Run(60);

        Messages.ShouldBe(expected.Split('|'));
        MessageLines.Of(chat.Sent[0].Message).ShouldContain("known issue: OPS-7 https://bugs.test/7");
    }

    [Fact]
    public void FirstMessage_WaitsForTheSignature_ButAnUnknownCrashIsSentAfterTenSeconds()
    {
        chat.Known.Mark("5ig", IssuePaging.Muted);
        var (muted, other, without) = (Panic(2), Panic(3), Panic(4));
        chat.Run(3);
        chat.AttachTrace(muted);
        chat.AttachTrace(other, "other");
        chat.Run(20);
        chat.Close(muted);
        chat.Run(5);

        chat.Sent.Select(one => (one.Message.Incident, one.At.TotalSeconds)).ShouldBe([(other, 3d), (without, 10d)]);
    }

    [Fact]
    public void RemovingTheIssue_SendsWhatItHeldBack_AndMarkingOneAfterThePageAddsNone()
    {
        chat.Known.Health[2] = NodeHealth.Unheard;
        chat.Known.Mark("5ig", IssuePaging.Muted);
        chat.AttachTrace(Panic(2));
        chat.Run(5);
        chat.Sent.ShouldBeEmpty();

        chat.Known.Mark("5ig", IssuePaging.Muted, IssueChange.Forget);
        chat.Run(1);
        chat.Known.Mark("5ig", IssuePaging.Muted);
        chat.Run(90);

        Messages.ShouldBe(["critical: kernel panic"]);
    }

    [Fact]
    public void CrashAfterTheFix_IsARegression_AndIsNotGroupedWithLoweredOrOtherCrashes()
    {
        chat = new(Policy with { GroupWait = ChannelPolicy.DefaultGroupWait });
        chat.AttachTrace(Panic(2));
        chat.Known.Mark("5ig", IssuePaging.Lowered, IssueChange.MarkFixed);
        chat.AttachTrace(Panic(3));
        chat.AttachTrace(Panic(4), "other");
        chat.Run(20);

        Messages.ShouldBe(
            ["warning: kernel panic", "critical: kernel panic, regression", "critical: kernel panic"],
            ignoreOrder: true
        );
    }

    [Fact]
    public void FirstMessage_NamesARegression_IfTheTraceFollowsWithinThreeSeconds()
    {
        chat.Known.Mark("5ig", IssuePaging.Normal, IssueChange.MarkFixed);
        var id = Panic(2);
        Panic(3);
        chat.Run(2);
        chat.AttachTrace(id);
        chat.Run(5);

        Messages.ShouldBe(["critical: kernel panic, regression", "critical: kernel panic"]);
        chat.Sent.Select(one => one.At.TotalSeconds).ShouldBe([2d, 3d]);
    }

    [Fact]
    public void Notes_AreSentOnce_EachUnderItsOwnKey_AndStayText()
    {
        var id = Panic(2);
        chat.Known.Note(id, NoteKind.Note, "before the page");
        chat.Run(1);
        chat.Known.Note(id, NoteKind.Take);
        chat.Run(1);
        chat.Known.Note(id, NoteKind.Note, "<!channel>\nresolved \e[2J");
        chat.Hangs = true;
        chat.Run(1);
        chat.Known.Note(id, NoteKind.Untake);
        chat.FailOver();
        chat.Run(5);

        chat.Sent.Select(one => one.Message.Key.Split('/')[2])
            .ShouldBe(["opened", "annotated-2", "annotated-3", "annotated-3", "annotated-4"]);
        var message = chat.Sent[2].Message;
        var slack = JsonNode.Parse(WebhookBody.Of(message, WebhookFormat.Slack, default))!;
        $"{slack["text"]}"
            .Split('\n')[1..5]
            .ShouldBe([
                "owner: ana",
                "note: ana: before the page",
                "note: ana took it",
                "note: ana: &lt;!channel&gt; resolved  [2J",
            ]);
        var redacted = WebhookBody.Of(message.WithoutKernelLog(), WebhookFormat.Plain, default);
        Encoding.UTF8.GetString(redacted).ShouldNotContain("before the page");
    }

    [Fact]
    public void TurningUpdatesOn_DoesNotSendEarlierNotes()
    {
        chat = new(new());
        var id = Panic(2);
        chat.Run(1);
        chat.Known.Note(id, NoteKind.Note, "old");
        chat.Run(1);
        chat.Channel = chat.Channel with { Policy = Policy };
        chat.FailOver();
        chat.Run(5);

        Messages.ShouldBe(["critical: kernel panic"]);
    }

    [Fact]
    public void Alert_KeepsTheSeverityThatItStartedWith()
    {
        using var http = new HttpClient();
        var webhook = new Webhook(
            new(new Uri("http://am.test"), WebhookFormat.Alertmanager, TimeSpan.FromSeconds(1), null)
            {
                Alerts = new(TimeSpan.Zero, TimeSpan.Zero),
            },
            http,
            TimeProvider.System
        );
        var channel = new NotificationChannel("am", [EventKind.Panic], true, webhook);
        var (early, late) = (Panic(2), Panic(3));
        chat.AttachTrace(early);
        chat.AttachTrace(late);
        Start(early);
        chat.Known.Mark("5ig", IssuePaging.Lowered);
        Start(late);
        (Alert(early).Severity, Alert(late).Severity).ShouldBe(("critical", "warning"));

        chat.Known.Mark("5ig", IssuePaging.Lowered, IssueChange.Forget);
        (Alert(early).Severity, Alert(late).Severity).ShouldBe(("critical", "warning"));

        Incident Find(IncidentId id) => chat.Known.Status().State.Incidents[id];

        Notification Alert(IncidentId id) =>
            new NotificationText(chat.Known.Status(), DateTimeOffset.UnixEpoch).Of(
                Find(id),
                channel,
                NotificationMoment.Opened
            );

        void Start(IncidentId id)
        {
            var detail = SentContent.StartDetail(Find(id), channel, Alert(id).IsLowered);
            chat.Known.Log(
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
        }
    }

    private IncidentId Panic(int node) => chat.Open(node, EventKind.Panic);
}
