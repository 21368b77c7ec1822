namespace ClusterRas.E2e.Health;

/// <summary>The scenarios of <c>./x e2e health</c>: a sick node is seen, and a dead one is brought back.</summary>
internal static class HealthSuite
{
    public static IReadOnlyList<Scenario> All => ScenarioLists.Beside(typeof(HealthSuite));
}
