using System.Text.Json.Nodes;

namespace ClusterRas.Schedulers;

/// <summary>Drives <c>kubectl</c>.</summary>
internal sealed class KubernetesScheduler(Client kubectl) : IScheduler
{
    private static readonly string[] OfSpec = ["--type=merge"];
    private static readonly string[] OfStatus = ["--type=strategic", "--subresource=status"];

    public async Task<IReadOnlyList<SchedulerNode>> ListAsync(CancellationToken stop) =>
        await GetAsync([], false, stop);

    /// <summary>With the managed fields, which show whose a cordon is.</summary>
    public Task<IReadOnlyList<KubernetesNode>> ListInFullAsync(CancellationToken stop) => GetAsync([], true, stop);

    public async Task<SchedulerNode?> ReadAsync(string name, CancellationToken stop) =>
        await GetAsync([$"--field-selector=metadata.name={name}"], true, stop) is [var node] ? node : null;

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
        try
        {
            var json = KubernetesPatches.CrashEvents(node, step).ToJsonString();
            await kubectl(["create", "--validate=false", "--filename=-"], json, stop);
            var pods = step.Lost is { Listed.Count: > 0 and var count } ? $" and on {count} of its pods" : "";
            return $"created an Event on node/{node.Name}{pods} for incident {step.Incident}";
        }
        catch (SchedulerException error) when (error.Message.Contains("(AlreadyExists)", StringComparison.Ordinal))
        {
            return null;
        }
    }

    /// <returns>The new resource version.</returns>
    public async Task<string> PatchAsync(KubernetesNode node, JsonObject patch, CancellationToken stop)
    {
        string[] arguments =
        [
            "patch",
            "node",
            node.Name,
            $"--field-manager={KubernetesNode.FieldManager}",
            .. patch.ContainsKey("status") ? OfStatus : OfSpec,
            // Not an argument, which every user of the machine could read: the cause comes from a kernel log.
            "--patch-file=/dev/stdin",
            "--output=jsonpath={.metadata.resourceVersion}",
        ];
        try
        {
            return await kubectl(arguments, patch.ToJsonString(), stop);
        }
        catch (SchedulerException error) when (error.Message.Contains("(Conflict)", StringComparison.Ordinal))
        {
            throw new SchedulerException(error.Message) { IsConflict = true };
        }
    }

    private async Task<IReadOnlyList<KubernetesNode>> GetAsync(string[] filter, bool isFull, CancellationToken stop)
    {
        string[] arguments = ["get", "nodes", .. filter, $"--output={KubernetesNode.Template(isFull)}"];
        return KubernetesNode.Parse(await kubectl(arguments, "", stop));
    }
}
