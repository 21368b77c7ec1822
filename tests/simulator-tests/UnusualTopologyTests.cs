using ClusterRas.Fabric;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Scenarios;

namespace ClusterRas.Simulator.Tests;

/// <summary>Lives under rhythms of no profile, and of sizes that the default sweep has not (ADR 66).</summary>
public sealed class UnusualTopologyTests
{
    [Theory]
    [InlineData("--own-timing --nodes 3 --count 40")]
    [InlineData("--nodes 2 --count 150")]
    [InlineData("--nodes 4 --count 20")]
    public void Boots_OfSuchTopologies_KeepAllInvariants(string line)
    {
        var asked = Arguments.Parse(line.Split(' ')).ShouldNotBeNull();
        Enumerable
            .Range(1, asked.Count)
            .Select(seed => SimulationRun.Play(asked.PlanOf((ulong)seed), transcript: null))
            .Where(static run => run.Violation is not null)
            .Select(asked.ReportOf)
            .ShouldBeEmpty();
    }

    [Fact]
    public void Timing_ThatIsDrawn_IsOfNoProfile_AndTheSameFromItsText()
    {
        var plan = Arguments.Parse(["--own-timing", "--nodes", "3"])!.PlanOf(1);
        TimingProfile.Of(plan.Profile.Tuning).ShouldBeNull();
        ScenarioText.Read(ScenarioText.Write(plan, "own"), out _).ShouldNotBeNull().Options.ShouldBe(plan.Options);
    }

    [Theory]
    [InlineData("beat_ms")]
    [InlineData("beat_ms:soon")]
    [InlineData("beat_ms:50,beat_ms:60")]
    [InlineData("outbox_max:100")]
    [InlineData("beat_ms:250")]
    public void Timing_ThatNoTopologyMayHave_IsNone(string name) => OwnTiming.Find(name).ShouldBeNull();

    // The oracles are told the same time as the nodes, and would take an absence for due.
    [Fact]
    public void Fence_AtANodeThatHearsOfTheNewMasterLate_Runs()
    {
        var text = File.ReadAllText(
            Path.Combine(AppContext.BaseDirectory, "scenarios", "fence-behind-a-slow-beat.txt")
        );
        using var seen = new StringWriter();
        SimulationRun.Play(ScenarioText.Read(text, out _)!, new Transcript(seen));
        seen.ToString().ShouldContain("Verdict = Handled");
    }
}
