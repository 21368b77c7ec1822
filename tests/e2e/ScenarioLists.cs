namespace ClusterRas.E2e;

internal static class ScenarioLists
{
    /// <summary>Joins the static <c>All</c> lists of the classes in a suite's namespace whose names end in Scenarios.</summary>
    public static IReadOnlyList<Scenario> Beside(Type suite) =>
        [
            .. suite
                .Assembly.GetTypes()
                .Where(type => type.Namespace == suite.Namespace)
                .Where(type => type.Name.EndsWith("Scenarios", StringComparison.Ordinal))
                .OrderBy(type => type.Name, StringComparer.Ordinal)
                .SelectMany(type =>
                    type.GetProperty("All")?.GetValue(null) as IEnumerable<Scenario>
                    ?? throw new InvalidOperationException($"{type.Name} has no public static All")
                ),
        ];
}
