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
            new("sysrq", "sysrq crash", c => PlainAsync(c, Trigger.Sysrq)) { Quick = true },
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
                Quick = true,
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
            new("nmi", "panic in an NMI", NicScenarios.NmiAsync) { Guest = new(Cpus: 2) },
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
            new("no-quorum", "the kernel continues when the window ends", WindowScenarios.NoQuorumAsync)
            {
                Cluster = new(WindowMs: 5000),
                Quick = true,
            },
            new(
                "handler-ipv4",
                "a required handler delays the ack; cold ARP caches",
                c => WindowScenarios.HandlerAsync(c, 0)
            )
            {
                Cluster = WithHandler,
            },
            new("handler-ipv6", "the same with cold NDP caches", c => WindowScenarios.HandlerAsync(c, 1))
            {
                Cluster = WithHandler,
                Quick = true,
            },
            new(
                "router-ipv4",
                "topology change: the only reachable peer is new and behind a router",
                c => ArmingScenarios.RouterAsync(c, 0)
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
