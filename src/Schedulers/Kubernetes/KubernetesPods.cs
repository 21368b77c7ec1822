using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>Lists pods, and ends those of a dead node without waiting for Kubernetes' garbage collector.</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphore holds no handle.")]
internal sealed class KubernetesPods(Client kubectl) : IWorkloads
{
    // The API server has an index by node, but a selector can name only one.
    private const int SingleListsMax = 8;
    private const int CallsAtOnce = 16;

    // After this the proof is old, and the garbage collector is about to run.
    private static readonly TimeSpan EvictionLimit = TimeSpan.FromSeconds(15);

    private static readonly string[] Fields =
    [
        "{.spec.nodeName}",
        "{.metadata.namespace}",
        "{.metadata.name}",
        "{.metadata.uid}",
        "{.spec.restartPolicy}",
        "{.metadata.ownerReferences}",
        "{.spec.tolerations}",
        @"{.metadata.annotations.kubernetes\.io/config\.hash}",
    ];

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

    private static Pod Parse(string[] record)
    {
        if (record is not [var node, var space, var name, var uid, var restarts, var owners, var tolerations, var hash])
        {
            throw new JsonException("a pod has the wrong number of fields");
        }

        var owner = Items(owners).FirstOrDefault(static one => (bool?)one["controller"] == true);
        var workload = new Workload(Workload.Pod, uid)
        {
            Name = $"{space}/{name}",
            Owner = owner is null ? "" : $"{(string?)owner["kind"]}/{(string?)owner["name"]}",

            // The kubelet runs a static pod under this UID, and the API server gives its mirror pod another.
            CgroupId = (string?)owner?["kind"] == "Node" && hash.Length <= uid.Length ? hash : "",
        };
        return new(workload, node, space, name)
        {
            BelongsToNode = (string?)owner?["kind"] is "DaemonSet" or "Node",
            RunsToCompletion = restarts != "Always",
            ToleratesEviction = Items(tolerations)
                .Any(static one =>
                    (string?)one["key"] is null or KubernetesNode.OutOfService
                    && (string?)one["effect"] is null or "NoExecute"
                ),
        };
    }

    private static IEnumerable<JsonNode> Items(string array) =>
        array.Length == 0 ? [] : JsonNode.Parse(array)?.AsArray().OfType<JsonNode>() ?? [];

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
        // An annotation may hold any text.
        var separator = $"@{RandomNumberGenerator.GetHexString(16)}@";
        string[] arguments =
        [
            "get",
            "pods",
            "--all-namespaces",
            $"--field-selector={selector},status.phase!=Succeeded,status.phase!=Failed",
            $"--output=jsonpath={{range .items[*]}}{string.Join(separator, Fields)}{separator}{{end}}",
        ];
        var output = await kubectl(arguments, "", stop);
        try
        {
            return [.. output.Split(separator).SkipLast(1).Chunk(Fields.Length).Select(Parse)];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new SchedulerException($"cannot read kubectl's list of pods: {error.Message}");
        }
    }

    /// <summary>Both requests name the UID, because a StatefulSet's replacement has the same name.</summary>
    /// <returns>False: it was gone already.</returns>
    private async Task<bool> EndAsync(Pod pod, Step step, CancellationToken stop)
    {
        try
        {
            if (pod.RunsToCompletion)
            {
                string[] patch =
                [
                    "patch",
                    "pod",
                    pod.Name,
                    $"--namespace={pod.Namespace}",
                    "--subresource=status",
                    "--patch-file=/dev/stdin",
                ];
                await kubectl(patch, KubernetesPatches.FailPod(pod.Workload.Id, step).ToJsonString(), stop);
            }

            string[] delete = ["delete", $"--raw=/api/v1/namespaces/{pod.Namespace}/pods/{pod.Name}", "--filename=-"];
            await kubectl(delete, KubernetesPatches.ForceDelete(pod.Workload.Id).ToJsonString(), stop);
            return true;
        }
        catch (SchedulerException error)
            when (error.Message.Contains("(NotFound)", StringComparison.Ordinal)
                || error.Message.Contains("(Conflict)", StringComparison.Ordinal)
            )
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
