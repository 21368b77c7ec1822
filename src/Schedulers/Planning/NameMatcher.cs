namespace ClusterRas.Schedulers;

/// <summary>Finds our nodes in the scheduler.</summary>
internal sealed class NameMatcher(IReadOnlyList<SchedulerNode> listed)
{
    // Best first. A node with an alias answers to no other name.
    private readonly ILookup<string?, SchedulerNode>[] ways =
    [
        listed.ToLookup(static node => node.Alias),
        listed.ToLookup(static node => node.Alias is null ? node.Name : null),
        listed.ToLookup(static node => node.Alias is null ? node.Name.ToLowerInvariant() : null),
        listed.ToLookup(static node => node.Alias is null ? node.ShortName : null),
    ];

    public static string Ambiguity(IReadOnlyList<SchedulerNode> found) =>
        $"it matches several nodes ({string.Join(", ", found.Take(5).Select(static one => one.Name))}); "
        + (found[0].Published is null ? "rename all but one" : "give exactly one the label clusterras/node");

    /// <summary>The nodes that match best. Only a single one may be used.</summary>
    public IReadOnlyList<SchedulerNode> Find(string node) =>
        [.. Array.Find(ways, way => way.Contains(node))?[node] ?? []];
}
