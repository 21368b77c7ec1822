using ClusterRas.Fabric;
using ClusterRas.Node.Reloading;
using ClusterRas.Node.Schedulers;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>A node that we have drained, and whose condition is no longer critical, waits for its checks.</summary>
public sealed class ReleaseTests
{
    private const string Unreported = "it has not reported its checks in this boot";

    private static readonly NodeId Agent = KnownSite.Agent(1);

    private readonly SickSite site = new(racks: 3);
    private readonly ManualTime time = new();
    private readonly ConfigurationBoard reports = new(TimeProvider.System);
    private readonly SchedulerNode target;

    public ReleaseTests()
    {
        var incident = site.Set(1, new("oops", "", ConditionSeverity.Info, "BUG", ConditionClearing.Reboot));
        target = new("cn1") { Mark = new(false, (ulong)incident, "x"), IsOutOfService = true };
    }

    private BootId Boot => site.Site.Status().State.NodeBoots[Agent].Current.Id;

    [Fact]
    public void ANode_WaitsForItsReport_ThenForEachCheck_AndAgainInItsNextBoot()
    {
        Verdict().ShouldBe(Unreported);

        Report(Check("gpus"), Check("disk"));
        Verdict().ShouldBe("its checks gpus, disk have not passed in this boot");

        // The log has no condition for this failure yet.
        Report(new V1.CheckState(Check("gpus")) { LastRunAgeMs = 0 }, Check("disk", holds: false));
        Verdict().ShouldBe("its check gpus has not passed in this boot");

        Report(Check("gpus", holds: false), Check("disk", holds: false));
        Verdict().ShouldBe("release");

        site.Site.Known.Join(Agent.Value + 1, bootCounter: 2);
        Verdict().ShouldBe(Unreported);
    }

    [Fact]
    public void ANodeWithoutChecks_IsReleasedOnceItHasSaidSo()
    {
        Report();

        Verdict().ShouldBe("release");
    }

    [Fact]
    public void APoweredDownNode_CannotRunChecks_AndIsReleased()
    {
        var node = new ClusterNode("cn1", Presence.Missing) { AwaitedChecks = AwaitedChecks.Unreported };

        var plan = Planner.Make(new(ulong.MaxValue, 0, [node]), [target with { IsPoweredDown = true }], new());

        plan.Steps.ShouldHaveSingleItem().Kind.ShouldBe(StepKind.Release);
    }

    [Fact]
    public void AWait_IsOverdue_AMinuteAfterTheChecksTimeout_UntilItPasses()
    {
        var waits = new CheckWaits(time);
        Report(Check("gpus"));

        After(0).ShouldBeEmpty();
        After(45 + 59).ShouldBeEmpty();
        After(1).ShouldHaveSingleItem().Node.ShouldBe("cn1");
        Report(Check("gpus", holds: false));
        After(1).ShouldBeEmpty();

        IReadOnlyList<UnprovenNode> After(int seconds)
        {
            time.Advance(TimeSpan.FromSeconds(seconds));
            waits.Note(MakePlan().Unproven);
            return waits.Overdue;
        }
    }

    private static V1.CheckState Check(string name, bool holds = true) =>
        new()
        {
            Name = name,
            HoldsRelease = holds,
            TimeoutSeconds = 45,
        };

    private void Report(params V1.CheckState[] checks) =>
        reports.Take(Agent, new() { BootLow = (ulong)Boot.Value, Checks = { checks } });

    private Plan MakePlan() => Planner.Make(SchedulerView.Of(site.Site.Status(), reports, null, 0), [target], new());

    private string Verdict()
    {
        var plan = MakePlan();
        return plan.Steps.SingleOrDefault()?.Action ?? plan.Obstacles.Single().Reason;
    }
}
