using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Net.Client;

namespace ClusterRas.Harness.Benchmarks;

/// <summary>All nodes: 127.79.DIE.NODE, two DIEs each, on one port.</summary>
public sealed class BenchCluster : IDisposable
{
    public const string ClusterName = "bench";

    private static readonly TimeSpan SettleWithin = TimeSpan.FromSeconds(60);

    private readonly string topologyPath;

    public BenchCluster(int count, string home, Func<TopologyNode, string, List<string>, GrpcChannel>? secure = null)
    {
        var topology = CreateTopology(count, Port);
        topologyPath = Path.Combine(home, "topology.json");
        File.WriteAllText(topologyPath, TopologyFile.Write(topology));
        ControlCount = topology.ControlGroup.Length;
        Machines = [.. topology.Nodes.Select(node => new BenchNode(node, home, secure))];
    }

    /// <summary>Of all that listens here; the addresses 127.79.9.1 and .2 are for others that need one.</summary>
    public int Port { get; } = Ports.Next();

    /// <summary>Voters.</summary>
    public int ControlCount { get; }

    /// <summary>All nodes, n01 first.</summary>
    public IReadOnlyList<BenchNode> Machines { get; }

    /// <summary>Processor time of all nodes so far, in ms.</summary>
    public long CpuMs => Machines.Sum(machine => machine.CpuMs);

    public static Topology CreateTopology(int count, int port, Tuning? tuning = null) =>
        FixtureTopology.Create(ClusterName, count, (number, die) => $"127.79.{die}.{number}:{port}", tuning);

    /// <summary>Starts all.</summary>
    public void Start(string rasd)
    {
        foreach (var machine in Machines)
        {
            machine.Start(rasd, topologyPath);
        }
    }

    /// <summary>Waits until every node follows one master, is joined, and has the same log.</summary>
    /// <returns>The master.</returns>
    public async Task<BenchNode> SettledAsync(CancellationToken stop)
    {
        Status?[] states = [];
        return await new Wait(SettleWithin, 200, stop).TryAsync(async () =>
            MasterOf(states = await Task.WhenAll(Machines.Select(machine => machine.StatusAsync(stop))))
        )
            ?? throw new FixtureFailedException(
                $"no settled cluster within {SettleWithin.TotalSeconds:0} s: of {Machines.Count} nodes "
                    + $"{states.Count(state => state is not null)} answer and "
                    + $"{states.Count(state => state?.Master?.HasNode == true)} know a master"
            );
    }

    /// <inheritdoc />
    public void Dispose()
    {
        foreach (var machine in Machines)
        {
            machine.Dispose();
        }
    }

    private BenchNode? MasterOf(Status?[] states)
    {
        var known = states.OfType<Status>().ToArray();
        if (known.Length < states.Length || !known.All(state => state.Master is { HasNode: true }))
        {
            return null;
        }

        var isOne =
            known.DistinctBy(state => (state.Master.Node, state.Master.Term, state.CommitIndex)).Count() == 1
            && known.All(state => state.OutboxCount == 0 && state.Members.All(member => member.Life is { Tag: > 0 }));
        return isOne ? Machines.Single(machine => machine.Node.Id.Value == (int)known[0].Master.Node) : null;
    }
}
