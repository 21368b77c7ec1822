using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;
using Kind = ClusterRas.Protocol.EventKind;
using Moment = ClusterRas.Protocol.NotificationMoment;
using Reason = ClusterRas.Protocol.CloseReason;
using Stage = ClusterRas.Wire.V1.NoticeStage;

namespace ClusterRas.Daemon.Tests;

/// <summary>What we send to Alertmanager, judged by a real one.</summary>
public sealed class AlertmanagerTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 4, control: 3);
    private readonly Receiver pager = new();
    private Alertmanager? alertmanager;

    public void Dispose()
    {
        alertmanager?.Dispose();
        cluster.Dispose();
        pager.Dispose();
    }

    [Fact]
    public async Task Panic_FiresThereUnderItsLabels_UntilTheNodeIsBack()
    {
        var there = await StartAlertmanagerAsync();
        var victim = cluster[4];
        await StartClusterAsync(("min_firing_ms", 1));
        await cluster.AckedAsync(victim.Kernel.Tell(RealCluster.Panic(victim.Number)));
        victim.Kill();

        await cluster.UntilAsync("the alert is there", async () => (await there.AlertsAsync()).Count == 1);
        var incident = (await cluster.SameOnAllAsync("it", list => list.Count == 1))[0];
        var alert = (await there.AlertsAsync())[0];
        Labels(alert)
            .ShouldBe(
                $"alertname=ClusterRasIncident cluster=real incident={incident.Id} kind=panic node=n4 severity=critical storm={incident.Id}"
            );
        alert.GetProperty("status").GetProperty("state").GetString().ShouldBe("active");
        var annotations = alert.GetProperty("annotations");
        annotations.GetProperty("summary").GetString().ShouldBe($"n4 of real: kernel panic (incident {incident.Id})");
        annotations.GetProperty("severity").GetString().ShouldBe("critical");
        (Time(alert, "endsAt") - Time(alert, "startsAt")).TotalDays.ShouldBe(7, tolerance: 0.1);
        await PagedAsync("firing");

        victim.NewBoot();
        victim.Start();
        await cluster.UntilAsync("the alert is gone", async () => (await there.AlertsAsync()).Count == 0);
        var resolved = await PagedAsync("resolved");
        Labels(resolved).ShouldBe(Labels(alert));
        resolved
            .GetProperty("annotations")
            .GetProperty("summary")
            .GetString()
            .ShouldBe($"n4 of real: resolved, back after a reboot (incident {incident.Id})");
        await cluster.SameOnAllAsync("that it was told twice", list =>
            list is [{ Notices.Count: 2 }]
            && list[0].Notices.All(one => one.Stage == Stage.Sent && one.Detail == "HTTP 200, 1 try")
        );
        (await there.MetricAsync("alertmanager_alerts_invalid_total{version=\"v2\"}"))
            .ShouldHaveSingleItem()
            .ShouldEndWith(" 0");
    }

    /// <summary>Alertmanager keeps the later of two ends, unless the new one has passed by its own clock.</summary>
    [Theory]
    [InlineData(30)]
    [InlineData(-30)]
    public async Task EndByAClockThatIsAheadOrBehind_IsAnEnd(int aheadSeconds)
    {
        var there = await StartAlertmanagerAsync();
        var now = DateTimeOffset.UtcNow.AddSeconds(aheadSeconds);
        var opened = new Notification
        {
            Channel = "alertmanager",
            Moment = Moment.Opened,
            Cluster = "real",
            ClusterId = new ClusterId(1),
            Incident = new IncidentId(new LogIndex(7)),
            Node = "n4",
            Kind = Kind.Panic,
            At = now - AlertTiming.Default.MinFiring,
            Master = "n1",
        };
        (await there.PostAsync(WebhookBody.Of(opened, WebhookFormat.Alertmanager, now))).ShouldBe(HttpStatusCode.OK);
        await cluster.UntilAsync("the alert is there", async () => (await there.AlertsAsync()).Count == 1);

        // It tells no end of what it has not told yet, and lists an alert before it tells it.
        await PagedAsync("firing");

        var closed = opened with { Moment = Moment.Closed, Ended = Reason.Rebooted };
        (await there.PostAsync(WebhookBody.Of(closed, WebhookFormat.Alertmanager, now))).ShouldBe(HttpStatusCode.OK);
        await cluster.UntilAsync("the alert is gone", async () => (await there.AlertsAsync()).Count == 0);
        await PagedAsync("resolved");
    }

    [Fact]
    public async Task PanicThatClosesWithinGroupWait_StillPages_WithItsTrueStart()
    {
        await StartAlertmanagerAsync(groupWaitSeconds: 2);
        await StartClusterAsync(("min_firing_ms", 5000));
        var before = DateTimeOffset.UtcNow;
        await cluster.AckedAsync(cluster[4].Kernel.Tell(RealCluster.Panic(4)));
        var after = DateTimeOffset.UtcNow;
        await CloseAsync();

        Time(await PagedAsync("firing"), "startsAt").ShouldBeInRange(before.AddSeconds(-1), after.AddSeconds(1));
        Time(await PagedAsync("resolved"), "startsAt").ShouldBeInRange(before.AddSeconds(-1), after.AddSeconds(1));
    }

    [Fact]
    public async Task Alert_SurvivesOutagesEscalationAndFailover_AndStillResolves()
    {
        var port = new Uri((await StartAlertmanagerAsync()).Webhook).Port;
        await StartClusterAsync(("min_firing_ms", 1), ("resend_ms", 200), ("give_up_ms", 1));
        StopAlertmanager();
        await cluster.AckedAsync(cluster[4].Kernel.Tell(RealCluster.Reboot(4)));
        await cluster.SaidAsync(cluster[1], "notice.failed");
        await StartAlertmanagerAsync(port: port);
        await FiringAsync("kind=reboot node=n4 severity=warning");

        await cluster.AckedAsync(cluster[4].Kernel.Tell(RealCluster.Panic(4)));
        cluster[4].Kill();
        await FiringAsync("kind=panic node=n4 severity=critical");
        await PagedAsync("firing");

        StopAlertmanager();
        (await (await cluster.MasterAsync()).StopAsync()).ShouldBe(0);
        await StartAlertmanagerAsync(port: port);
        await FiringAsync("kind=panic node=n4 severity=critical");

        await CloseAsync();
        await NoneFiringAsync();
    }

    [Fact]
    public async Task RebootThatNeverEnds_FiresAsCritical_UntilTheNodeIsBack()
    {
        var there = await StartAlertmanagerAsync();
        var path = Path.Combine(cluster.Folder, "overdue.json");
        await File.WriteAllTextAsync(
            path,
            $$"""
            { "version": 1, "reboot_timeout_ms": 1, "console_url": "https://ras.test/lab/", "channels": [
              { "name": "am", "webhook": "{{there.Webhook}}", "format": "alertmanager", "events": ["panic", "silent"], "min_firing_ms": 1 } ] }
            """
        );
        cluster.Nodes.ToList().ForEach(node => node.Options.AddRange(["--notifications", path]));
        var master = await cluster.StartAsync();
        await cluster.UntilAsync("level 5", async () => await master.StatusAsync() is { FeatureLevel.Level: >= 5 });

        await cluster.AckedAsync(cluster[4].Kernel.Tell(RealCluster.Reboot(4)));
        cluster[4].Kill();

        await FiringAsync("kind=reboot node=n4 severity=critical");
        var alert = (await there.AlertsAsync())[0];
        alert
            .GetProperty("annotations")
            .GetProperty("summary")
            .GetString()
            .ShouldStartWith("n4 of real: not back after a reboot");
        alert.GetProperty("generatorURL").GetString().ShouldStartWith("https://ras.test/lab/#/incidents/");
        cluster[4].NewBoot();
        cluster[4].Start();
        await NoneFiringAsync();
    }

    /// <summary>Explicit, because the first run builds release 0.1.0.</summary>
    [Fact(Explicit = true)]
    public async Task AlertOfThePreviousRelease_KeepsItsLabels_AndResolvesAfterTheUpgrade()
    {
        var there = await StartAlertmanagerAsync();
        var previous = (await Release.GetAsync(Release.Last)).Rasd;
        cluster.Nodes.ToList().ForEach(node => node.Around = previous);
        await StartClusterAsync();
        await cluster.AckedAsync(cluster[4].Kernel.Tell(RealCluster.Panic(4)));
        cluster[4].Kill();
        await cluster.SaidAsync(cluster[1], "notice.recorded");
        var original = (await there.AlertsAsync()).ShouldHaveSingleItem();

        await WriteChannelAsync(("min_firing_ms", 1));
        foreach (var node in cluster.Live.ToList())
        {
            await node.StopAsync();
            node.Around = [];
            node.Start();
            await cluster.MasterAsync();
        }

        await cluster.UntilAsync("a resend", async () =>
            Time((await there.AlertsAsync())[0], "endsAt") > Time(original, "endsAt")
        );
        Labels((await there.AlertsAsync()).ShouldHaveSingleItem()).ShouldBe(Labels(original));
        await CloseAsync();
        await NoneFiringAsync();
    }

    private Task FiringAsync(string labels) =>
        cluster.UntilAsync($"only {labels} fires", async () =>
            await alertmanager!.AlertsAsync() is [var alert] && Labels(alert).Contains(labels, StringComparison.Ordinal)
        );

    private Task NoneFiringAsync() =>
        cluster.UntilAsync("no alert fires", async () => await alertmanager!.AlertsAsync() is []);

    private async Task CloseAsync()
    {
        var master = await cluster.MasterAsync();
        var incident = (await cluster.UntilAsync("the incidents", master.IncidentsAsync)).Single(one =>
            one.Kind == Wire.V1.EventKind.Panic
        );
        await master.Operator.CloseIncidentAsync(
            new() { Id = incident.Id, By = "test" },
            deadline: DateTime.UtcNow + RealCluster.Patience
        );
    }

    private void StopAlertmanager()
    {
        alertmanager!.Dispose();
        alertmanager = null;
    }

    private async Task<string> WriteChannelAsync(params (string Name, int Value)[] settings)
    {
        var path = Path.Combine(cluster.Folder, "notifications.json");
        var channel = new JsonObject
        {
            ["name"] = "alertmanager",
            ["webhook"] = alertmanager!.Webhook,
            ["format"] = "alertmanager",
            ["events"] = new JsonArray("panic", "reboot"),
        };
        foreach (var (name, value) in settings)
        {
            channel[name] = value;
        }

        await File.WriteAllTextAsync(
            path,
            new JsonObject { ["version"] = 1, ["channels"] = new JsonArray(channel) }.ToJsonString()
        );
        return path;
    }

    private async Task StartClusterAsync(params (string Name, int Value)[] settings)
    {
        var path = await WriteChannelAsync(settings);
        foreach (var node in cluster.Nodes)
        {
            node.Options.AddRange(["--notifications", path]);
        }

        await cluster.StartAsync();
        await cluster.UntilAsync("the channel is declared", async () =>
            (await cluster[1].Operator.ListMutesAsync(new ListMutesRequest(), RealNode.Soon)).Channels.Count == 1
        );
    }

    private async Task<Alertmanager> StartAlertmanagerAsync(int groupWaitSeconds = 0, int port = 0)
    {
        Assert.SkipWhen(Alertmanager.WhyNot is not null, Alertmanager.WhyNot ?? "");
        var started = alertmanager = new Alertmanager(cluster.Folder, $"{pager.Address}/pager", groupWaitSeconds, port);
        await cluster.UntilAsync("Alertmanager answers", started.IsReadyAsync);
        return started;
    }

    /// <summary>The alert as Alertmanager has told it in turn.</summary>
    private async Task<JsonElement> PagedAsync(string status)
    {
        var found = await cluster.UntilAsync($"the pager is told that it is {status}", () =>
            Task.FromResult(pager.All.FirstOrDefault(one => one.Body.GetProperty("status").GetString() == status))
        );
        return found.Body.GetProperty("alerts")[0];
    }

    private static DateTimeOffset Time(JsonElement alert, string member) =>
        alert.GetProperty(member).GetDateTimeOffset();

    private static string Labels(JsonElement alert) =>
        string.Join(
            ' ',
            alert
                .GetProperty("labels")
                .EnumerateObject()
                .OrderBy(label => label.Name, StringComparer.Ordinal)
                .Select(label => $"{label.Name}={label.Value}")
        );
}
