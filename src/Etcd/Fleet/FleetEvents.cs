using System.Text.Json;

namespace ClusterRas.Etcd.Fleet;

/// <summary>An incident and its cluster.</summary>
/// <param name="Stale">The incident may have changed since its cluster last published.</param>
public sealed record FleetEvent(string Cluster, bool Stale, FleetIncident Incident);

/// <summary>What rasctl fleet events prints: published incidents of all clusters, open ones first, then the newest.</summary>
/// <param name="More">More of them match than were asked for.</param>
/// <param name="OmittedIncidents">Incidents that did not fit in the summaries, and so were not searched.</param>
/// <param name="IncompleteClusters">Those that are stale or invalid.</param>
public sealed record FleetEvents(
    IReadOnlyList<FleetEvent> Events,
    bool More,
    long OmittedIncidents,
    IReadOnlyList<string> IncompleteClusters
)
{
    /// <summary>The first matching incidents.</summary>
    public static FleetEvents Of(IReadOnlyList<PublishedCluster> clusters, Func<FleetIncident, bool> matches, int count)
    {
        var all = clusters
            .SelectMany(
                cluster => cluster.Summary?.Incidents.Where(matches) ?? [],
                (cluster, incident) => new FleetEvent(cluster.Name, !cluster.IsLive, incident)
            )
            .OrderByDescending(one => (one.Incident.Open, one.Incident.OpenedUnixMs ?? 0, one.Incident.Id))
            .ToList();
        return new(
            [.. all.Take(count)],
            all.Count > count,
            clusters.Sum(cluster => cluster.Summary?.OmittedIncidents ?? 0L),
            [.. clusters.Where(cluster => !cluster.IsLive || cluster.Summary is null).Select(cluster => cluster.Name)]
        );
    }

    /// <summary>One line of JSON.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, FleetJson.Default.FleetEvents);
}
