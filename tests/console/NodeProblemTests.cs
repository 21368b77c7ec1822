using ClusterRas.Console.View;
using ClusterRas.Protocol;

namespace ClusterRas.Console.Tests;

public sealed class NodeProblemTests
{
    private static readonly AuditDetails Anna = new("anna", "", 1);

    [Fact]
    public void UnhealthyNodes_AreNamedWithTheirLabels_UnlessInMaintenance()
    {
        var site = new KnownSite(9);
        var panic = site.Panic(1);
        site.Known.Times[panic] = 150_000;
        site.Missed[2] = site.Missed[3] = AgentState.Refused;
        site.Reporting[4] = PanicReportingState.SelfTestFailed;
        site.Reporting[5] = PanicReportingState.Disabled;
        var quarantine = site.Known.Log(
            new EntryPayload.Opened(Known.Node(2), default, 0, EventKind.Condition, null, 0, null, [])
            {
                Condition = Condition.OfQuarantine(""),
            }
        );
        site.Known.Log(new EntryPayload.Muted(KnownSite.Agent(3), [], long.MaxValue, true, Anna));
        site.Known.Log(
            new EntryPayload.NodesLabelled(
                KnownSite.Agents(4, 5),
                [new("2nd-nic", "up"), new("label-severity", "a"), new("rack", "r1"), new("severity", "low")],
                Anna
            )
        );

        Series(site.Status())
            .ShouldBe(
                [
                    "node=cn1 problem=state state=panicked notification=none storm=2",
                    "node=cn2 problem=state state=agent_down",
                    "node=cn4 problem=panic_reporting state=self_test_failed label_2nd_nic=up label_label_severity=a rack=r1 label_severity=low",
                    $"node=n02 problem=condition condition=quarantine severity=critical notification=none storm={quarantine}",
                ],
                ignoreOrder: true
            );
    }

    [Theory]
    [InlineData(EventKind.Panic, "kind=Panic; alert storm=1", NotificationStage.Sent, "alertmanager")]
    [InlineData(EventKind.Panic, "kind=Panic; alert storm=1", NotificationStage.Failed, "none")]
    [InlineData(EventKind.Panic, "kind=Panic; awaits=Dump", NotificationStage.Sent, "other")]
    // Only the alert for an overdue reboot is critical.
    [InlineData(EventKind.KernelReboot, "kind=KernelReboot; alert storm=1", NotificationStage.Sent, "none")]
    public void Notification_SaysWhetherAlertmanagerHasIt(
        EventKind kind,
        string start,
        NotificationStage outcome,
        string expected
    )
    {
        var known = new Known();
        known.Join(2);
        var id = new IncidentId(new(known.Open(2, kind, Known.Report(3, 2, kind))));
        var started = new EntryPayload.Notified(
            id,
            "a",
            NotificationMoment.Opened,
            NotificationStage.Started,
            1,
            Known.Node(1),
            1,
            start
        );
        known.Log(started);
        known.Log(started with { Stage = outcome, Detail = "" });

        Series(known.Status()).ShouldHaveSingleItem().ShouldContain($"notification={expected} ");
    }

    [Fact]
    public void MutedFailure_IsMarked()
    {
        var site = new KnownSite(1);
        site.Known.Log(new EntryPayload.Muted(KnownSite.Agent(1), [EventKind.Panic], long.MaxValue, false, Anna));
        site.Panic(1);

        Series(site.Status()).ShouldHaveSingleItem().ShouldContain("notification=muted");
    }

    [Theory]
    [InlineData(IssuePaging.Normal, 1, "none")]
    [InlineData(IssuePaging.Lowered, 1, "lowered")]
    [InlineData(IssuePaging.Muted, 1, "muted")]
    [InlineData(IssuePaging.Lowered, 21, "none")]
    [InlineData(IssuePaging.Muted, 21, "none")]
    public void KnownCrash_IsMarked_UntilTheNodeIsOverdue(IssuePaging paging, int minutesAgo, string expected)
    {
        var known = new Known();
        known.Join(2);
        var id = known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic));
        known.Times[id] = Fabric.ClusterTime.UnixMs - (minutesAgo * 60_000);
        var trace = new Attachment(AttachmentTypes.StackTrace, AttachmentSources.Kdump, 0, "") { Signature = "5ig" };
        known.Log(new EntryPayload.Attached(new(new(id)), trace, default));
        known.Mark("5ig", paging);

        Series(known.Status()).ShouldHaveSingleItem().ShouldContain($"notification={expected} ");
    }

    [Fact]
    public void AtTheBound_TheNewestFailureAndOtherStatesAreStillNamed()
    {
        var site = new KnownSite(200);
        Enumerable.Range(1, 199).ToList().ForEach(number => site.Panic(number));
        site.Reporting[200] = PanicReportingState.ModuleMissing;

        var series = Series(site.Status());

        series.Count.ShouldBe(NodeProblemSeries.SeriesMax + 1);
        series.ShouldContain(one => one.StartsWith("node=cn199 ", StringComparison.Ordinal));
        series.ShouldContain(one => one.StartsWith("node=cn200 ", StringComparison.Ordinal));
    }

    /// <summary>OpenTelemetry keeps at most 2,000 series of a metric.</summary>
    [Fact]
    public async Task SeriesThatHaveEnded_LeaveRoomForNewOnes()
    {
        using var endpoint = new PrometheusEndpoint("1");
        var site = new KnownSite(NodeProblemSeries.SeriesMax);
        Enumerable.Range(1, NodeProblemSeries.SeriesMax).ToList().ForEach(number => site.Panic(number));
        foreach (var round in Enumerable.Range(1, 100))
        {
            var agents = KnownSite.Agents(1, NodeProblemSeries.SeriesMax);
            site.Known.Log(new EntryPayload.NodesLabelled(agents, [new("round", $"{round}")], Anna));

            var text = await endpoint.TextAsync(site.Status());

            (text.Split($"round=\"{round}\"").Length - 1).ShouldBe(NodeProblemSeries.SeriesMax, $"round {round}");
        }
    }

    private static List<string> Series(NodeStatus status) =>
        [
            .. new NodeProblemSeries(status)
                .Samples()
                .Select(sample =>
                    string.Join(
                        ' ',
                        sample.Labels.Where(label => label.Value != "").Select(label => $"{label.Name}={label.Value}")
                    )
                ),
        ];
}
