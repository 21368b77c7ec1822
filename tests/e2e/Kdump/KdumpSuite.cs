namespace ClusterRas.E2e.Kdump;

/// <summary>The scenarios of <c>./x e2e kdump</c>: what a crash leaves behind reaches its incident.</summary>
internal static class KdumpSuite
{
    public static IReadOnlyList<Scenario> All => ScenarioLists.Beside(typeof(KdumpSuite));
}
