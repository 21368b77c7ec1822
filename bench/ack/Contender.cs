namespace ClusterRas.AckBench;

/// <summary>A running system in a comparison.</summary>
/// <param name="Connect">Waits until it has settled, and returns a client at a follower.</param>
/// <param name="CpuMs">CPU time of all its processes so far.</param>
/// <param name="Baseline">The etcd that it is compared with.</param>
internal sealed record Contender(
    string Name,
    Func<CancellationToken, Task<IEventInjector>> Connect,
    Func<long> CpuMs,
    Contender? Baseline
)
{
    public static Contender Of(EtcdMembers etcd) =>
        new(
            $"etcd {etcd.Version} put, {etcd.Urls.Count} members",
            async stop => new EtcdPut(await etcd.FollowerAsync(stop)),
            () => etcd.CpuMs,
            null
        );

    public static Contender Of(BenchCluster fleet, Contender baseline) =>
        new(
            $"rasd, {fleet.Machines.Count} nodes",
            async stop =>
            {
                var master = await fleet.SettledAsync(stop);
                return fleet.Machines.Last(machine => machine != master).Calls;
            },
            () => fleet.CpuMs,
            baseline
        );
}
