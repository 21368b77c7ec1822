namespace ClusterRas.Schedulers;

/// <summary>Removes all that the controller has written on Nodes, for an uninstall.</summary>
public sealed class KubernetesCleanup : IDisposable
{
    // A kubelet's update makes a patch fail, and a controller that is still stopping may write again.
    private const int RoundsMax = 5;
    private const int NodesAtOnce = 8;

    private readonly KubernetesApi api = new();
    private readonly KubernetesScheduler scheduler;

    public KubernetesCleanup() => scheduler = new(api, TimeProvider.System);

    /// <summary>The Nodes that have something of ours, and what that is.</summary>
    /// <exception cref="SchedulerException">The Nodes cannot be listed.</exception>
    public async Task<IReadOnlyList<(string Node, string Traces)>> FindAsync(CancellationToken stop) =>
        [.. (await ListAsync(stop)).Select(static node => (node.Name, Describe(node)))];

    /// <summary>Returns once a list of the Nodes shows nothing of ours.</summary>
    /// <param name="cleaned">Gets each Node and what it had, one call at a time.</param>
    /// <exception cref="SchedulerException">Something is left. The other Nodes have been cleaned.</exception>
    public async Task RunAsync(Action<string, string> cleaned, CancellationToken stop)
    {
        var problem = "they keep changing; stop the controller first";
        for (var round = 0; await ListAsync(stop) is [var first, ..] nodes; round++)
        {
            if (round == RoundsMax)
            {
                throw new SchedulerException(
                    $"{nodes.Count} of the Nodes are not clean, such as {first.Name}: {problem}"
                );
            }

            foreach (var batch in nodes.Chunk(NodesAtOnce))
            {
                var errors = await Task.WhenAll(batch.Select(node => TryCleanAsync(node, stop)));
                foreach (var (node, error) in batch.Zip(errors))
                {
                    if (error is null)
                    {
                        cleaned(node.Name, Describe(node));
                    }
                    else if (!error.IsConflict)
                    {
                        problem = error.Message;
                    }
                }
            }
        }
    }

    public void Dispose() => api.Dispose();

    private static string Describe(KubernetesNode node)
    {
        (bool IsThere, string Name)[] traces =
        [
            (node.IsOutOfService, "taints"),
            (node.HasOurCordon, "cordon"),
            (node.HasOurMetadata, "labels and annotations"),
            (node.Published is { IsEmpty: false }, "conditions"),
        ];
        return string.Join(", ", traces.Where(static one => one.IsThere).Select(static one => one.Name));
    }

    private async Task<List<KubernetesNode>> ListAsync(CancellationToken stop) =>
        (await api.ListAsync("nodes", "", KubernetesNode.Parse, stop)).Items.FindAll(static node =>
            Describe(node) != ""
        );

    private async Task<SchedulerException?> TryCleanAsync(KubernetesNode node, CancellationToken stop)
    {
        try
        {
            if (node.IsOutOfService || node.HasOurCordon || node.HasOurMetadata)
            {
                var patch = KubernetesPatches.Release(node);
                node = node with { Version = await scheduler.PatchAsync(node, patch, stop) };
            }

            if (node.Published is { IsEmpty: false })
            {
                await scheduler.PatchAsync(node, KubernetesPatches.Unpublish(node), stop);
            }

            return null;
        }
        catch (SchedulerException error)
        {
            return error;
        }
    }
}
