using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Consoles;

/// <summary>Follows the nodes' console logs in one place. It polls, because inotify misses writes by other NFS clients.</summary>
/// <param name="pattern">A path in which %N stands for the console, or a directory of %N.log files.</param>
/// <param name="following">Called with the number of open logs when that changes.</param>
/// <param name="warn">Called once for each new problem.</param>
public sealed class ConsoleLogPoller(
    string pattern,
    Func<IReadOnlyList<TopologyNode>> nodes,
    ConsoleOutput output,
    EvidenceCounters counters,
    Action<int> following,
    Action<string> warn
) : IDisposable
{
    // More logs are polled less often, at the same cost.
    private const int LogsPerInterval = 1000;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly byte[] buffer = new byte[256 * 1024];
    private readonly Dictionary<(NodeId Node, string Path), FollowedLog> logs = [];
    private IReadOnlyList<TopologyNode> known = [];
    private (int Open, string? Problem) reported;

    /// <summary>Polls on a thread of its own, which a hung mount may keep for ever.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Task
            .Factory.StartNew(
                () =>
                {
                    for (var pause = Interval; !stop.IsCancellationRequested; Thread.Sleep(pause))
                    {
                        Poll();
                        pause = Interval * Math.Max(1, logs.Count / (double)LogsPerInterval);
                    }

                    Dispose();
                },
                stop,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            )
            .WaitAsync(stop);

    /// <summary>Closes the logs. <see cref="RunAsync"/> does so itself.</summary>
    public void Dispose() => Track([]);

    internal void Poll()
    {
        if (nodes() is var current && !current.Equals(known))
        {
            Track(current);
        }

        var (open, problem) = (0, (string?)null);
        foreach (var log in logs.Values)
        {
            try
            {
                open += log.Poll(buffer) ? 1 : 0;
            }
            catch (IOException error)
            {
                problem ??= error.Message;
            }
        }

        problem ??= open == 0 ? $"there is no log {PathOf("NODE")} for any node" : null;
        if (problem is not null && problem != reported.Problem)
        {
            warn(problem);
        }

        if (open != reported.Open)
        {
            following(open);
        }

        reported = (open, problem);
    }

    private void Track(IReadOnlyList<TopologyNode> current)
    {
        known = current;
        var wanted = current.SelectMany(node => ConsoleNames.Of(node).Select(name => (node.Id, PathOf(name)))).ToList();
        foreach (var key in logs.Keys.Except(wanted).ToList())
        {
            logs[key].Dispose();
            logs.Remove(key);
        }

        foreach (var (node, path) in wanted)
        {
            logs.TryAdd((node, path), new FollowedLog(node, path, output, counters));
        }
    }

    private string PathOf(string console) =>
        pattern.Contains("%N", StringComparison.Ordinal)
            ? pattern.Replace("%N", console, StringComparison.Ordinal)
            : Path.Combine(pattern, $"{console}.log");
}
