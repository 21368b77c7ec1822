using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Text.Json;

namespace ClusterRas.Schedulers;

/// <summary>The Nodes, listed once and then kept up to date by a watch. Thread-safe, but one list at a time.</summary>
/// <remarks>Whatever ends the watch, such as a restart of the server or an expired version, the next call lists again.</remarks>
[SuppressMessage("Reliability", "CA1001", Justification = "The token source has no timer, and Forget cancels it.")]
internal sealed class NodeCache(IKubernetesApi api, TimeProvider time)
{
    // Each refusal is a line in the cluster's audit log.
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMinutes(1);

    // A proxy that cannot stream ends each watch at once.
    private static readonly TimeSpan ShortestWatch = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private Watched? watched;
    private (string Reason, long At)? refusal;

    /// <summary>Why we may not watch; null: we may.</summary>
    public string? Refusal
    {
        get
        {
            lock (gate)
            {
                return refusal?.Reason;
            }
        }
    }

    /// <summary>See <see cref="IScheduler.AreNamesCurrent"/>.</summary>
    public bool AreNamesCurrent
    {
        get
        {
            lock (gate)
            {
                return watched is { HasNewNames: false };
            }
        }
    }

    public async Task<IReadOnlyList<KubernetesNode>> ListAsync(CancellationToken stop)
    {
        var revision = await api.ConfigurationRevisionAsync(stop);
        lock (gate)
        {
            if (watched?.Revision == revision)
            {
                watched.HasNewNames = false;
                return [.. watched.Nodes.Values];
            }
        }

        Forget();
        var (nodes, version) = await api.ListAsync("nodes", "", KubernetesNode.Parse, stop);
        Watched fresh;
        lock (gate)
        {
            if (refusal is { At: var at } && time.GetElapsedTime(at) < AskAgainAfter)
            {
                return nodes;
            }

            watched = fresh = new(revision, nodes.ToDictionary(static node => node.Name));
        }

        _ = WatchAsync(fresh, version);
        return nodes;
    }

    /// <summary>Takes the answer to a read or write, so that the next plan counts our drain even if the watch lags.</summary>
    public void Note(KubernetesNode node)
    {
        lock (gate)
        {
            // Only the watch adds a Node: this answer may be older than its deletion.
            if (watched?.Nodes.ContainsKey(node.Name) == true)
            {
                watched.Put(node);
            }
        }
    }

    /// <summary>Ends the watch, and frees the Nodes.</summary>
    public void Forget()
    {
        Watched? ended;
        lock (gate)
        {
            (ended, watched) = (watched, null);
        }

        ended?.End.Cancel();
    }

    private async Task WatchAsync(Watched target, string version)
    {
        try
        {
            long startedAt;
            do
            {
                startedAt = time.GetTimestamp();
                var path =
                    $"api/v1/nodes?watch=true&allowWatchBookmarks=true&resourceVersion={Uri.EscapeDataString(version)}";
                await foreach (var change in api.WatchAsync(path, target.End.Token))
                {
                    version = Apply(target, change.Text("type"), change.Field("object")) ?? version;
                }
            } while (time.GetElapsedTime(startedAt) >= ShortestWatch);
        }
        catch (SchedulerException error) when (error.Status == HttpStatusCode.Forbidden)
        {
            lock (gate)
            {
                refusal = (error.Message, time.GetTimestamp());
            }
        }
        catch (Exception error) when (error is SchedulerException or OperationCanceledException)
        {
            // If the server is still away, the next list says so.
        }
        finally
        {
            lock (gate)
            {
                watched = watched == target ? null : watched;
            }
        }
    }

    /// <returns>The version from which to continue.</returns>
    private string? Apply(Watched target, string? type, JsonElement item)
    {
        if (type is not ("ADDED" or "MODIFIED" or "DELETED" or "BOOKMARK"))
        {
            throw ApiStatus.Refusal(HttpStatusCode.Gone, item);
        }

        var node = type == "BOOKMARK" ? null : KubernetesNode.Parse(item);
        lock (gate)
        {
            refusal = null;
            if (node is not null && type == "DELETED")
            {
                target.HasNewNames |= target.Nodes.Remove(node.Name);
            }
            else if (node is not null)
            {
                target.Put(node);
            }
        }

        return item.Field("metadata").Text("resourceVersion");
    }

    /// <summary>One list and its watch.</summary>
    private sealed class Watched(int revision, Dictionary<string, KubernetesNode> nodes)
    {
        public int Revision => revision;

        public Dictionary<string, KubernetesNode> Nodes => nodes;

        public CancellationTokenSource End { get; } = new();

        /// <summary>Since the Nodes were last returned, one has come or gone, or has got another alias.</summary>
        public bool HasNewNames { get; set; }

        public void Put(KubernetesNode node)
        {
            var known = nodes.GetValueOrDefault(node.Name);
            if (Number(known?.Version) > Number(node.Version))
            {
                return;
            }

            HasNewNames |= known is null || known.Alias != node.Alias;
            nodes[node.Name] = node;
        }

        private static ulong? Number(string? version) =>
            ulong.TryParse(version, CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
