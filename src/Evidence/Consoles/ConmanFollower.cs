using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Consoles;

/// <summary>Monitors the nodes' consoles on one conmand, through its restarts and through topology changes.</summary>
/// <param name="following">Called with the number of consoles.</param>
/// <param name="warn">Called once for each new problem.</param>
public sealed class ConmanFollower(
    HostPort server,
    Func<Topology> topology,
    ConsoleOutput output,
    Action<int> following,
    Action<string> warn
)
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Requery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FlushAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(10);

    private readonly Func<Topology> members = topology;
    private string problem = "";

    /// <summary>The nodes whose consoles are followed; by default those of the topology.</summary>
    public Func<INodeDirectory> Nodes { get; init; } = topology;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await FollowAsync(members(), stop);
            }
            catch (IOException error)
            {
                Report(error.Message);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                // The topology has changed.
            }

            await Task.Delay(Retry, stop);
        }
    }

    // conmand's consoles change only when it restarts, which ends the monitors.
    private async Task FollowAsync(Topology current, CancellationToken stop)
    {
        using var round = CancellationTokenSource.CreateLinkedTokenSource(stop);
        List<Task> monitors = [];
        HashSet<NodeId> asked = [];
        Task? requery = null;
        try
        {
            var nodes = Nodes();
            await MonitorNewAsync(nodes, asked, monitors, round.Token);
            if (monitors.Count == 0)
            {
                Report($"conmand at {server}: no console is named after a node");
                monitors.Add(requery = Task.Delay(Requery, round.Token));
            }
            else
            {
                problem = "";
                following(monitors.Count);
            }

            while (members().Equals(current) && !monitors.Exists(static monitor => monitor.IsCompleted))
            {
                await Task.Delay(Retry, stop);

                // An agent that joins interrupts no other node's console.
                if (
                    !ReferenceEquals(nodes, nodes = Nodes())
                    && await MonitorNewAsync(nodes, asked, monitors, round.Token)
                )
                {
                    monitors.RemoveAll(monitor => monitor == requery);
                    problem = "";
                    following(monitors.Count);
                }
            }
        }
        finally
        {
            await round.CancelAsync();
            await Task.WhenAll(monitors).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(monitors);
    }

    /// <returns>Whether it has added a monitor.</returns>
    private async Task<bool> MonitorNewAsync(
        INodeDirectory nodes,
        HashSet<NodeId> asked,
        List<Task> monitors,
        CancellationToken stop
    )
    {
        var (fresh, before) = (nodes.Nodes.Where(node => asked.Add(node.Id)).ToList(), monitors.Count);
        HashSet<string> consoles =
            fresh.Count == 0 ? [] : [.. await ConmanClient.FindAsync(server, fresh.SelectMany(ConsoleNames.Of), stop)];
        foreach (var node in fresh)
        {
            if (ConsoleNames.Find(node, consoles) is { } name)
            {
                // One by one, because conmand's listen backlog is 10.
                var client = await ConmanClient.MonitorAsync(server, name, notifications: false, stop);
                monitors.Add(MonitorAsync(node.Id, client, stop));
            }
        }

        return monitors.Count > before;
    }

    private async Task MonitorAsync(NodeId node, ConmanClient client, CancellationToken stop)
    {
        var location = $"conmand at {server}";
        var isBacklog = true;
        var lines = new LineSplitter(line =>
        {
            if (isBacklog && line.StartsWith("<ConMan> ") && line.Contains(" replay", StringComparison.Ordinal))
            {
                isBacklog = line.StartsWith("<ConMan> Begin");
            }
            else
            {
                output.Append(node, line, isBacklog);
            }
        });
        output.Open(node, location);
        try
        {
            await client.ReplayAsync(stop);
            var reader = new ConsoleReader(client);
            for (var timeout = Timeout.InfiniteTimeSpan; ; )
            {
                var bytes = await reader.ReadAsync(timeout, stop);
                lines.Write(bytes.Span);
                timeout = bytes.IsEmpty ? Timeout.InfiniteTimeSpan : FlushAfter;
                if (bytes.IsEmpty)
                {
                    // A prompt, or a line that the kernel never finished.
                    lines.Flush();
                }

                await Task.Delay(Pace, stop);
            }
        }
        catch (IOException error)
        {
            throw new IOException($"{location}: {error.Message}", error);
        }
        finally
        {
            lines.Flush();
            output.Fail(node, location, $"not connected to {location}");
            await client.DisposeAsync();
        }
    }

    private void Report(string message)
    {
        if (problem != message)
        {
            warn(problem = message);
        }
    }
}
