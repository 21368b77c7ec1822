using System.Collections.Concurrent;
using System.Net;

namespace ClusterRas.Harness.Agents;

/// <summary>Real <c>rasd agent</c> processes, each on its own loopback address and with no source of this machine.</summary>
public sealed class RealAgents(SiteCluster cluster, int count) : IDisposable
{
    private const int StartsAtOnce = 8;

    private readonly ConcurrentBag<ChildProcess> processes = [];

    public IReadOnlyList<string> Names { get; } = [.. Enumerable.Range(1, count).Select(number => $"real{number:000}")];

    public IReadOnlyList<IPAddress> Addresses { get; } =
    [.. Enumerable.Range(1, count).Select(number => new IPAddress([127, 81, 0, (byte)number]))];

    public IReadOnlyCollection<ChildProcess> Processes => processes;

    /// <summary>Returns when all have joined.</summary>
    /// <param name="onLine">Receives their logs.</param>
    public Task StartAsync(Action<string>? onLine = null) =>
        Parallel.ForEachAsync(
            Names.Zip(Addresses),
            new ParallelOptions { MaxDegreeOfParallelism = StartsAtOnce },
            async (agent, _) => await StartAsync(agent.First, agent.Second, onLine)
        );

    public void Dispose()
    {
        foreach (var process in processes)
        {
            process.Dispose();
        }
    }

    private async Task StartAsync(string name, IPAddress address, Action<string>? onLine)
    {
        var agent = new RealAgent(cluster, name, onLine);
        agent.Boot(address);
        processes.Add(agent.Process);
        await agent.JoinedAsync(TimeSpan.FromMinutes(2));
    }
}
