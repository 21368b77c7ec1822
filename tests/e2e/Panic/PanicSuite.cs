using System.Globalization;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>The scenarios of <c>./x e2e panic</c>, ordered so that most share a cluster.</summary>
internal static class PanicSuite
{
    private static readonly GuestSpec WithoutModule = new()
    {
        Systemd = true,
        Module = false,
        Sources = "logind,kmsg",
    };
    private static readonly ClusterSpec WithHandler = new(Handler: true);

    public static IReadOnlyList<Scenario> All =>
        [
            new("sysrq", "sysrq crash; the incident shows what was running", BootDetailsAsync) { Quick = true },
            new("oops", "oops in interrupt context", c => PlainAsync(c, Trigger.Oops)) { Guest = new("6.12", Cpus: 2) },
            new("reboot", "reboot -f", c => PlainAsync(c, Trigger.Reboot)) { Guest = new("6.12", "e1000", 2) },
            new("master-sysrq", "the master crashes", c => MasterAsync(c, Trigger.Sysrq)) { Quick = true },
            new("master-oops", "the master oopses", c => MasterAsync(c, Trigger.Oops)),
            new("master-reboot", "reboot -f on the master", c => MasterAsync(c, Trigger.Reboot)),
            new("cut-sysrq", "crash with the IPv6 rail cut", c => CutAsync(c, Trigger.Sysrq, 1))
            {
                Guest = new("6.12"),
            },
            new("cut-oops", "oops with the IPv4 rail cut", c => CutAsync(c, Trigger.Oops, 0))
            {
                Guest = new("6.1", "e1000", 2),
            },
            new("cut-reboot", "reboot -f with the IPv4 rail cut", c => CutAsync(c, Trigger.Reboot, 0))
            {
                Guest = new("6.12"),
            },
            new("killed-sysrq", "crash after rasd was killed", c => KilledAsync(c, Trigger.Sysrq))
            {
                Guest = new("6.12", "e1000"),
            },
            new("killed-oops", "oops after rasd was killed", c => KilledAsync(c, Trigger.Oops)),
            new("killed-reboot", "reboot -f after rasd was killed", c => KilledAsync(c, Trigger.Reboot))
            {
                Quick = true,
            },
            new("in-poll", "panic inside the only NIC's NAPI poll", NicScenarios.InPollAsync) { Guest = new(Cpus: 2) },
            new("tx-locked", "panic holding one NIC's transmit lock", NicScenarios.TransmitLockAsync)
            {
                Guest = new("6.12", Cpus: 2),
            },
            new("tx-blocked", "the only NIC's transmit lock is held: not sent", NicScenarios.OnlyQueueLockedAsync),
            new("nmi", "panic in an NMI reaches every peer", NicScenarios.NmiAsync) { Guest = new("6.12", "e1000", 2) },
            new("timer-lock", "panic holding the timer lock, with an IOMMU", NicScenarios.TimerLockAsync)
            {
                Guest = NicScenarios.WithIommu(new("6.1", "e1000")),
            },
            new("iommu-pt", "panic holding a zone lock, with iommu=pt", NicScenarios.PassthroughAsync)
            {
                Guest = NicScenarios.WithIommu(new("6.12", "e1000e") { KernelOptions = "iommu=pt" }),
                Quick = true,
            },
            new("rtnl-stuck", "reboot -f while a configuration waits for the RTNL lock", ArmingScenarios.RtnlStuckAsync)
            {
                Guest = new() { KernelOptions = "console_msg_format=syslog" },
            },
            new("nic-discards", "a NIC that drops frames when polled with no budget", c =>
                NicScenarios.OnRail0Async(c, "modprobe e2e_fault discard=eth0")
            )
            {
                Guest = new("6.12", "e1000"),
            },
            new("vmxnet3-rps", "vmxnet3 with LRO and RPS", c =>
                NicScenarios.OnRail0Async(c, "for f in /sys/class/net/eth0/queues/rx-*/rps_cpus; do echo 3 >$f; done")
            )
            {
                Guest = new("6.12", "vmxnet3", 2),
            },
            new("other-cpu-lock", "another CPU stops with softirqs off", KernelScenarios.OtherCpuLockedAsync)
            {
                Guest = new(Cpus: 2),
            },
            new("linux-5.10", "the oldest kernel, with RPS", KernelScenarios.RpsAsync) { Guest = new("5.10", Cpus: 2) },
            new("linux-7.3", "the newest kernel, with RPS", KernelScenarios.RpsAsync) { Guest = new("7.3", Cpus: 2) },
            new("reboot-7.3", "reboot -f on the newest kernel", c => PlainAsync(c, Trigger.Reboot))
            {
                Guest = new("7.3"),
            },
            new("arm64", "an arm64 guest, with RPS", KernelScenarios.RpsAsync) { Guest = new("6.1-arm64", Cpus: 2) },
            new("wait-never", "panic_wait never, and no log", WaitScenarios.NeverAsync)
            {
                Guest = new() { RasdOptions = "--panic-wait never --panic-log-kib 0" },
            },
            new("wait-always", "panic_wait always, in an NMI", WaitScenarios.AlwaysAsync)
            {
                Guest = new() { RasdOptions = "--panic-wait always" },
            },
            new("long-oops", "a log that is too long keeps the start of the oops", LongOopsAsync)
            {
                Guest = new() { RasdOptions = "--panic-log-kib 4" },
            },
            new("links-down", "panic with no carrier on either rail", NicScenarios.LinksDownAsync)
            {
                Guest = new(Cpus: 2),
            },
            new("bond", "addresses on bonds", c => PlainAsync(c, Trigger.Sysrq))
            {
                Guest = new() { Link = LinkKind.Bond },
            },
            new("vlan", "addresses on VLANs", c => PlainAsync(c, Trigger.Sysrq))
            {
                Guest = new() { Link = LinkKind.Vlan },
            },
            new("bridge", "addresses on bridges", c => PlainAsync(c, Trigger.Sysrq))
            {
                Guest = new() { Link = LinkKind.Bridge },
            },
            new("bridge-vlan", "addresses on VLANs on bridges", c => PlainAsync(c, Trigger.Sysrq))
            {
                Guest = new("6.12") { Link = LinkKind.VlanOnBridge },
            },
            new("bridge-veth", "containers join a bridge before and after arming", ArmingScenarios.ContainersAsync)
            {
                Guest = new("6.12")
                {
                    Link = LinkKind.Bridge,
                    Module = false,
                    Drivers = ["veth"],
                },
            },
            new("mac-ipv4", "the only reachable peer changes its MAC", c => ArmingScenarios.MacChangeAsync(c, 0)),
            new("mac-ipv6", "the same over IPv6", c => ArmingScenarios.MacChangeAsync(c, 1)),
            new("reload", "module_missing, no_netpoll, and a module reload while armed", ArmingScenarios.ReloadAsync)
            {
                Guest = new() { Module = false },
            },
            new("unplug", "an armed interface is deleted and comes back", ArmingScenarios.UnplugAsync),
            new(
                "crash-kernel",
                "crash_kernel_first, then an ack before the crash kernel starts",
                ArmingScenarios.CrashKernelAsync
            )
            {
                Guest = new() { CrashKernel = true },
            },
            new(
                "systemd-reboot",
                "no module: OOM kills, a service restart, systemctl reboot",
                SystemdScenarios.RebootAsync
            )
            {
                Guest = WithoutModule,
                Quick = true,
            },
            new("systemd-poweroff", "no module: systemctl poweroff", c => SystemdScenarios.ShutdownAsync(c, "poweroff"))
            {
                Guest = WithoutModule,
            },
            new("systemd-module", "logind and the module report one reboot", SystemdScenarios.BothSourcesAsync)
            {
                Guest = new() { Systemd = true, Sources = "all" },
            },
            new("two-nics", "the self-test finds that acks arrive on a second NIC", SelfTestScenarios.ReturnPortAsync)
            {
                Guest = SelfTestScenarios.TwoNics,
                EndsCluster = true,
            },
            new("arp-flux", "the peers move to that NIC after the self-test", SelfTestScenarios.ArpFluxAsync)
            {
                Guest = SelfTestScenarios.TwoNics,
                EndsCluster = true,
            },
            new("self-test-now", "rasctl doctor self-test finds a new firewall rule", SelfTestScenarios.NowAsync)
            {
                Guest = new() { Files = [Programs.Rasctl] },
            },
            new("hyper-v", "NICs that a panic notifier disconnects send the trace first", HardwareScenarios.HyperVAsync)
            {
                Guest = HardwareScenarios.HyperV,
            },
            new("netconsole-shared", "netconsole and the module outlast each other", HardwareScenarios.NetconsoleAsync)
            {
                Guest = HardwareScenarios.WithNetconsole,
            },
            new("usb-nic", "a rail on a USB NIC is not used", HardwareScenarios.UsbAsync)
            {
                Guest = HardwareScenarios.UsbOnRail1,
                EndsCluster = true,
            },
            new(
                "secure-boot",
                "Secure Boot takes only the module that the site has signed",
                KernelScenarios.SecureBootAsync
            )
            {
                Guest = new() { HasSecureBoot = true, Module = false },
                EndsCluster = true,
            },
            new(
                "cluster-poweroff",
                "the peers have shut down, so a power-off does not wait",
                WaitScenarios.PowerOffAsync
            )
            {
                EndsCluster = true,
            },
            new("late-peers", "peers that start during the wait get the trace", WindowScenarios.LatePeersAsync)
            {
                Cluster = new(WindowMs: 60_000),
            },
            new("no-quorum", "the kernel continues when the window ends", WindowScenarios.NoQuorumAsync)
            {
                Cluster = new(WindowMs: 5000),
                Quick = true,
            },
            new("handler-ipv4", "a required handler delays the ack; cold ARP caches", c =>
                WindowScenarios.HandlerAsync(c, 0)
            )
            {
                Cluster = WithHandler,
            },
            new("handler-ipv6", "the same with cold NDP caches", c => WindowScenarios.HandlerAsync(c, 1))
            {
                Cluster = WithHandler,
            },
            new("e1000e", "a late ack is confirmed by a NIC that reclaims no frames", c =>
                WindowScenarios.HandlerAsync(c, 0)
            )
            {
                Guest = new("6.12", "e1000e"),
                Cluster = WithHandler,
            },
            new("pstore-first", "a reset during the wait leaves the panic in pstore", WaitScenarios.PstoreAsync)
            {
                Guest = WaitScenarios.WithRamoops,
                Cluster = WithHandler,
                EndsCluster = true,
            },
            new(
                "watchdog-wait",
                "a watchdog allows a wait with a lock held, and ends it early",
                WaitScenarios.WatchdogAsync
            )
            {
                Guest = WaitScenarios.WithWatchdog,
                EndsCluster = true,
            },
            new("router-ipv4", "topology change: the only reachable peer is new and behind a router", c =>
                ArmingScenarios.RouterAsync(c, 0)
            ),
            new("router-ipv6", "the same peer over IPv6", c => ArmingScenarios.RouterAsync(c, 1)),
        ];

    /// <summary>Sysrq panics in one cluster, rotating through the kernels and NICs.</summary>
    public static IReadOnlyList<Scenario> Campaign(Options options)
    {
        string[] kernels = options.Kernel is { } kernel ? [kernel] : ["6.1", "6.12"];
        string[] nics = options.Nic is { } nic ? [nic] : ["virtio-net", "e1000"];
        var guests = kernels.SelectMany(_ => nics, (k, n) => new GuestSpec(k, n)).ToArray();
        return
        [
            .. Enumerable
                .Range(0, options.Panics)
                .Select(i => new Scenario($"panic-{i + 1}", "sysrq crash", c => PlainAsync(c, Trigger.Sysrq))
                {
                    Guest = guests[i % guests.Length],
                }),
        ];
    }

    /// <summary>Waits until the guest is armed and the given node is master.</summary>
    public static async Task ReadyAsync(Cluster cluster, string master = "n1")
    {
        await cluster.WaitPanicReportingAsync("armed");
        await cluster.MakeMasterAsync(master);
    }

    private static async Task<Outcome> PlainAsync(Cluster cluster, Trigger trigger)
    {
        await ReadyAsync(cluster);
        return await trigger.RunAsync(cluster);
    }

    private static async Task<Outcome> BootDetailsAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await guest.WaitAsync(guest.Log, @"boot\.recorded");
        var expected = await guest.RunAsync(
            "cd /sys/class/dmi/id; echo $(uname -r), $(cat sys_vendor product_name), $(cat bios_version bios_date)"
        );
        var uptimeMs =
            1000 * long.Parse(await guest.RunAsync("cut -d. -f1 /proc/uptime"), CultureInfo.InvariantCulture);
        var outcome = await PlainAsync(cluster, Trigger.Sysrq);
        var boot = (await cluster.Rasctl.ShowAsync(outcome.Incident)).BootDetails;
        Check.Equal(expected, $"{boot?.Kernel}, {boot?.Model}, {boot?.Firmware}", "boot details");

        // A description may take five seconds to commit.
        Check.That(boot?.UptimeMs > uptimeMs - 6000, $"uptime: expected {uptimeMs} ms or more, got {boot?.UptimeMs}");
        return outcome;
    }

    private static async Task<Outcome> LongOopsAsync(Cluster cluster)
    {
        var outcome = await PlainAsync(cluster, Trigger.Null);
        await cluster.ExpectAttachmentAsync(outcome.Incident, "kernel-log");
        var log = await cluster.Rasctl.RunAsync("events", "cat", $"{outcome.Incident.Id}", "kernel-log");
        Check.Contains("** lines omitted **", log, "the log");
        Check.Contains("Kernel panic - not syncing", log, "the log");
        return outcome;
    }

    private static async Task<Outcome> MasterAsync(Cluster cluster, Trigger trigger)
    {
        await ReadyAsync(cluster, Guest.Name);
        return await trigger.RunAsync(cluster);
    }

    private static async Task<Outcome> CutAsync(Cluster cluster, Trigger trigger, int rail)
    {
        await ReadyAsync(cluster);
        await Network.CutAsync(rail);
        return await trigger.RunAsync(cluster);
    }

    private static async Task<Outcome> KilledAsync(Cluster cluster, Trigger trigger)
    {
        await ReadyAsync(cluster);
        await cluster.Guest.RunAsync("kill -KILL $(cat /run/rasd.pid)");
        await Check.EventuallyAsync(async () =>
            Check.Equal("agent_down", (await cluster.Rasctl.StatusAsync())[Guest.Name].Health, "the guest's health")
        );
        return await trigger.RunAsync(cluster);
    }
}
