using System.Globalization;
using ClusterRas.Simulator.Faults.Episodes;

namespace ClusterRas.Simulator.Tests;

/// <summary>Whole clusters, by seed.</summary>
public sealed class SeedTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Seed_PlayedTwice_GivesTheSameTranscript(ulong seed) => TranscriptOf(seed).ShouldBe(TranscriptOf(seed));

    // The same lives each time, so that a change that breaks one is told from chance; fresh ones are played by
    // ./x sim. Small clusters meet the same faults, and are played five times as fast.
    [Theory]
    [InlineData(300, null)]
    [InlineData(1700, 3)]
    public void Seeds_OfTheFixedSweep_KeepAllInvariants(int runCount, int? nodeCount)
    {
        // ./x test --long runs all of them.
        runCount /= Environment.GetEnvironmentVariable("CLUSTERRAS_SLOW") == "1" ? 1 : 5;
        const ulong first = 1;
        output.WriteLine($"{runCount} lives from seed {first}");
        var sweep = Sweep.Play(SweepOrder.Of(first, runCount, nodeCount) with { BrokenMax = 5 }, static _ => { });
        sweep.Broken.Select(run => run.Report(nodeCount)).ShouldBeEmpty();
        sweep.Tally.Failovers.WhyTooSlow.ShouldBeNull();
        sweep.RunCount.ShouldBe(runCount);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Seeds_WithDies_HaveSoMany(int dieCount)
    {
        var order = SweepOrder.Of(first: 1, count: 4, nodeCount: 3, dieCount) with { CoreCount = 1 };
        Enumerable.Range(1, 20).ShouldAllBe(seed => order.Plan((ulong)seed).Shape.DieCount == dieCount);
        Sweep.Play(order, static _ => { }).RunCount.ShouldBe(4);
    }

    [Fact]
    public void Sweep_WithKindsOfFault_PlaysAndCountsOnlyRunsThatHaveThemAll()
    {
        var order = SweepOrder.Of(first: 1, count: 3, nodeCount: 3) with
        {
            With = ["late copies of a process", "mixed noise"],
        };
        order.WhyEmpty().ShouldBeNull();
        var sweep = Sweep.Play(order, static _ => { });
        sweep.RunCount.ShouldBe(3);
        order.With.ShouldAllBe(kind => sweep.Tally.Kinds[kind] >= 3);
    }

    [Fact]
    public void Sweep_ByDefault_GoesOnUntilEachEpisodeHasHadThirtyRuns()
    {
        var reported = Arguments.Parse([])!;
        var order = new SweepOrder(1, reported.Count, reported.PlanOf) { KindRunsMin = reported.KindRunsMin };
        var plans = order.Plans().ToArray();
        var runs = plans.SelectMany(plan => plan.Faults).CountBy(fault => fault.Kind).ToDictionary();

        plans.Take(3000).Select(plan => (int)plan.Seed).ShouldBe(Enumerable.Range(1, 3000));
        Episode.Names.ShouldBeUnique();
        Episode.Names.ShouldAllBe(name => runs["episode: " + name] == 30);
    }

    [Fact]
    public void Episode_ThatIsNew_TakesItsShareOfTheSeedsAndMovesNoOther()
    {
        string[] before = ["one", "two", "three"];
        string[] after = ["three", "new", "one", "two"];
        var moved = Enumerable.Range(0, 1000).Where(lot => Drawn(before, lot) != Drawn(after, lot)).ToArray();

        moved.ShouldAllBe(lot => Drawn(after, lot) == "new");
        moved.Length.ShouldBeInRange(200, 300);
    }

    [Fact]
    public void Sweep_WithAKindThatNoPlanHas_SaysWhichThereAre() =>
        (SweepOrder.Of(first: 1, count: 3, nodeCount: 3) with { With = ["meteor"] })
            .WhyEmpty()
            .ShouldNotBeNull()
            .ShouldMatch("has \"meteor\".*late copies, ");

    [Fact]
    public void Sweep_ThatIsStopped_TellsOfTheRunsThatItBegan()
    {
        using var stop = new CancellationTokenSource();
        var order = SweepOrder.Of(first: 1, count: 9, nodeCount: 3) with { CoreCount = 1, Stop = stop.Token };
        var runs = order with
        {
            Plan = seed =>
            {
                if (seed == 3)
                {
                    stop.Cancel();
                }

                return order.Plan(seed);
            },
        };
        Sweep.Play(runs, static _ => { }).RunCount.ShouldBe(3);
    }

    private static string Drawn(string[] names, int lot) => names[new EpisodeLots(names).Draw((ulong)lot)];

    private static string TranscriptOf(ulong seed)
    {
        using var text = new StringWriter(CultureInfo.InvariantCulture);
        var run = SimulationRun.Play(seed, nodeCount: 3, new Transcript(text));
        return text + run.Report(nodeCount: 3);
    }
}
