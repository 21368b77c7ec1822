using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Runs a bounded number of jobs, at most one per node, for a loop that polls once a second.</summary>
/// <remarks>Create one for each run of the loop: the jobs of a failed run are cancelled, and would fail the next.</remarks>
internal sealed class NodeJobs(int limit)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeId, Task> running = [];

    public bool IsRunning(NodeId node) => running.ContainsKey(node);

    /// <summary>Does nothing at the limit, or if the node has a job.</summary>
    public void TryStart(NodeId node, Func<Task> job)
    {
        if (running.Count < limit && !IsRunning(node))
        {
            running[node] = job();
        }
    }

    /// <summary>Follows a short job of a node that has none, even at the limit.</summary>
    public void Start(NodeId node, Task job) => running.Add(node, job);

    /// <summary>Waits for the next round, and rethrows what a job threw.</summary>
    public async Task NextRoundAsync(CancellationToken stop)
    {
        await Task.Delay(Interval, stop);
        foreach (var (node, job) in running.Where(static pair => pair.Value.IsCompleted).ToList())
        {
            running.Remove(node);
            await job;
        }
    }
}
