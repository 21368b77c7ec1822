using ClusterRas.Simulator.Coverage;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Tests;

/// <summary>L4 by percentiles: what fails a sweep, and the lives that are made to measure it.</summary>
public sealed class FailoverTests
{
    [Theory]
    [InlineData(true, false, 500)]
    [InlineData(true, true, 2_000)]
    [InlineData(false, false, 2_000)]
    [InlineData(false, true, 2_000)]
    public void Failovers_OneInAThousand_MayBeLaterThanPromised(bool isReported, bool isStruckAgain, int promisedMs)
    {
        Of(2_000, 3, promisedMs).WhyTooSlow.ShouldBeNull();
        Of(2_000, 2, promisedMs + 1).WhyTooSlow.ShouldBeNull();
        Of(2_000, 3, promisedMs + 1).WhyTooSlow.ShouldNotBeNull().ShouldStartWith("at p99.9: 3 of 2000 masters");
        Of(999, 3, promisedMs + 1).WhyTooSlow.ShouldBeNull("too few to say");

        FailoverTimes Of(int count, int slow, int slowMs) =>
            Times(count, at => new(TimeSpan.FromMilliseconds(at < slow ? slowMs : 200), isReported, isStruckAgain, 0));
    }

    [Theory]
    [InlineData(39, 500, false)]
    [InlineData(40, 499, false)]
    [InlineData(40, 500, true)]
    public void Failovers_NoSoonerForAReport_AreTooSlow(int count, int tookMs, bool isTooSlow) =>
        (Times(count, _ => new(TimeSpan.FromMilliseconds(tookMs), true, true, 0)).WhyTooSlow is not null).ShouldBe(
            isTooSlow
        );

    [Fact]
    public void FailoverRuns_EachHasADeathThatCounts_AndASecondOneIsToldApart()
    {
        var boots = Enumerable
            .Range(1, 40)
            .Select(seed => SimulationRun.Play(FailoverPlanner.Draw((ulong)seed, nodeCount: 5), transcript: null))
            .ToArray();
        foreach (var run in boots)
        {
            run.Violation.ShouldBeNull();
            var first = run.Tally.Failovers.All[0];
            first.IsReported.ShouldBe(run.Plan.Faults[1] is Fault.Panic);
            (first.IsStruckAgain && run.Plan.Faults.Length == 2).ShouldBeFalse();
        }

        boots
            .Select(run => run.Tally.Failovers.All[0])
            .DistinctBy(one => (one.IsReported, one.IsStruckAgain))
            .Count()
            .ShouldBe(4);
    }

    // Whoever is cut off with the master is its only witness, unless the cut is of one rail, or lets its frames out.
    [Theory]
    [InlineData(Fault.Cut.BothRails, false, true)]
    [InlineData(1, false, false)]
    [InlineData(Fault.Cut.BothRails, true, false)]
    public void Report_SaidBehindACut_CountsUnlessNoRouteLeadsOut(int dieMask, bool isOnlyInward, bool isBehindCuts)
    {
        var plan = FailoverPlanner.Draw(1, nodeCount: 5, dieCount: 2);
        var (master, dies) = (plan.Shape.Topology.ControlGroup[0], plan.Faults[1].At);
        var inside = NodeSet.One(master).With(plan.Shape.Topology.ControlGroup[4]);
        var before = dies - TimeSpan.FromMilliseconds(1);
        var cut = new Fault.Cut(
            before,
            TimeSpan.FromSeconds(2),
            NodeSet.All(5).Without(inside),
            inside,
            dieMask,
            isOnlyInward,
            false
        );
        plan = plan with
        {
            Faults = [new Fault.Handover(Calm.Bootstrapped, master), cut, new Fault.Panic(dies, master, 2_000, null)],
        };

        var failover = SimulationRun.Play(plan, transcript: null).Tally.Failovers.All[0];

        (failover.IsReported, failover.IsReportedBehindCuts).ShouldBe((true, isBehindCuts));
        (failover.Took > TimeSpan.FromSeconds(0.5)).ShouldBe(isBehindCuts);
    }

    [Fact]
    public void FailoverBoot_ThatIsBroken_NamesTheLineThatPlaysIt()
    {
        var arguments = Arguments.Parse(["--succession", "--nodes", "3"]).ShouldNotBeNull();
        var run = SimulationRun.Play(arguments.PlanOf(7), transcript: null) with
        {
            Violation = new("L4", typeof(FailoverTimes), default, "planted"),
        };
        run.Plan.ToString().ShouldBe(FailoverPlanner.Draw(7, nodeCount: 3).ToString());
        arguments.ReportOf(run).ShouldEndWith("again: ./x sim 7 --nodes 3 --succession");
    }

    private static FailoverTimes Times(int count, Func<int, FailoverTime> make)
    {
        var times = new FailoverTimes();
        for (var at = 0; at < count; at++)
        {
            times.Add(make(at));
        }

        return times;
    }
}
