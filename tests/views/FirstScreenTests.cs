using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

/// <summary>The figures and advice at the top of an incident's page.</summary>
public sealed class FirstScreenTests
{
    private static readonly Attachment Trace = new("stack-trace", "kdump", 1, "") { Cause = "oops", Signature = "ab" };

    private readonly Known known = new(3);

    public FirstScreenTests()
    {
        known.Join(2);
        known.Join(3);
    }

    [Fact]
    public void ModuleAndCrashKernel_BothReport_AndTheFirstCounts()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportOrigin.KernelModule), 34_990);
        Ack(id, Report(1, ReportOrigin.KernelModule), 34_976);
        Repeat(id, Report(2, ReportOrigin.KernelModule), 34_970);
        Repeat(id, Report(1, ReportOrigin.CrashKernel), 20_600);
        Repeat(id, Report(2, ReportOrigin.CrashKernel), 20_600);

        var page = Page(id);

        AckWindow.Of(page.Incident).ShouldBe(new(35_001, 11, 34_976));
        IncidentTimeline
            .Of(page)
            .Where(step => !step.IsRoutine)
            .Select(step => step.What)
            .ShouldBe(["report", "ack", "report"]);
    }

    [Fact]
    public void ModuleThatDoesNotWait_StillGivesTheTimeOfRecording()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportOrigin.KernelModule) with { WindowMs = null });
        Repeat(id, Report(1, ReportOrigin.CrashKernel), 20_600);

        AckWindow.Of(Page(id).Incident).ShouldBe(new(35_001, 120, 20_600));
    }

    [Theory]
    [InlineData("Fatal exception (Oops at f+0x1/0x2)", "netconsole", "oops")]
    [InlineData("", "netconsole", "oops")]
    [InlineData("VFS: Unable to mount root fs", "netconsole", "VFS: Unable to mount root fs")]
    [InlineData("Fatal exception", "qmp", "Fatal exception")]
    public void NetconsoleGivesTheCause_UnlessThePanicMessageNamesOne(string message, string source, string cause)
    {
        var id = known.Open(
            3,
            EventKind.Panic,
            Known.Report(1, 3, EventKind.Panic, detail: new EventDetail.Text(message))
        );
        Attach(
            id,
            Trace with
            {
                Type = source == "qmp" ? "hypervisor" : Trace.Type,
                Source = source,
                IsUnauthenticated = true,
            }
        );

        var page = Page(id);

        (page.Incident.Cause, page.Incident.CauseUnauthenticated).ShouldBe((cause, cause == "oops"));
        page.Incident.Attachments[0].Cause.ShouldBe("oops");
    }

    [Fact]
    public void Drill_DoesNotReadAsAFailure()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportOrigin.Drill));
        Page(id).Severity.ShouldBe(V1.ConditionSeverity.Info);
        known.Log(new EntryPayload.Closed(Id(id), CloseReason.Contradicted, ""));

        var page = Page(id);

        page.Title.ShouldBe("panic of n03 (drill)");
        IncidentTimeline.Of(page)[^1].Text.ShouldBe("the drill finished");
        page.Incident.NextStep.ShouldStartWith("None");
    }

    [Theory]
    [InlineData(CloseReason.HeardAgain, 70_000, 60_120L)]
    [InlineData(CloseReason.HeardAgain, 5_000, null)]
    [InlineData(CloseReason.Operator, 70_000, null)]
    public void Downtime_IsKnownOnlyWhenTheNodeCameBack(CloseReason reason, long closedAt, long? downtime)
    {
        var id = known.Open(3, EventKind.Silent, null);
        known.Times[id] = 10_000;
        known.Times[known.Log(new EntryPayload.Closed(Id(id), reason, ""))] = closedAt;

        ((long?)IncidentAccount.DowntimeMs(Page(id).Incident)).ShouldBe(downtime);
    }

    [Fact]
    public void NextStep_FollowsTheIncident()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportOrigin.KernelModule));
        Next().Text.ShouldStartWith("Wait for n03 to reboot");
        Repeat(id, Report(1, ReportOrigin.CrashKernel), 20_000);
        Next().Text.ShouldEndWith("would lose the dump.");
        known.Join(3, bootCounter: 2);
        Next().Command.ShouldBe("rasctl doctor");
        Attach(id, Trace);
        Next().Command.ShouldBe($"rasctl events export {id}");

        var again = known.Log(
            new EntryPayload.Opened(Known.Node(3), Known.BootOf(3, 2), 0, EventKind.Silent, null, 0, null, [])
        );
        Attach(again, Trace);
        Next().Command.ShouldBe($"rasctl events show {again}");
        known.Join(3, bootCounter: 3);
        Next().Command.ShouldStartWith("rasctl nodes quarantine n03");
        Attach(known.Open(2, EventKind.Silent, null), Trace);
        Next().Text.ShouldStartWith("2 nodes had this crash");

        NextStep Next() => new(Page(id).Incident.NextStep, Page(id).Incident.NextCommand);
    }

    [Fact]
    public void NextStep_OfAnUnresponsiveNode_FollowsItsBmc()
    {
        var id = known.Open(3, EventKind.Silent, null);
        Page(id).Incident.NextStep.ShouldEndWith("It may still be running.");
        Attach(id, new(AttachmentTypes.Power, "ipmi", 1, "") { Name = "off" });
        Page(id).Incident.NextCommand.ShouldBe("rasctl power status n03");
        Attach(id, new(AttachmentTypes.Action, "policy", 1, "") { Name = ActionNames.PowerCycle });
        Page(id).Incident.NextStep.ShouldStartWith("Recovery has tried");
    }

    [Fact]
    public void Crash_ShowsEachEarlierConditionOfItsNodeOnce_AndAConditionIsNoOutage()
    {
        var sick = new SickSite(racks: 3);
        var flapping = new Condition("check", "nfs", ConditionSeverity.Warning, "slow", ConditionClearing.Check);
        sick.Site.Known.Log(
            new EntryPayload.ConditionChanged(
                Id(sick.Set(42, flapping)),
                flapping with
                {
                    Boot = Known.BootOf(KnownSite.Agent(42).Value + 1).Id,
                },
                true,
                ""
            )
        );
        sick.Set(42, flapping);
        var panic = sick.Site.Panic(42);
        sick.Set(42, Condition.OfQuarantine("later"));
        var status = sick.Site.Status();

        Page(panic, status).Incident.PrecedingConditions.Select(row => row.Condition.Type).ShouldBe(["oops", "check"]);
        var condition = Page(sick.DiskError, status);
        condition.Title.ShouldBe("cn100 reported the warning condition disk");
        IncidentTimeline.Of(condition).ShouldBeEmpty();
    }

    [Fact]
    public void ConditionsIncident_IsActiveUntilItIsCleared()
    {
        var sick = new SickSite(racks: 3);
        var gpu = new Condition("gpu-failed", "", ConditionSeverity.Critical, "Xid 79", ConditionClearing.Reboot);
        var id = sick.Set(7, gpu);
        var active = Page(id, sick.Site.Status());
        sick.Site.Known.Log(new EntryPayload.ConditionChanged(new(new(id)), gpu, true, "anna"));
        var cleared = Page(id, sick.Site.Status());

        (active.Incident.ConditionRecord.Active, active.Severity, active.Ending).ShouldBe(
            (true, V1.ConditionSeverity.Critical, "active")
        );
        (cleared.Incident.ConditionRecord.ClearedBy, cleared.Severity, cleared.Ending).ShouldBe(
            ("anna", V1.ConditionSeverity.Unspecified, "cleared")
        );
    }

    [Fact]
    public void SameCrash_NamesWhatAllShare_ButNotWhatIsUnknown()
    {
        var sick = new SickSite(racks: 3);
        Crash(1, new("6.1", 0, "R650", "")).ShouldBe("");
        Crash(2, new("6.1", 0, "R650", "")).ShouldBe("all on kernel 6.1 and model R650");
        Crash(3, new("6.1", 0, "R660", "")).ShouldBe("all on kernel 6.1");
        Crash(4, null).ShouldBe("");

        string Crash(int number, BootDetails? boot)
        {
            var agent = KnownSite.Agent(number);
            if (boot is not null)
            {
                sick.Site.Known.Log(
                    new EntryPayload.BootDescribed(agent, Known.BootOf(agent.Value + 1).Id, boot, 60_000)
                );
            }

            var id = sick.Site.Panic(number);
            var trace = new Attachment("stack-trace", "kdump", 1, "") { Cause = "oops", Signature = "ab" };
            sick.Site.Known.Log(new EntryPayload.Attached(new(new(id)), trace, default));
            var group = Page(id, sick.Site.Status()).Incident.SameCrash;
            return EvidenceView.Shared(group.Kernel, group.Model);
        }
    }

    [Fact]
    public void Copies_AreThoseThatBroughtTheReportHere_ByRailAndRelay()
    {
        var report = Report(2, ReportOrigin.KernelModule);
        var id = known.Open(3, EventKind.Panic, report, 34_000);
        Page(id).Incident.Reports[0].Copies.ShouldBeEmpty();

        var links = ImmutableSortedDictionary<LinkId, int>.Empty.Add(Link(2, 0), 2).Add(Link(3, 1), 1);
        known.Frames = known.Frames.Add(report.Id, links);

        Page(id)
            .Incident.Reports[0]
            .Copies.Select(one => $"{one.ByNodeName} {one.Die} {one.Count}")
            .ShouldBe(["n02 0 2", "n03 1 1"]);

        static LinkId Link(int number, int die) => new(Known.Node(number), new Die(die), TransportKind.Grpc);
    }

    [Fact]
    public void Notifications_AreTheNewestOfEachChannelAndMoment()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportOrigin.KernelModule));
        foreach (
            var (stage, attempt) in new[]
            {
                (NotificationStage.Started, 1),
                (NotificationStage.Started, 2),
                (NotificationStage.Sent, 2),
            }
        )
        {
            known.Log(
                new EntryPayload.Notified(
                    Id(id),
                    "pager",
                    NotificationMoment.Opened,
                    stage,
                    attempt,
                    Known.Node(2),
                    7,
                    ""
                )
            );
        }

        Page(id).Incident.Notices.Select(one => (one.Stage, one.Attempt)).ShouldBe([(V1.NoticeStage.Sent, 2u)]);
    }

    private static IncidentId Id(long index) => new(new LogIndex(index));

    private static EventReport Report(int witness, ReportOrigin source)
    {
        var report = Known.Report(witness, 3, EventKind.Panic);
        return report with { Id = report.Id with { Origin = source } };
    }

    private void Attach(long id, Attachment attachment) =>
        known.Log(new EntryPayload.Attached(Id(id), attachment, default));

    private void Ack(long id, EventReport report, long leftMs) =>
        known.Log(new EntryPayload.Released(Id(id), report.Id, Verdict.Recorded, ReleaseOutcome.Acked, leftMs));

    private void Repeat(long id, EventReport report, long leftMs)
    {
        known.Log(new EntryPayload.Reported(Id(id), report, 35_001 - leftMs, leftMs));
        Ack(id, report, leftMs);
    }

    private IncidentAccount Page(long id, NodeStatus? status = null)
    {
        status ??= known.Status();
        var account = IncidentAccount.Of(status, status.State.Incidents[Id(id)]);
        var context = IncidentContext.Of(status.State, status.State.Incidents[Id(id)]);
        EvidenceView.WriteContext(status, context, account.Incident, new(status.Nodes.NameOf, ""));
        return account;
    }
}
