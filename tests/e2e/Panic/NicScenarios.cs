using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>Panics that leave a NIC unusable or unsafe to poll. The kernel must always continue.</summary>
internal static class NicScenarios
{
    public static readonly Trigger Nmi = new("", "panic", "NMI: Not continuing") { Cause = "NMI" };
    public static readonly Trigger TimerLock = new("modprobe e2e_fault at=timer_start", "panic", "in timer_start");
    public static readonly Trigger ZoneLock = new(
        "modprobe e2e_fault at=mm_page_alloc_zone_locked; cat /dev/zero >/tmp/full",
        "panic",
        "in mm_page_alloc_zone_locked"
    );

    public static GuestSpec WithIommu(GuestSpec guest) =>
        guest with
        {
            QemuOptions = "-M q35 -device intel-iommu",
            KernelOptions = $"{guest.KernelOptions} intel_iommu=on",
        };

    public static async Task<Outcome> InPollAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.SendAsync("ip link set eth1 down; modprobe e2e_fault in_poll=1");
        return await new Trigger("", "panic", "inside a NAPI poll").ExpectNoWaitAsync(
            cluster,
            "none of its NICs could receive"
        );
    }

    public static async Task<Outcome> TransmitLockAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.SendAsync("modprobe e2e_fault tx_locked=eth0");
        return await new Trigger("", "panic", "holding a transmit lock").ExpectNoWaitAsync(cluster, "the failing CPU");
    }

    public static async Task<Outcome> OnlyQueueLockedAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.SendAsync("ip link set eth1 down; modprobe e2e_fault tx_locked=eth0");
        await cluster.Guest.WaitAsync(cluster.Guest.Console, "clusterras: panic not sent: no NIC can transmit");
        return new(await cluster.ExpectIncidentAsync("silent", ""));
    }

    /// <summary>Byte queue limits would let only a few frames out of a NIC that is not polled.</summary>
    public static async Task<Outcome> NmiAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await Network.CutAsync(1);
        await InjectNmiAsync(cluster.Guest);
        var outcome = await Nmi.ExpectNoWaitAsync(cluster, "NMI");
        await Check.EventuallyAsync(async () =>
            Check.Equal(2, (await cluster.Rasctl.ShowAsync(outcome.Incident)).Reports.Length, "witnesses")
        );
        return outcome;
    }

    public static async Task InjectNmiAsync(Guest guest)
    {
        await guest.RunAsync("echo 1 >/proc/sys/kernel/unknown_nmi_panic");
        await guest.QmpAsync("inject-nmi");
    }

    /// <summary>A poll would unmap a frame, which starts the IOMMU's flush timer and so needs the timer lock.</summary>
    public static async Task<Outcome> TimerLockAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.RunAsync("test -e /sys/class/net/eth0/device/iommu");
        await cluster.Guest.SendAsync(TimerLock.Command);
        return await TimerLock.ExpectNoWaitAsync(cluster, "the failing CPU may have held a spinlock");
    }

    /// <summary>In an identity domain, sending allocates no page table, and so needs no zone lock.</summary>
    public static async Task<Outcome> PassthroughAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.RunAsync("grep identity /sys/class/net/eth0/device/iommu_group/type");
        await cluster.Guest.SendAsync(ZoneLock.Command);
        return await ZoneLock.ExpectNoWaitAsync(cluster, "the failing CPU may have held a spinlock");
    }

    /// <summary>Runs a command in the guest, then crashes it with only rail 0 connected.</summary>
    public static async Task<Outcome> OnRail0Async(Cluster cluster, string command)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.RunAsync(command);
        await Network.CutAsync(1);
        return await Trigger.Sysrq.RunAsync(cluster);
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
}
