using System.Globalization;

namespace ClusterRas.E2e.Fixture;

/// <summary>
/// Two rails: 0 is IPv4 and 1 is IPv6. This process's namespace is the switch and the router; each peer has its own.
/// </summary>
internal sealed class Network(string directory)
{
    public const int Port = 7400;

    /// <summary>The node that is in other subnets, behind the router.</summary>
    public const int RoutedNode = 4;

    /// <summary>The host number of the switch itself.</summary>
    public const int Router = 254;
    private const string EnableIPv6 = "cd /proc/sys/net/ipv6/conf/default; echo 0 >disable_ipv6; echo 0 >accept_dad";

    public static int[] Rails => [0, 1];

    public static string Address(int node, int rail) => Prefix(node, rail) + node;

    public static string Endpoint(int node, int rail) =>
        rail == 0 ? $"{Address(node, rail)}:{Port}" : $"[{Address(node, rail)}]:{Port}";

    public static string SwitchPort(int node, int rail) => $"n{node}.{rail}";

    /// <summary>Shell commands that bring up a node's interface on a rail.</summary>
    public static string Configure(int node, int rail, string device) =>
        $"""
            ip link set {device} up
            ip addr add {Address(node, rail)}/{PrefixLength(rail)} dev {device}
            ip route add {(rail == 0 ? "10.74.0.0/16" : "fd00:74::/32")} via {Prefix(node, rail)}{Router} dev {device}
            """;

    public static async Task CreateAsync()
    {
        await OnSwitchAsync(
            $"{EnableIPv6}; ip link set lo up; echo 1 >/proc/sys/net/ipv4/ip_forward; echo 1 >/proc/sys/net/ipv6/conf/all/forwarding"
        );
        foreach (var rail in Rails)
        {
            await OnSwitchAsync(
                $"""
                ip link add rail{rail} group 1 address 02:00:00:00:fe:0{rail} up type bridge mcast_snooping 0
                ip addr add {Address(Router, rail)}/{PrefixLength(rail)} dev rail{rail}
                ip tuntap add {SwitchPort(Guest.Node, rail)} mode tap
                ip link set {SwitchPort(Guest.Node, rail)} group 1 master rail{rail} up
                """
            );
        }
    }

    public static Task DeleteAsync() =>
        OnSwitchAsync("nft flush ruleset; [ -z \"$(ip link show group 1)\" ] || ip link del group 1");

    /// <summary>Cuts one of the guest's rails at the switch. The guest keeps its carrier.</summary>
    public static Task CutAsync(int rail) => OnSwitchAsync($"ip link set {SwitchPort(Guest.Node, rail)} nomaster");

    /// <summary>Drops the guest's datagrams to one peer, so that only the others can be witnesses.</summary>
    public static Task DropDatagramsAsync(int node) =>
        OnSwitchAsync(
            $$"""
            nft 'add table bridge faults
            add chain bridge faults frames { type filter hook forward priority 0; }
            add rule bridge faults frames oifname "n{{node}}.*" udp dport {{Port}} drop'
            """
        );

    /// <summary>Drops the probes of the module's self-test, whose type is in byte 5 of the UDP payload.</summary>
    public static Task DropProbesAsync() =>
        OnSwitchAsync(
            $$"""
            nft 'add table bridge faults
            add chain bridge faults frames { type filter hook forward priority 0; }
            add rule bridge faults frames udp dport {{Port}} @th,64,48 0x005241530105 drop'
            """
        );

    /// <summary>Starts to count the copies of a kernel log that pass the switch, by piece 0, which is sent last.</summary>
    public static Task CountLogEndsAsync() =>
        OnSwitchAsync(
            $$"""
            nft 'add table bridge logs
            add chain bridge logs frames { type filter hook forward priority 0; }
            add rule bridge logs frames udp dport {{Port}} @th,64,48 0x005241530104 @th,480,32 0 counter'
            """
        );

    /// <summary>What <see cref="CountLogEndsAsync"/> has counted.</summary>
    public static async Task<int> LogEndsAsync() =>
        int.Parse(
            await OnSwitchAsync(@"nft list table bridge logs | grep -oP 'packets \K\d+'"),
            CultureInfo.InvariantCulture
        );

    /// <summary>Connects a further tap of the guest to a rail.</summary>
    public static Task ConnectAsync(string port, int rail) => OnSwitchAsync($"ip link set {port} master rail{rail} up");

    /// <summary>Undoes all cuts and drops.</summary>
    public static Task HealAsync() =>
        OnSwitchAsync(
            "nft flush ruleset"
                + string.Concat(Rails.Select(rail => $"; ip link set {SwitchPort(Guest.Node, rail)} master rail{rail}"))
        );

    public async Task AddPeerAsync(int node)
    {
        await File.WriteAllTextAsync(Namespace(node), "");
        await Child.RunAsync("unshare", $"--net={Namespace(node)}", "sh", "-ec", $"{EnableIPv6}; ip link set lo up");
        foreach (var rail in Rails)
        {
            var port = SwitchPort(node, rail);
            await Child.RunAsync([
                .. $"ip link add {port} group 1 up type veth peer name eth{rail} netns".Split(' '),
                Namespace(node),
            ]);
            await OnSwitchAsync(
                node == RoutedNode
                    ? $"ip addr add {Prefix(node, rail)}{Router}/{PrefixLength(rail)} dev {port}"
                    : $"ip link set {port} master rail{rail}"
            );
            await OnPeerAsync(node, Configure(node, rail, $"eth{rail}"));
        }
    }

    public string[] Enter(int node) => ["nsenter", $"--net={Namespace(node)}"];

    public Task<string> OnPeerAsync(int node, string script) => Child.RunAsync([.. Enter(node), "sh", "-ec", script]);

    private static Task<string> OnSwitchAsync(string script) => Child.RunAsync("sh", "-ec", script);

    public static int PrefixLength(int rail) => rail == 0 ? 24 : 64;

    private static string Prefix(int node, int rail)
    {
        var subnet = node == RoutedNode ? 2 : 1;
        return rail == 0 ? $"10.74.{subnet}." : $"fd00:74:{subnet}::";
    }

    private string Namespace(int node) => Path.Combine(directory, $"n{node}.net");
}
