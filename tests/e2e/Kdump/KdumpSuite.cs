namespace ClusterRas.E2e.Kdump;

/// <summary>The scenarios of <c>./x e2e kdump</c>: what a crash leaves behind reaches its incident.</summary>
internal static class KdumpSuite
{
    /// <summary>Joins the static <c>All</c> lists of the classes in this namespace whose names end in Scenarios.</summary>
    public static IReadOnlyList<Scenario> All =>
        [
            .. typeof(KdumpSuite)
                .Assembly.GetTypes()
                .Where(type => type.Namespace == typeof(KdumpSuite).Namespace)
                .Where(type => type.Name.EndsWith("Scenarios", StringComparison.Ordinal))
                .OrderBy(type => type.Name, StringComparer.Ordinal)
                .SelectMany(type =>
                    type.GetProperty(nameof(All))?.GetValue(null) as IEnumerable<Scenario>
                    ?? throw new InvalidOperationException($"{type.Name} has no public static All")
                ),
        ];
}
