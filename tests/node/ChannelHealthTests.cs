using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>Channels that are dead or far behind, in health and in the metric.</summary>
public sealed class ChannelHealthTests : TimeProvider
{
    private readonly Known known = new(3);
    private readonly ChannelHealth health;
    private TimeSpan now;
    private ulong msgid;

    public ChannelHealthTests()
    {
        health = new(this);
        known.Log(new EntryPayload.ChannelDeclared("chat"));
        known.Log(new EntryPayload.ChannelDeclared("pager"));
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    private List<HealthProblem> Problems => [.. health.Problems(known.Status())];

    [Fact]
    public void AuditChannel_IsShownWhileItWaitsForTheArchive_AndForADayOnceItIsRemoved()
    {
        known.Log(new EntryPayload.ChannelDeclared("siem") { Topics = [new("audit", new(2))] });
        known.Log(new EntryPayload.Audited("rotate", Known.Node(2), "", new("ana", "", 1)));
        for (var attempt = 0; attempt < 7; attempt++)
        {
            Problems.ShouldBeEmpty();
            now += TimeSpan.FromSeconds(5);
            health.NoteAuditWait(new(2), "It is behind.");
        }

        Problems
            .ShouldHaveSingleItem()
            .Message.ShouldBe("channel siem waits for the audit entries after entry 2 (It is behind)");

        var removal = known.Log(new EntryPayload.ChannelDeclared("siem") { Topics = [new("bookmark-audit", new(2))] });
        known.Times[removal] = GetUtcNow().ToUnixTimeMilliseconds();
        Problems.ShouldHaveSingleItem().Code.ShouldBe("notification_dropped");
        now += TimeSpan.FromDays(1);
        Problems.ShouldBeEmpty();
    }

    [Fact]
    public void GivenUpMessage_IsShownBehindAStorm_UntilOneSucceeds()
    {
        Record(Open(), NotificationStage.Failed);
        var last = Enumerable.Range(0, 600).Select(_ => Open()).ToList()[^1];
        now += TimeSpan.FromHours(2);

        Problems.ShouldHaveSingleItem().Message.ShouldBe("channel pager was not notified of incident 3: HTTP 503");
        Metric().ShouldBe(["chat 1", "pager 0"]);
        Record(last, NotificationStage.Sent);
        Metric().ShouldBe(["chat 1", "pager 1"]);
    }

    [Fact]
    public void MessageThatIsBeingRetried_IsShownAfter30Seconds_AndAsDroppedOnceItsChannelIsRemoved()
    {
        var id = Open();
        Record(id, NotificationStage.Started);
        now += TimeSpan.FromSeconds(29);
        Problems.ShouldBeEmpty();

        now += TimeSpan.FromSeconds(1);
        Problems.ShouldHaveSingleItem().Code.ShouldBe("notification_failed");
        health.NoteFailure(Failure());
        Problems.ShouldHaveSingleItem().Message.ShouldEndWith("is being retried: HTTP 401");

        known.Log(new EntryPayload.ChannelDeclared("pager") { Topics = [] });
        Problems
            .ShouldHaveSingleItem()
            .Message.ShouldBe("channel pager was removed or renamed before it accepted the notification of incident 3");
        Metric().ShouldBe(["chat 1"]);

        known.Log(new EntryPayload.Closed(id, CloseReason.Rebooted, ""));
        Problems.ShouldBeEmpty();
    }

    [Fact]
    public void Backlog_IsShownAfterTwoMinutes_AndItsLossesForAnHour()
    {
        health.NoteBacklog("chat", 596, TimeSpan.FromMinutes(1));
        Problems.ShouldBeEmpty();
        now += TimeSpan.FromMinutes(1);
        Problems.ShouldHaveSingleItem().Message.ShouldBe("channel chat is over 2 minutes behind, with 596 queued");
        Metric().ShouldBe(["chat 0", "pager 1"]);

        health.NoteExpired("chat");
        health.NoteBacklog("chat", 0, TimeSpan.Zero);
        Problems.ShouldHaveSingleItem().Message.ShouldContain("expired unsent");
        now += TimeSpan.FromHours(1);
        Problems.ShouldBeEmpty();
    }

    [Fact]
    public void AlertmanagerThatFailsTwoResends_IsShownWhileItKeepsFailing()
    {
        health.NoteFailure(Failure() with { IsResend = true });
        now += TimeSpan.FromSeconds(30);
        Problems.ShouldBeEmpty();
        health.NoteFailure(Failure() with { IsResend = true });
        Problems.ShouldHaveSingleItem().Code.ShouldBe("notification_delayed");
        now += TimeSpan.FromMinutes(1);
        Problems.ShouldBeEmpty();
    }

    public override long GetTimestamp() => now.Ticks;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch + now;

    private static FailedTry Failure()
    {
        var message = new Notification
        {
            Channel = "pager",
            Moment = NotificationMoment.Opened,
            Cluster = "test",
            ClusterId = default,
            Incident = default,
            Node = "n02",
            Kind = EventKind.Panic,
            At = default,
            Master = "n01",
        };
        return new(message, 1, TimeSpan.FromSeconds(30), "HTTP 401");
    }

    private IncidentId Open() =>
        new(new LogIndex(known.Open(2, EventKind.Panic, Known.Report(1, 2, EventKind.Panic, ++msgid))));

    private void Record(IncidentId id, NotificationStage stage)
    {
        var entry = new EntryPayload.Notified(
            id,
            "pager",
            NotificationMoment.Opened,
            stage,
            1,
            Known.Node(1),
            1,
            "HTTP 503"
        );
        known.Times[known.Log(entry)] = GetUtcNow().ToUnixTimeMilliseconds();
    }

    private IEnumerable<string> Metric() =>
        Measure
            .All.Single(measure => measure.PrometheusName == "clusterras_channel_healthy")
            .Take(known.Status() with { Problems = [.. Problems] }, "")
            .Select(sample => $"{sample.Labels[0].Value} {(int)sample.Value}");
}
