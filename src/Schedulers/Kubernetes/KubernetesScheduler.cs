using System.Net;
using System.Text.Json.Nodes;
using ClusterRas.Options;

namespace ClusterRas.Schedulers;

/// <summary>Reads and patches Nodes. Plans are made from the cache, but each step reads its Node from the server.</summary>
internal sealed class KubernetesScheduler(IKubernetesApi api, TimeProvider time) : IScheduler
{
    private readonly NodeCache cache = new(api, time);

    public bool AreNamesCurrent => cache.AreNamesCurrent;

    public string? WatchRefusal => cache.Refusal;

    public async Task<IReadOnlyList<SchedulerNode>> ListAsync(CancellationToken stop) => await cache.ListAsync(stop);

    public async Task ProbeAsync(CancellationToken stop) =>
        (await api.SendAsync(ApiRequest.Get("api/v1/nodes?limit=1"), stop)).Dispose();

    public void Forget() => cache.Forget();

    public async Task<SchedulerNode?> ReadAsync(string name, CancellationToken stop)
    {
        try
        {
            return await SendAsync(ApiRequest.Get(PathOf(name)), stop);
        }
        catch (SchedulerException error) when (error.Status == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    public Task<string?> ApplyAsync(Step step, SchedulerNode target, SchedulerSettings settings, CancellationToken stop)
    {
        var node = (KubernetesNode)target;
        var (title, verb) = ($"node/{node.Name}", settings.Cordon ? "cordoned and tainted" : "tainted");
        return step.Kind switch
        {
            StepKind.Mark when step.IsMarkedIn(node) => Task.FromResult<string?>(null),
            StepKind.Mark => Patch(
                KubernetesPatches.Mark(node, step, settings),
                $"{verb} {title} for incident {step.Incident}"
            ),
            StepKind.Drain => Patch(KubernetesPatches.Mark(node, step, settings), $"{verb} {title} for {step.Text}"),
            StepKind.Release => Patch(KubernetesPatches.Release(node), $"released {title} after {node.Mark}"),
            StepKind.Evict => EvictAsync(node, step, stop),
            StepKind.EndEviction => Patch(
                KubernetesPatches.EndEviction(node),
                $"{title} has returned; removed its out-of-service taint"
            ),
            StepKind.Publish => Patch(KubernetesPatches.Publish(node, step), $"set {step.Text} on {title}"),
            StepKind.Announce => AnnounceAsync(node, step, stop),
            _ => throw new ArgumentException($"Kubernetes has no step {step.Kind}.", nameof(step)),
        };

        async Task<string?> Patch(JsonObject patch, string done)
        {
            await PatchAsync(node, patch, stop);
            return done;
        }
    }

    private async Task<string?> EvictAsync(KubernetesNode node, Step step, CancellationToken stop)
    {
        var version = await PatchAsync(node, KubernetesPatches.Evict(node, step), stop);
        var done = $"set node/{node.Name} out of service";
        if (!node.IsReady)
        {
            return done;
        }

        try
        {
            // The taint takes effect only on a node that is not ready, which Kubernetes needs most of a minute to notice.
            var patch = KubernetesPatches.NotReady(node with { Version = version }, step);
            await PatchAsync(node, patch, stop);
            return $"{done} and not ready";
        }
        catch (SchedulerException error)
        {
            return $"{done}; its pods move once Kubernetes finds it not ready, because nodes/status was not patched ({error.Message})";
        }
    }

    private async Task<string?> AnnounceAsync(KubernetesNode node, Step step, CancellationToken stop)
    {
        var (events, count) = (KubernetesPatches.CrashEvents(node, step), 0);
        foreach (var ofPod in events[..^1])
        {
            try
            {
                await CreateEventAsync(ofPod, stop);
                count++;
            }
            catch (SchedulerException error) when (error.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
            {
                // Its namespace is gone or is being deleted. A missing permission shows at the node's Event.
            }
        }

        var pods = count > 0 ? $" and on {count} of its pods" : "";
        return await CreateEventAsync(events[^1], stop)
            ? $"created an Event on node/{node.Name}{pods} for incident {step.Incident}"
            : null;
    }

    /// <returns>False: it exists already.</returns>
    private async Task<bool> CreateEventAsync(JsonObject crash, CancellationToken stop)
    {
        try
        {
            var space = Uri.EscapeDataString((string)crash["metadata"]!["namespace"]!);
            (await api.SendAsync(new(HttpMethod.Post, $"api/v1/namespaces/{space}/events", crash), stop)).Dispose();
            return true;
        }
        catch (SchedulerException error) when (error.Status == HttpStatusCode.Conflict)
        {
            return false;
        }
    }

    /// <returns>The new resource version.</returns>
    public async Task<string> PatchAsync(KubernetesNode node, JsonObject patch, CancellationToken stop)
    {
        try
        {
            return (await SendAsync(ApiRequest.Patch(PathOf(node.Name), patch), stop)).Version;
        }
        catch (SchedulerException error) when (error.Status is null or >= HttpStatusCode.InternalServerError)
        {
            // It may have taken effect, and the drain cap must count it then.
            cache.Forget();
            throw;
        }
    }

    private static string PathOf(string name) => $"api/v1/nodes/{Uri.EscapeDataString(name)}";

    private async Task<KubernetesNode> SendAsync(ApiRequest request, CancellationToken stop)
    {
        using var answer = await api.SendAsync(request, stop);
        var node = KubernetesNode.Parse(answer.RootElement);
        cache.Note(node);
        return node;
    }
}
