using System.Globalization;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator.Tests;

/// <summary>What somebody reads who lets a sweep run through a night, or through several.</summary>
public sealed class SweepReportTests
{
    private static readonly Arguments OfThree = Arguments.Parse(["--nodes", "3"])!;

    [Fact]
    public void Sweep_ThatIsLong_NamesBrokenRunsAndSaysHowFarItIs()
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        var report = new SweepReport(text, OfThree);
        var kept = SimulationRun.Play(seed: 1, nodeCount: 3, transcript: null);
        var broken = kept with { Violation = new Violation("S12", typeof(Bounded), TimeSpan.Zero, "planted") };

        for (var played = 1; played <= 25_000; played++)
        {
            report.OnPlayed(played == 20_000 ? broken : kept);
        }

        text.ToString()
            .ShouldMatch(
                @"^so far 10000 lives .*; 0 broken\nseed 1: .*planted\n  again: .*\nso far 20000 .*; 1 broken\n$"
            );
    }

    [Fact]
    public void Sweep_ThatPassedOverSeedsAndEndedOutOfOrder_GoesOnBehindTheHighest()
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        var report = new SweepReport(text, OfThree);
        var order = new SweepOrder(1, 3, turn => FaultPlanner.Draw(100 - (turn * 10), nodeCount: 3)) { CoreCount = 1 };

        report.Begin(order.First);
        report.End(Sweep.Play(order, report.OnPlayed)).ShouldBeTrue();

        text.ToString().ShouldMatch(@"--from 91\n3 lives in .*; 0 broken\n$");
    }
}
