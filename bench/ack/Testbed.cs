namespace ClusterRas.AckBench;

/// <summary>Starts clusters of rasd and etcd in one directory, and ends them.</summary>
internal sealed class Testbed(string home, string rasd, BenchTls? tls) : IDisposable
{
    private readonly List<IDisposable> started = [];

    /// <summary>Leave the data and logs when disposed.</summary>
    public bool Keeps { get; set; }

    public async Task<EtcdMembers> StartEtcdAsync(int members, CancellationToken stop)
    {
        var etcd = new EtcdMembers(members, Path.Combine(home, $"etcd-{members}"), tls);
        started.Add(etcd);
        await etcd.FollowerAsync(stop);
        return etcd;
    }

    /// <summary>The nodes log at their default level, as etcd does.</summary>
    public async Task<BenchCluster> StartRasdAsync(int nodes, string[] options, CancellationToken stop)
    {
        var fleet = new BenchCluster(
            nodes,
            Directory.CreateDirectory(Path.Combine(home, $"rasd-{nodes}")).FullName,
            tls is null ? null : tls.Secure
        );
        started.Add(fleet);
        foreach (var machine in fleet.Machines)
        {
            machine.Options.Remove("--verbose");
            machine.Options.AddRange(options);
        }

        fleet.Start(rasd);
        await fleet.SettledAsync(stop);
        return fleet;
    }

    public void Dispose()
    {
        started.ForEach(cluster => cluster.Dispose());
        if (Keeps)
        {
            Console.Error.WriteLine($"data and logs are kept in {home}");
        }
        else if (Directory.Exists(home))
        {
            Directory.Delete(home, recursive: true);
        }
    }
}
