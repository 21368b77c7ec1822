using ClusterRas.Console.View;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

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
    public void ModuleAndCrashKernel_AreTwoWitnesses_AndTheFirstReportCounts()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportDoor.KernelModule), 34_990);
        Ack(id, Report(1, ReportDoor.KernelModule), 34_976);
        Repeat(id, Report(2, ReportDoor.KernelModule), 34_970);
        Repeat(id, Report(1, ReportDoor.CrashKernel), 20_600);
        Repeat(id, Report(2, ReportDoor.CrashKernel), 20_600);

        var page = Page(id);

        page.Window.ShouldBe(new(35_001, 34_990, 34_976));
        page.Summary.Sentence.ShouldBe("n03 panicked, 2 witnesses, 2 acked");
        page.Evidence.Single(slot => slot.Name == "ack").Text.ShouldBe("2 witnesses");
        page.Story.Where(step => !step.Routine).Select(step => step.What).ShouldBe(["word", "ack", "word"]);
    }

    [Fact]
    public void ModuleThatDoesNotWait_StillGivesTheTimeOfRecording()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportDoor.KernelModule) with { WindowMs = null });
        Repeat(id, Report(1, ReportDoor.CrashKernel), 20_600);

        Page(id).Window.ShouldBe(new(35_001, 35_001 - 120, 20_600));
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
            Known.Word(1, 3, EventKind.Panic, detail: new EventDetail.Text(message))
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

        (page.Summary.Cause, page.Summary.CauseUnauthenticated).ShouldBe((cause, cause == "oops"));
        page.Findings!.Attachments[0].Cause.ShouldBe("oops");
    }

    [Fact]
    public void Drill_DoesNotReadAsAFailure()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportDoor.Drill));
        known.Log(new EntryPayload.Closed(Id(id), CloseReason.Contradicted, ""));

        var page = Page(id);

        page.Summary.Sentence.ShouldBe("panic of n03 (drill)");
        page.Story[^1].Text.ShouldBe("the drill finished");
        page.Findings!.NextStep!.Text.ShouldStartWith("None");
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

        Page(id).Summary.DowntimeMs.ShouldBe(downtime);
    }

    [Fact]
    public void NextStep_FollowsTheIncident()
    {
        var id = known.Open(3, EventKind.Panic, Report(1, ReportDoor.KernelModule));
        Next().Text.ShouldStartWith("Wait for n03 to reboot");
        Repeat(id, Report(1, ReportDoor.CrashKernel), 20_000);
        Next().Text.ShouldEndWith("would lose the dump.");
        known.Join(3, tag: 2);
        Next().Command.ShouldBe("rasctl doctor");
        Attach(id, Trace);
        Next().Command.ShouldBe($"rasctl events export {id}");

        var again = known.Log(
            new EntryPayload.Opened(Known.Node(3), Known.LifeOf(3, 2), 0, EventKind.Silent, null, 0, null, [])
        );
        Attach(again, Trace);
        Next().Command.ShouldBe($"rasctl events show {again}");
        known.Join(3, tag: 3);
        Next().Command.ShouldStartWith("rasctl nodes quarantine n03");
        Attach(known.Open(2, EventKind.Silent, null), Trace);
        Next().Text.ShouldStartWith("2 nodes had this crash");

        NextStep Next() => Page(id).Findings!.NextStep!;
    }

    [Fact]
    public void NextStep_OfAnUnresponsiveNode_FollowsItsBmc()
    {
        var id = known.Open(3, EventKind.Silent, null);
        Page(id).Findings!.NextStep!.Text.ShouldEndWith("It may still be running.");
        Attach(id, new(AttachmentTypes.Power, "ipmi", 1, "") { Name = "off" });
        Page(id).Findings!.NextStep!.Command.ShouldBe("rasctl power status n03");
        Attach(id, new(AttachmentTypes.Action, "policy", 1, "") { Name = ActionNames.PowerCycle });
        Page(id).Findings!.NextStep!.Text.ShouldStartWith("Recovery has tried");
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
                    Boot = Known.LifeOf(KnownSite.Agent(42).Value + 1).Boot,
                },
                true,
                ""
            )
        );
        sick.Set(42, flapping);
        var panic = sick.Site.Panic(42);
        sick.Set(42, Condition.OfQuarantine("later"));
        var status = sick.Site.Status();

        Page(panic, status).Findings!.Conditions.Select(row => row.Type).ShouldBe(["oops", "check"]);
        var condition = Page(sick.DiskError, status);
        condition.Summary.Sentence.ShouldBe("cn100 reported the warning condition disk");
        condition.Story.ShouldBeEmpty();
    }

    private static IncidentId Id(long index) => new(new LogIndex(index));

    private static Words Report(int witness, ReportDoor source)
    {
        var report = Known.Word(witness, 3, EventKind.Panic);
        return report with { Id = report.Id with { Door = source } };
    }

    private void Attach(long id, Attachment attachment) =>
        known.Log(new EntryPayload.Attached(Id(id), attachment, default));

    private void Ack(long id, Words report, long leftMs) =>
        known.Log(new EntryPayload.Released(Id(id), report.Id, Verdict.Recorded, ReleaseOutcome.Acked, leftMs));

    private void Repeat(long id, Words report, long leftMs)
    {
        known.Log(new EntryPayload.Reported(Id(id), report, 35_001 - leftMs, leftMs));
        Ack(id, report, leftMs);
    }

    private IncidentView Page(long id, NodeStatus? status = null)
    {
        status ??= known.Status();
        return IncidentPicture.Whole(status, Views.IncidentContext.Of(status.Book, status.Book.Incidents[Id(id)]));
    }
}
