using ClusterRas.Fabric;

namespace ClusterRas.Harness;

/// <summary>What all machines of one cluster share.</summary>
/// <param name="Home">The folder for everything that they write; goes when all is over.</param>
/// <param name="Rasd">The daemon's executable.</param>
/// <param name="Fixture">What they stand on.</param>
public sealed record Site(string Home, string Rasd, NetworkFixture Fixture)
{
    /// <summary>The one file that every rasd and rasctl reads.</summary>
    public string TopologyPath => Path.Combine(Home, "topology.json");

    /// <summary>Makes bed, map and machines; nothing runs yet.</summary>
    public async Task<(Topology Topology, IReadOnlyList<Machine> Machines)> OpenAsync(
        string cluster,
        int nodeCount,
        CancellationToken stop
    )
    {
        await Fixture.OpenAsync(nodeCount, stop);
        return await FurnishAsync(cluster, nodeCount, null, stop);
    }

    /// <summary>Makes map and machines on a bed that is open.</summary>
    /// <param name="tuning">Rhythms and limits. Null: the defaults.</param>
    public async Task<(Topology Topology, IReadOnlyList<Machine> Machines)> FurnishAsync(
        string cluster,
        int nodeCount,
        Tuning? tuning,
        CancellationToken stop
    )
    {
        Directory.CreateDirectory(Path.Combine(Home, "tmp"));
        var topology = FixtureTopology.Create(cluster, nodeCount, Fixture.GrpcOf, tuning);
        await File.WriteAllTextAsync(TopologyPath, TopologyFile.Write(topology), stop);
        return (topology, [.. topology.Nodes.Select(node => new Machine(this, node))]);
    }

    /// <summary>Keeps a program's temporary files in <see cref="Home"/>.</summary>
    public Launch Prepare(Launch launch) => launch.With("TMPDIR", Path.Combine(Home, "tmp"));
}
