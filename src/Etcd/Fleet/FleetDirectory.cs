using System.Globalization;
using ClusterRas.Fabric;
using Etcdserverpb;
using Google.Protobuf;

namespace ClusterRas.Etcd.Fleet;

/// <summary>What etcd holds of one cluster.</summary>
/// <param name="Summary">Null: it is unusable, and <paramref name="Error"/> says why.</param>
/// <param name="SeenUnixMs">The last update by its master's clock; for display only.</param>
public sealed record PublishedCluster(
    string Name,
    ClusterSummary? Summary,
    string Error,
    bool IsLive,
    long? SeenUnixMs
);

/// <summary>Reads and removes the summaries under one key prefix.</summary>
public sealed class FleetDirectory(EtcdConnection etcd)
{
    // Even with values of etcd's maximum size, a page fits in one response.
    private const int PageKeys = 96;

    /// <summary>All clusters, by name. Unknown keys are skipped.</summary>
    public async Task<IReadOnlyList<PublishedCluster>> ReadAsync(CancellationToken stop)
    {
        var clusters = new SortedDictionary<string, PublishedCluster>(StringComparer.Ordinal);
        var directory = EtcdKeys.Fleet(etcd.Settings.Prefix);
        var request = EtcdKeys.Under(directory);
        request.Limit = PageKeys;
        while (true)
        {
            var page = await etcd.RangeAsync(request, stop);
            foreach (var pair in page.Kvs)
            {
                if (
                    pair.Key.ToStringUtf8()[directory.Length..].Split('/')
                        is [var name, ("live" or "seen" or "summary") and var key]
                    && DnsLabel.IsValid(name)
                )
                {
                    clusters[name] = With(
                        clusters.GetValueOrDefault(name) ?? new(name, null, "the summary is missing", false, null),
                        key,
                        pair.Value.Span
                    );
                }
            }

            if (!page.More)
            {
                return [.. clusters.Values];
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }

    /// <summary>Removes a cluster's summary, but not its log.</summary>
    /// <returns>False: the cluster still publishes, and nothing was removed.</returns>
    public async Task<bool> ForgetAsync(string cluster, CancellationToken stop)
    {
        var keys = new FleetKeys(etcd.Settings.Prefix, cluster);
        var all = EtcdKeys.Under(keys.Directory);
        var request = new TxnRequest
        {
            Compare = { FleetKeys.HasRevision(keys.Live, 0) },
            Success =
            {
                new RequestOp
                {
                    RequestDeleteRange = new() { Key = all.Key, RangeEnd = all.RangeEnd },
                },
            },
        };
        return (await etcd.TxnAsync(request, stop)).Succeeded;
    }

    private static PublishedCluster With(PublishedCluster cluster, string key, ReadOnlySpan<byte> value)
    {
        try
        {
            return key switch
            {
                "live" => cluster with { IsLive = true },
                "summary" => cluster with { Summary = ClusterSummary.Decode(value), Error = "" },
                _ => long.TryParse(value, CultureInfo.InvariantCulture, out var unixMs) && ClusterSummary.IsTime(unixMs)
                    ? cluster with
                    {
                        SeenUnixMs = unixMs,
                    }
                    : cluster,
            };
        }
        catch (FormatException error)
        {
            return cluster with { Error = error.Message };
        }
    }
}
