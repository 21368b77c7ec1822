using System.Collections.Concurrent;
using System.Net;

namespace ClusterRas.Harness.Agents;

/// <summary>Many synthetic agents in this process. They speak the real protocol, on one rail, and never renew their keys.</summary>
/// <remarks>Their datagrams leave from shared sockets, since servers go by the signature.</remarks>
public sealed class SyntheticAgents(SiteCluster cluster) : IDisposable
{
    private const int JoinsAtOnce = 32;

    private readonly ConcurrentDictionary<IPAddress, SyntheticAgent> boots = [];

    public HeartbeatSender Heartbeats { get; } = new();

    /// <summary>The latest boot of each, in the order of their names.</summary>
    public IReadOnlyList<SyntheticAgent> All => [.. boots.Values.OrderBy(agent => agent.Name, StringComparer.Ordinal)];

    /// <summary>Joins further agents until there are this many.</summary>
    public Task GrowAsync(int count) =>
        BootAsync(
            Enumerable
                .Range(boots.Count, count - boots.Count)
                .Select(number =>
                    (
                        $"synthetic{number + 1:00000}",
                        new IPAddress([127, 80, (byte)(number / 250), (byte)((number % 250) + 1)])
                    )
                )
        );

    /// <summary>Joins each with a new boot and nothing but the token, as a diskless machine does.</summary>
    public async Task RebootAsync(IReadOnlyList<SyntheticAgent> agents)
    {
        await PacketFilter.RestoreAsync(agents.Select(agent => agent.Address));
        await BootAsync(agents.Select(agent => (agent.Name, agent.Address)));
    }

    /// <summary>Their heartbeats end, and their addresses answer nothing.</summary>
    public async Task PowerOffAsync(IReadOnlyList<SyntheticAgent> agents)
    {
        await PacketFilter.CutAsync(agents.Select(agent => agent.Address));
        foreach (var agent in agents)
        {
            Heartbeats.Stop(agent);
        }
    }

    public void Dispose() => Heartbeats.Dispose();

    private Task BootAsync(IEnumerable<(string Name, IPAddress Address)> machines) =>
        Parallel.ForEachAsync(
            machines,
            new ParallelOptions { MaxDegreeOfParallelism = JoinsAtOnce },
            async (machine, _) =>
                Heartbeats.Start(
                    boots[machine.Address] = await new JoinCall(cluster, machine.Name, machine.Address).SendAsync()
                )
        );
}
