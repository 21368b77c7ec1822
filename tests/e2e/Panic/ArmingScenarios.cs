using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>Changes that rasd must follow. Each ends with a panic that only the new configuration can deliver.</summary>
internal static class ArmingScenarios
{
    private const string Armed = @"module\.armed";

    public static async Task<Outcome> MacChangeAsync(Cluster cluster, int rail)
    {
        var guest = cluster.Guest;
        await PanicSuite.ReadyAsync(cluster);
        var mac = "02:" + string.Join(':', guest.BootId[..10].Chunk(2).Select(pair => new string(pair)));
        var from = guest.Log.Lines.Length;
        await cluster.Network.OnPeerAsync(2, $"ip link set eth{rail} address {mac}");
        await Check.EventuallyAsync(() => guest.RunAsync($"ip neigh | grep {mac}"));
        await guest.WaitAsync(guest.Log, Armed, from);
        return await PanicThroughAsync(cluster, 2, rail);
    }

    public static async Task<Outcome> RouterAsync(Cluster cluster, int rail)
    {
        var guest = cluster.Guest;
        await PanicSuite.ReadyAsync(cluster);
        if (!cluster.Peers.Contains(Network.RoutedNode))
        {
            await cluster.AddRoutedPeerAsync();
        }

        await guest.WaitAsync(guest.Log, $@"{Armed}.*\b6 targets");
        return await PanicThroughAsync(cluster, Network.RoutedNode, rail);
    }

    public static async Task<Outcome> ReloadAsync(Cluster cluster)
    {
        await cluster.MakeMasterAsync("n1");
        await cluster.WaitPanicReportingAsync("module_missing");
        await ChangeAsync(cluster, "modprobe e2e_fault no_netpoll=1; modprobe clusterras", "no_netpoll");
        await ChangeAsync(cluster, "rmmod e2e_fault", "armed");
        await ChangeAsync(cluster, "rmmod clusterras", "module_missing");
        await ChangeAsync(cluster, "modprobe clusterras", "armed");
        return await Trigger.Sysrq.RunAsync(cluster);
    }

    public static async Task<Outcome> UnplugAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await PanicSuite.ReadyAsync(cluster);
        var driver = await guest.RunAsync("realpath /sys/class/net/eth1/device/driver");
        var device = await guest.RunAsync("basename $(realpath /sys/class/net/eth1/device)");

        // This hangs if the module keeps its reference to the interface.
        await ChangeAsync(cluster, $"echo {device} >{driver}/unbind", "degraded");
        await guest.RunAsync($"echo {device} >{driver}/bind");
        await guest.ConfigureRailAsync(1);
        await cluster.WaitPanicReportingAsync("armed");
        await Network.CutAsync(0);
        return await Trigger.Sysrq.RunAsync(cluster);
    }

    public static async Task<Outcome> CrashKernelAsync(Cluster cluster)
    {
        await cluster.MakeMasterAsync("n1");
        await cluster.WaitPanicReportingAsync("crash_kernel_first");
        await ChangeAsync(cluster, "echo Y >/sys/module/kernel/parameters/crash_kexec_post_notifiers", "armed");
        var outcome = await Trigger.Sysrq.RunAsync(cluster);
        await cluster.Guest.WaitAsync(cluster.Guest.Console, "Command line: .*e2e_crash_kernel");
        return outcome;
    }

    /// <summary>Linux 6.12 refuses netpoll on a veth, and a bridge with netpoll refuses such ports.</summary>
    public static async Task<Outcome> ContainersAsync(Cluster cluster)
    {
        await cluster.Guest.RunAsync("modprobe veth; ip link add type veth; ip link set veth0 master rail0");
        await ChangeAsync(cluster, "modprobe clusterras", "armed");
        return await NicScenarios.OnRail0Async(cluster, "ip link add type veth; ip link set veth2 master rail0");
    }

    /// <summary>The reboot must not wait for a writer of the configuration, and its ack is no emergency.</summary>
    public static async Task<Outcome> RtnlStuckAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await PanicSuite.ReadyAsync(cluster);
        await guest.RunAsync(
            """
            { printf '\002'; head -c 2007 /dev/zero; } >/tmp/disarm
            modprobe e2e_fault hold_rtnl=1
            dd if=/tmp/disarm of=/dev/clusterras bs=2008 >/dev/null 2>&1 &
            echo $! >/tmp/writer
            """
        );
        await Check.EventuallyAsync(() => guest.RunAsync("grep device_write /proc/$(cat /tmp/writer)/stack"));
        var outcome = await Trigger.Reboot.RunAsync(cluster);
        await guest.WaitAsync(guest.Console, "<5>.*clusterras: reboot acked");
        return outcome;
    }

    private static async Task ChangeAsync(Cluster cluster, string command, string state)
    {
        await cluster.Guest.RunAsync(command);
        await cluster.WaitPanicReportingAsync(state);
    }

    private static async Task<Outcome> PanicThroughAsync(Cluster cluster, int witness, int rail)
    {
        foreach (var other in cluster.Peers.Where(peer => peer != witness))
        {
            await Network.DropDatagramsAsync(other);
        }

        await Network.CutAsync(1 - rail);
        var outcome = await Trigger.Sysrq.RunAsync(cluster);
        Check.Equal($"n{witness}", string.Join(", ", outcome.Incident.Reports.Select(r => r.Witness)), "witnesses");
        return outcome;
    }
}
