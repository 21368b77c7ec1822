using System.Text.Json;

namespace ClusterRas.Etcd.Fleet;

/// <summary>One row of the fleet's status. The figures of a stale cluster are the last known; an invalid one has none.</summary>
/// <param name="Health">ok, warning, stale or invalid.</param>
public sealed record ClusterStatus(
    string Name,
    string Health,
    string? Master,
    string? Release,
    int? Nodes,
    int? NodesUp,
    int? OpenIncidents,
    long? SeenUnixMs,
    IReadOnlyList<string> Problems
);

/// <summary>A crash signature across clusters.</summary>
public sealed record FleetCrash(
    string Signature,
    long Count,
    long Nodes,
    IReadOnlyList<string> Clusters,
    long? LastUnixMs,
    string Cause,
    string KnownIssue
);

/// <summary>The fleet's health, as rasctl fleet status prints it.</summary>
/// <param name="Clusters">Those that need attention come first.</param>
/// <param name="Crashes">The most widespread first.</param>
/// <param name="OmittedCrashes">Older signatures that did not fit in their clusters' summaries.</param>
public sealed record FleetStatus(
    IReadOnlyList<ClusterStatus> Clusters,
    IReadOnlyList<FleetCrash> Crashes,
    long OmittedCrashes
)
{
    /// <summary>Combines the summaries.</summary>
    public static FleetStatus Of(IReadOnlyList<PublishedCluster> clusters) =>
        new(
            [
                .. clusters
                    .Select(StatusOf)
                    .OrderBy(cluster =>
                        cluster.Health switch
                        {
                            "ok" => 2,
                            "warning" => 1,
                            _ => 0,
                        }
                    ),
            ],
            [
                .. clusters
                    .SelectMany(
                        cluster => cluster.Summary?.Crashes ?? [],
                        (cluster, crash) => (Cluster: cluster.Name, Crash: crash)
                    )
                    .GroupBy(one => one.Crash.Signature)
                    .Select(Merge)
                    .OrderByDescending(crash => (crash.Clusters.Count, crash.Count)),
            ],
            clusters.Sum(cluster => cluster.Summary?.OmittedCrashes ?? 0L)
        );

    /// <summary>One line of JSON.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, FleetJson.Default.FleetStatus);

    private static ClusterStatus StatusOf(PublishedCluster cluster)
    {
        if (cluster.Summary is not { } summary)
        {
            return new(cluster.Name, "invalid", null, null, null, null, null, cluster.SeenUnixMs, [cluster.Error]);
        }

        string[] problems =
        [
            .. summary
                .Nodes.Where(node => node.Problem.Length > 0)
                .GroupBy(node => node.Problem, node => node.Name)
                .Select(same => $"{same.Key}: {string.Join(", ", same)}"),
        ];
        return new(
            cluster.Name,
            !cluster.IsLive ? "stale"
                : problems.Length > 0 ? "warning"
                : "ok",
            summary.Master,
            summary.Release,
            summary.Nodes.Count,
            summary.Nodes.Count(node => node.Up),
            summary.OpenIncidents,
            cluster.SeenUnixMs,
            cluster.IsLive ? problems : ["no master is publishing; last known state", .. problems]
        );
    }

    private static FleetCrash Merge(IGrouping<string, (string Cluster, CrashSummary Crash)> same)
    {
        var crashes = same.Select(one => one.Crash).OrderByDescending(crash => crash.LastUnixMs).ToList();
        return new(
            same.Key,
            crashes.Sum(crash => (long)crash.Count),
            crashes.Sum(crash => (long)crash.Nodes),
            [.. same.Select(one => one.Cluster).Distinct()],
            crashes[0].LastUnixMs,
            crashes[0].Cause,
            crashes.Find(crash => crash.KnownIssue.Length > 0)?.KnownIssue ?? ""
        );
    }
}
