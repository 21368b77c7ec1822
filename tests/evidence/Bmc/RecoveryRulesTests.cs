using ClusterRas.Evidence.SysRq;
using ClusterRas.Protocol;
using static ClusterRas.Evidence.Power.RecoveryRules;
using static ClusterRas.Evidence.Tests.Consoles.SysRqTests;

namespace ClusterRas.Evidence.Tests.Bmc;

public sealed class RecoveryRulesTests
{
    private static Incident Hung => Silent(1, "start", "hung", "result") with { FellSilent = true };

    [Fact]
    public void OnlyAHungOrCrashedNode_IsCycled()
    {
        Objection(Hung).ShouldBeNull();
        Objection(Silent() with { Kind = EventKind.Panic, FellSilent = true }).ShouldBeNull();
        Refuses(Silent() with { Kind = EventKind.Panic }, "not declared");
        Refuses(Silent(1, "start", "result"), "not found the node hung");
        Refuses(Silent(1, "start", "hung"), "examining");
        Refuses(Silent(1, "start", "hung", "result", Spared), "spared");
        Refuses(Hung with { Hold = new(HoldState.Held) }, "held");
        Refuses(Hung with { Hold = new(HoldState.Pending) }, "checking");
        Refuses(Hung with { Closed = CloseReason.Operator }, "closed");
        Refuses(With(new Attachment("power", "ipmi", 0, "") { Name = "off" }), "powered off");
        Refuses(Reported(EventKind.Panic, ReportOrigin.Drill), "drill");
    }

    [Theory]
    [InlineData(EventKind.KernelReboot)]
    [InlineData(EventKind.PowerOff)]
    public void AShutdown_IsNotUndone_UnlessItWasCancelled(EventKind kind)
    {
        var shutdown = Reported(kind, ReportOrigin.KernelModule);

        Refuses(shutdown with { Kind = EventKind.Panic }, "on purpose");
        HistoryObjection(Hung, [shutdown]).ShouldNotBeNull();
        HistoryObjection(Hung, [shutdown with { Closed = CloseReason.Cancelled }]).ShouldBeNull();
    }

    [Fact]
    public void ADump_IsWaitedFor()
    {
        var crashKernel = new Attachment("crash-kernel", "fence_kdump", 0, "");

        Refuses(With(crashKernel), "in its crash kernel");
        Refuses(With(Dump("incomplete"), Dump("complete")), "growing");
        Objection(With(crashKernel, Dump("stalled"))).ShouldBeNull();
        Objection(With(crashKernel, Dump("complete"))).ShouldBeNull();
        LastProgress(With(Dump("complete"))).ShouldBeGreaterThan(LastProgress(Hung));

        static Attachment Dump(string state) => new("dump", "kdump", 0, "") { Name = state, State = state };
    }

    [Fact]
    public void ANodeThatMayBeLeftOff_IsSwitchedOn_OnlyWhileItsCycleIsOpen()
    {
        var cycling = Silent(1, Queued, Cycle);
        var began = HangRules.Step(cycling, Cycle)!.Attachment.UnixMs;

        MayBeLeftOff(cycling, began).ShouldBeFalse();
        MayBeLeftOff(cycling, began + TimeSpan.MillisecondsPerHour).ShouldBeTrue();
        MayBeLeftOff(Silent(1, Queued, Cycle, LeftOff), began).ShouldBeTrue();
        MayBeLeftOff(Silent(1, Queued, Cycle, LeftOff, Cycled), began).ShouldBeFalse();
        SwitchingOn(cycling).ShouldBeNull();
        SwitchingOn(cycling with { Closed = CloseReason.Operator }).ShouldNotBeNull();
        SwitchingOn(Silent(1, Queued, Cycle, Cycled)).ShouldNotBeNull();
        LastProgress(Silent(1, Restarted)).ShouldBeGreaterThan(LastProgress(Silent()));

        static string? SwitchingOn(Incident incident) =>
            ObjectionToSwitchingOn(new FixedCluster([incident]).View, incident, 0);
    }

    [Fact]
    public void AfterAFailedOrInterruptedCycle_ThePowerIsWatchedForFiveMinutes()
    {
        var began = new Attachment(AttachmentTypes.Action, AttachmentSources.Policy, 0, "") { Name = Cycle };
        var failed = With(began, began with { Name = Unconfirmed, UnixMs = 200_000 });

        OffMayFollow(Hung, long.MaxValue).ShouldBeTrue();
        OffMayFollow(With(began), 299_000).ShouldBeTrue();
        OffMayFollow(With(began), 300_000).ShouldBeFalse();
        OffMayFollow(failed, 499_000).ShouldBeTrue();
        OffMayFollow(failed, 500_000).ShouldBeFalse();
        IsCycling(failed).ShouldBeTrue();
    }

    [Fact]
    public void Budget_AllowsOneNodeAtATime_AndSomePerHour()
    {
        var (first, second) = (Silent(10, Queued, Cycle, Cycled), Silent(20, Queued));
        var (back, now) = (
            first with
            {
                Closed = CloseReason.Rebooted,
            },
            HangRules.Step(first, Cycle)!.Attachment.UnixMs
        );

        BudgetObjection([second, first], first, 1, now).ShouldBeNull();
        BudgetObjection([second, first], second, 9, now).ShouldNotBeNull();
        BudgetObjection([Silent(10, Queued)], second, 9, now).ShouldNotBeNull();
        BudgetObjection([Silent(10, Queued, Spared)], second, 1, now).ShouldBeNull();
        BudgetObjection([back], second, 2, now).ShouldBeNull();
        BudgetObjection([back], second, 1, now).ShouldNotBeNull();
        BudgetObjection([back], second, 1, now + TimeSpan.MillisecondsPerHour).ShouldBeNull();
    }

    [Theory]
    [InlineData("power/ipmi console/conman", "console/conman")]
    [InlineData("console/conman bmc-log/ipmi", "bmc-log/ipmi")]
    [InlineData("bmc-log/ipmi kernel-log/kdump", "kernel-log/kdump")]
    public void Cause_ComesFromTheBestSource(string sources, string best) =>
        Diagnosis
            .Of(
                With([
                    .. sources
                        .Split(' ')
                        .Select(one => new Attachment(one.Split('/')[0], one.Split('/')[1], 0, "") { Cause = one }),
                ])
            )
            .Cause.ShouldBe(best);

    private static Incident With(params Attachment[] more) =>
        Hung with
        {
            Attachments = [.. Hung.Attachments, .. more.Select(one => new AttachmentRecord(new(9), one))],
        };

    private static Incident Reported(EventKind kind, ReportOrigin origin) =>
        Hung with
        {
            Kind = kind,
            Reports =
            [
                new(
                    Hung.Id.Index,
                    new(new(default, default, origin, kind, 0, 0), null, null, null, default, 0, default!, null, null),
                    0,
                    null
                ),
            ],
        };

    private static string? Objection(Incident incident) =>
        ObjectionToCycle(new FixedCluster([incident]).View, incident, 0);

    private static void Refuses(Incident incident, string reason) =>
        Objection(incident).ShouldNotBeNull().ShouldContain(reason);
}
