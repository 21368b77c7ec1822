using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text.Json;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>Lists pods, and ends those of a dead node without waiting for Kubernetes' garbage collector.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphore holds no handle.")]
internal sealed class KubernetesPods(IKubernetesApi api) : IWorkloads
{
    // The API server has an index by node, but a selector can name only one.
    private const int SingleListsMax = 8;
    private const int CallsAtOnce = 16;

    // After this the proof is old, and the garbage collector is about to run.
    private static readonly TimeSpan EvictionLimit = TimeSpan.FromSeconds(15);

    private readonly SemaphoreSlim calls = new(CallsAtOnce);

    public async Task<ILookup<string, Tenant>> ListAsync(IReadOnlySet<string> nodes, CancellationToken stop)
    {
        var selectors =
            nodes.Count > SingleListsMax ? ["spec.nodeName!="] : nodes.Select(static node => $"spec.nodeName={node}");
        var lists = await Task.WhenAll(selectors.Select(selector => GetAsync(selector, stop)));
        return lists
            .SelectMany(static pods => pods)
            .Where(pod => nodes.Contains(pod.Node))
            .ToLookup(static pod => pod.Node, Tenant (pod) => pod);
    }

    public async Task<string?> EvictAsync(Step step, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(EvictionLimit);
        try
        {
            var pods = await InTurnAsync(() => GetAsync($"spec.nodeName={step.Name}", limit.Token), limit.Token);

            // A ReplicaSet has replaced its terminating pods already.
            var ends = pods.Where(static pod => !pod.BelongsToNode && !pod.ToleratesEviction)
                .OrderBy(static pod => pod.Workload.Owner.StartsWith("ReplicaSet/", StringComparison.Ordinal))
                .Select(pod => InTurnAsync(() => EndAsync(pod, step, limit.Token), limit.Token));
            var count = (await Task.WhenAll(ends)).Count(static isDeleted => isDeleted);
            return count == 0 ? null : $"deleted {count} of its pods";
        }
        catch (Exception error)
            when (!stop.IsCancellationRequested && error is SchedulerException or OperationCanceledException)
        {
            var reason =
                error is SchedulerException ? error.Message : $"not done within {EvictionLimit.TotalSeconds} s";
            return $"left its remaining pods to Kubernetes ({reason})";
        }
    }

    private static Pod Parse(JsonElement item)
    {
        var (metadata, spec) = (item.Field("metadata"), item.Field("spec"));
        var (space, name, uid) = (
            metadata.Text("namespace") ?? "",
            metadata.Text("name") ?? "",
            metadata.Text("uid") ?? ""
        );
        var hash = metadata.Field("annotations").Text("kubernetes.io/config.hash") ?? "";
        var owner = metadata
            .Items("ownerReferences")
            .Find(static one => one.Field("controller").ValueKind == JsonValueKind.True);
        var workload = new Workload(Workload.Pod, uid)
        {
            Name = $"{space}/{name}",
            Owner = owner.Exists ? $"{owner.Text("kind")}/{owner.Text("name")}" : "",

            // The kubelet runs a static pod under this UID, and the API server gives its mirror pod another.
            CgroupId = owner.Text("kind") == "Node" && hash.Length <= uid.Length ? hash : "",
        };
        return new(workload, spec.Text("nodeName") ?? "", space, name)
        {
            BelongsToNode = owner.Text("kind") is "DaemonSet" or "Node",
            RunsToCompletion = spec.Text("restartPolicy") != "Always",
            ToleratesEviction = spec.Items("tolerations")
                .Exists(static one =>
                    one.Text("key") is null or KubernetesNode.OutOfService && one.Text("effect") is null or "NoExecute"
                ),
        };
    }

    private async Task<T> InTurnAsync<T>(Func<Task<T>> call, CancellationToken stop)
    {
        await calls.WaitAsync(stop);
        try
        {
            return await call();
        }
        finally
        {
            calls.Release();
        }
    }

    private async Task<List<Pod>> GetAsync(string selector, CancellationToken stop)
    {
        var unfinished = $"{selector},status.phase!=Succeeded,status.phase!=Failed";
        return (await api.ListAsync("pods", unfinished, Parse, stop)).Items;
    }

    /// <summary>Both requests name the UID, because a StatefulSet's replacement has the same name.</summary>
    /// <returns>False: it was gone already.</returns>
    private async Task<bool> EndAsync(Pod pod, Step step, CancellationToken stop)
    {
        var path = $"api/v1/namespaces/{Uri.EscapeDataString(pod.Namespace)}/pods/{Uri.EscapeDataString(pod.Name)}";
        try
        {
            if (pod.RunsToCompletion)
            {
                (
                    await api.SendAsync(ApiRequest.Patch(path, KubernetesPatches.FailPod(pod.Workload.Id, step)), stop)
                ).Dispose();
            }

            (
                await api.SendAsync(new(HttpMethod.Delete, path, KubernetesPatches.ForceDelete(pod.Workload.Id)), stop)
            ).Dispose();
            return true;
        }
        catch (SchedulerException error) when (error.Status is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            return false;
        }
    }

    private sealed record Pod(Workload Workload, string Node, string Namespace, string Name) : Tenant(Workload)
    {
        /// <summary>Somebody reads its outcome, as a Job does.</summary>
        public bool RunsToCompletion { get; init; }

        /// <summary>Its author wants it to stay on a node that is out of service.</summary>
        public bool ToleratesEviction { get; init; }
    }
}
