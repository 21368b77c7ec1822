using System.Collections.Immutable;
using System.Net;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Local.Collectors.KernelLogs;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Node.Sources;
using ClusterRas.Options;
using ClusterRas.Transport;

namespace ClusterRas.Node.Collectors.KernelLogs;

/// <summary>Keeps one netconsole target per receiver and rail in configfs, as routes and neighbours change. Stopping leaves them.</summary>
internal sealed class NetconsoleSender(
    NetconsoleSettings settings,
    NodeId self,
    ImmutableArray<HostPort> listening,
    CurrentMap map,
    ILogger log
)
{
    private const string Root = "/sys/kernel/config/netconsole";
    private const string Prefix = "clusterras-";

    /// <summary>Each attempt that the kernel refuses adds several lines to its log.</summary>
    private const int RetryMs = 300_000;

    private readonly HostAddresses hosts = new();
    private readonly Dictionary<string, long> retryAt = [];
    private readonly Dictionary<string, int> roundsWithoutPath = [];

    /// <summary>Blocks until cancelled.</summary>
    public void Run(CancellationToken stop)
    {
        do
        {
            Attempt(Root, Update);
        } while (!stop.WaitHandle.WaitOne(TimeSpan.FromSeconds(3)));
    }

    // configfs takes a value in a single write.
    private static void Write(string path, string value)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, Encoding.UTF8.GetBytes(value), 0);
    }

    private void Attempt(string path, Action change)
    {
        try
        {
            if (Environment.TickCount64 >= retryAt.GetValueOrDefault(path))
            {
                change();
                retryAt.Remove(path);
            }
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            var isFirst = !retryAt.ContainsKey(path);
            retryAt[path] = Environment.TickCount64 + (isFirst ? 0 : RetryMs);
            if (isFirst)
            {
                KernelLogEvents.SetupFailed(log, error.Message);
            }
        }
    }

    private void Update()
    {
        var failure = Directory.Exists(Root) ? null : HostProgram.Run("/sbin/modprobe", "netconsole");
        if (!Directory.Exists(Root))
        {
            throw new IOException(
                failure ?? $"{Root} is missing; mount configfs, and check for CONFIG_NETCONSOLE_DYNAMIC"
            );
        }

        using var routes = new RoutingTable();
        var stale = Directory.GetDirectories(Root, $"{Prefix}*").ToList();
        foreach (
            var peer in map.Topology.Nodes.Where(node => node.Id != self && settings.Receivers.ContainsKey(node.Name))
        )
        {
            foreach (var die in peer.Dies.Take(listening.Length))
            {
                var target = $"{Root}/{Prefix}{peer.Name}-{die.Die.Value}";
                stale.Remove(target);
                Attempt(target, () => Configure(target, peer.Name, die, routes));
            }
        }

        stale.ForEach(Directory.Delete);
    }

    private void Configure(string target, string receiver, TopologyDie die, RoutingTable routes)
    {
        var local = IPAddress.Parse(listening[die.Die.Value].Host);
        if (
            hosts.Of(die.Grpc.Host, MonotonicClock.Now).MaxBy(address => address.AddressFamily == local.AddressFamily)
                is not { } remote
            || routes.FindRoute(remote, remote.AddressFamily == local.AddressFamily ? local : null) is not { } route
            || routes.FindInterface(route.Interface) is not (var device, true)
            || routes.FindNeighbour(route) is not { } mac
        )
        {
            // Usual at the start, and while the receiver is down. An existing target stays, for it may be back in time.
            if ((roundsWithoutPath[target] = roundsWithoutPath.GetValueOrDefault(target) + 1) == 10)
            {
                KernelLogEvents.SetupFailed(log, $"no Ethernet route or MAC address for {receiver} at {die.Grpc.Host}");
            }

            return;
        }

        roundsWithoutPath.Remove(target);
        var address = remote.ToString();
        (string Name, string Value)[] wanted =
        [
            ("dev_name", device),
            ("local_ip", route.Source.ToString()),
            ("remote_ip", address),
            ("remote_port", $"{settings.Receivers[receiver]}"),
            ("remote_mac", string.Join(':', mac.GetAddressBytes().Select(part => $"{part:x2}"))),
            ("extended", "1"),
            ("enabled", "1"),
        ];
        if (Directory.Exists(target))
        {
            if (wanted.All(setting => File.ReadAllText($"{target}/{setting.Name}").TrimEnd() == setting.Value))
            {
                return;
            }

            // A target cannot change while it is enabled, or go from IPv6 back to IPv4.
            Directory.Delete(target);
        }

        Directory.CreateDirectory(target);
        foreach (var (name, value) in wanted)
        {
            Write($"{target}/{name}", value);
        }

        KernelLogEvents.Sending(log, receiver, address, device);
    }
}
