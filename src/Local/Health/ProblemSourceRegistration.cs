using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Local;

/// <summary>Returns the problems that a feature has now. Called once a second, by one thread at a time; must not block.</summary>
public delegate IEnumerable<HealthProblem> ProblemSource(NodeStatus status);

public static class ProblemSourceRegistration
{
    /// <summary>Adds problems to <c>rasctl health</c>, the doctor, the console and the metrics. List each code in docs/reference/health.md.</summary>
    /// <remarks>Other nodes show the code of a problem whose node is this one.</remarks>
    public static IServiceCollection AddProblemSource(
        this IServiceCollection services,
        Func<IServiceProvider, ProblemSource> create
    ) => services.AddSingleton(create);
}
