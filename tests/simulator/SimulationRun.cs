using ClusterRas.Simulator.Coverage;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator;

/// <summary>One simulated life of a cluster and how it went.</summary>
/// <param name="Violation">Null: all promises were kept.</param>
/// <param name="Tally">The faults that began.</param>
internal sealed record SimulationRun(
    FaultPlan Plan,
    Violation? Violation,
    TimeSpan Simulated,
    long StepCount,
    Tally Tally
)
{
    /// <summary>Plays the plan of a seed.</summary>
    /// <param name="transcript">Null: none is written.</param>
    public static SimulationRun Play(ulong seed, int? nodeCount, Transcript? transcript) =>
        Play(FaultPlanner.Draw(seed, nodeCount), transcript);

    /// <summary>Plays a plan.</summary>
    /// <param name="transcript">Null: none is written.</param>
    public static SimulationRun Play(FaultPlan plan, Transcript? transcript)
    {
        using var cluster = new World.Cluster(plan, transcript);
        Violation? violation;
        try
        {
            violation = cluster.Run();
        }
#pragma warning disable CA1031 // Of what is around the machines: a finding like any other, for which no sweep of hours is given up.
        catch (Exception thrown)
#pragma warning restore CA1031
        {
            violation = new Violation("World", typeof(World.Cluster), cluster.Now, thrown.ToString());
        }

        return new SimulationRun(plan, violation, cluster.Now, cluster.StepCount, cluster.Tally);
    }

    /// <summary>What an engineer needs: the oracle, when and why, and the line that plays it again.</summary>
    public string Report(int? nodeCount, int? dieCount = null, string switches = "")
    {
        var nodes = nodeCount is null ? "" : $" --nodes {nodeCount}";
        var dies = dieCount is null ? "" : $" --dies {dieCount}";
        return ReportWith($"{Plan.Seed}{nodes}{dies}{switches}");
    }

    /// <summary>The same of a life that its seed does not make, as one of a text.</summary>
    /// <param name="arguments">Of <c>./x sim</c>, with which it is played again.</param>
    public string ReportWith(string arguments) =>
        Violation is { } broken
            ? string.Create(
                System.Globalization.CultureInfo.InvariantCulture,
                $"seed {Plan.Seed}: {broken.Oracle} broken at {broken.At.TotalSeconds:0.000000} s: {broken.Reason}\n"
            ) + $"  again: ./x sim {arguments}"
            : $"seed {Plan.Seed}: all promises kept";
}
