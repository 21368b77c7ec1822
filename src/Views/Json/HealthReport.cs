using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>Reads the health judgement from one node's status.</summary>
public static class HealthReport
{
    /// <summary>Critical problems come first.</summary>
    public static List<HealthProblem> Of(Status status) => [.. status.Health.Problems.Select(Of)];

    /// <summary>The root cause that keeps this node from getting events committed; null if there is none.</summary>
    public static HealthProblem? Blocker(Status status) =>
        Of(status).Find(problem => problem.Level == HealthLevel.Critical);

    private static HealthProblem Of(Wire.V1.ProblemView problem) =>
        new(
            problem.Critical ? HealthLevel.Critical : HealthLevel.Warning,
            problem.Code,
            problem.NodeName.Length > 0 ? problem.NodeName : null,
            problem.Message,
            problem.Fix
        );
}
