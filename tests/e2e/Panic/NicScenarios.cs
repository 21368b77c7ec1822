using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>Panics that leave a NIC unusable or unsafe to poll. The kernel must always continue.</summary>
internal static class NicScenarios
{
    public static async Task<Outcome> InPollAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.SendAsync("ip link set eth1 down; modprobe e2e_fault in_poll=1");
        return await ExpectSendOnlyAsync(cluster, "inside a NAPI poll");
    }

    public static async Task<Outcome> TransmitLockAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        return await new Trigger("modprobe e2e_fault tx_locked=eth0", "panic", "holding a transmit lock").RunAsync(
            cluster
        );
    }

    public static async Task<Outcome> NmiAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.RunAsync("echo 1 >/proc/sys/kernel/unknown_nmi_panic");
        await cluster.Guest.QmpAsync("inject-nmi");
        return await ExpectSendOnlyAsync(cluster, "NMI: Not continuing");
    }

    public static async Task<Outcome> LinksDownAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await PanicSuite.ReadyAsync(cluster);
        foreach (var rail in Network.Rails)
        {
            await guest.QmpAsync("set_link", new { name = $"nic{rail}", up = false });
            await Check.EventuallyAsync(() => guest.RunAsync($"grep 0 /sys/class/net/eth{rail}/carrier"));
        }

        await guest.SendAsync(Trigger.Sysrq.Command);
        await guest.WaitAsync(guest.Console, "clusterras: panic not sent: no interface to a peer is up");
        return new(await cluster.ExpectIncidentAsync("silent", ""));
    }

    private static async Task<Outcome> ExpectSendOnlyAsync(Cluster cluster, string message)
    {
        await cluster.Guest.WaitAsync(cluster.Guest.Console, "clusterras: panic sent without waiting for an ack");
        var incident = await cluster.ExpectIncidentAsync("panic", message, "kernel_module");
        Check.Equal(0, incident.AckedCount, "recorded acks");
        return new(incident);
    }
}
