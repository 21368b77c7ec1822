using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.PeersBench;

/// <summary>rasd with the default profile, and with the kernel module in the guest.</summary>
internal sealed class RasdWithModule(NamespaceFixture fixture, string home, string rasd) : Gossip(fixture, home)
{
    private readonly Func<int, int, string> addressOf = fixture.GrpcOf;

    public override string Name => "rasd";

    public override string Settings => "defaults";

    public override TimeSpan TrialTakes => TimeSpan.FromSeconds(15);

    protected override TimeSpan KnownWithin => TimeSpan.FromSeconds(60);

    private string Victim => FixtureTopology.NameOf(NodeCount);

    private string TopologyPath => Path.Combine(Home, "topology.json");

    private string KeyPath => Path.Combine(Home, "cluster.key");

    public override async Task StartInAsync(PanicGuest guest)
    {
        await guest.CopyAsync(TopologyPath);
        await guest.CopyAsync(KeyPath);
        await guest.StartAsync(
            $"modprobe clusterras; exec rasd --insecure --node {Victim} --topology /etc/topology.json "
                + "--cluster-key /etc/cluster.key --data /var/lib/clusterras/data --sources module"
        );
    }

    public override async Task GuestJoinedAsync(CancellationToken stop)
    {
        await UntilAsync("all nodes up and the guest armed", StartWithin, () => IsReadyAsync(stop), stop);
        Sightings.ForgetSubject(NodeCount);
    }

    protected override (string File, IReadOnlyList<string> Arguments) CommandOf(int number)
    {
        if (!File.Exists(TopologyPath) && OperatingSystem.IsLinux())
        {
            File.WriteAllText(TopologyPath, TopologyFile.Write(FixtureTopology.Create("peers", NodeCount, addressOf)));
            File.WriteAllText(KeyPath, RandomNumberGenerator.GetHexString(64, lowercase: true));
            File.SetUnixFileMode(KeyPath, UnixFileMode.UserRead);
        }

        var name = FixtureTopology.NameOf(number);
        var data = Path.Combine(Home, name);
        File.WriteAllText($"{data}.boot_id", $"{Guid.NewGuid()}\n");
        return (
            rasd,
            [
                "--insecure",
                $"--node={name}",
                $"--topology={TopologyPath}",
                $"--cluster-key={KeyPath}",
                $"--data={data}",
                $"--boot-id-file={data}.boot_id",
            ]
        );
    }

    protected override void Read(int observer, string line)
    {
        if (line.Contains($" is committed: Panic of {Victim} ", StringComparison.Ordinal))
        {
            Sightings.Set(observer, NodeCount, isGone: true);
        }
    }

    private async Task<bool> IsReadyAsync(CancellationToken stop)
    {
        ThrowIfAgentEnded();
        using var channel = Wire.DirectChannel.ForAddress($"http://{addressOf(1, 0)}");
        var client = new Cluster.ClusterClient(channel);
        var call = new CallOptions(deadline: DateTime.UtcNow.AddSeconds(10), cancellationToken: stop);
        try
        {
            var status = await client.GetStatusAsync(new(), call);
            if (status.Master?.Node == NodeCount - 1)
            {
                // As in the other trials, the victim is not the master.
                await client.TransferAsync(new(), call);
                return false;
            }

            return status.Master is { HasNode: true }
                && status.Members.All(member => member is { Health: Health.Up, HasOpenIncident: false, Life.Tag: > 0 })
                && status.Members[^1].PanicReporting?.State == PanicReportingState.Armed;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
