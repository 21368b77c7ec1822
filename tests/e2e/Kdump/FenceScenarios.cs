using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Watchdog;

namespace ClusterRas.E2e.Kdump;

/// <summary>Debian's fence_kdump_send in a real crash kernel, and what fence_clusterras makes of the crash.</summary>
internal static class FenceScenarios
{
    // The crash kernel gets a shell, and its network stays down until the scenario attaches to it.
    private const string LoadCrashKernel = """
        mkdir /tmp/crash; cd /
        find bin sbin lib lib64 e2e/busybox e2e/agent e2e/fence_kdump_send ! -name 'libcrypto*' | cpio -o -H newc | (cd /tmp/crash; cpio -id)
        cd /tmp/crash; mkdir proc sys dev
        cat >init <<'END'
        #!/bin/sh
        export PATH=/e2e:/bin:/sbin
        busybox mount -t proc proc /proc; mount -t sysfs sysfs /sys; mount -t devtmpfs devtmpfs /dev
        modprobe -a virtio_pci virtio_console virtio_net e1000 e1000e
        until stty -F /dev/hvc1 raw 2>/dev/null; do sleep 0.1; done
        exec sh /e2e/agent
        END
        chmod +x init; find . | cpio -o -H newc >../crash.cpio
        load-crash-kernel /tmp/crash.cpio </e2e/vmlinuz
        """;

    private static readonly ClusterSpec Listening = new() { PeerOptions = (_, _) => ["--fence-kdump=::"] };

    private static readonly GuestSpec Crashing = new()
    {
        CrashMemory = "192M",
        KernelOptions = "crash_kexec_post_notifiers",
        HostPackages = ["fence-agents"],
        Files = ["/usr/libexec/fence-agents/fence_kdump_send"],
        SetupAsync = cluster => cluster.Guest.RunAsync(LoadCrashKernel),
    };

    public static IReadOnlyList<Scenario> All =>
        [
            new("fence-kdump", "fence_kdump_send marks the node as dumping, but fences nothing", UnsignedAsync)
            {
                Cluster = Listening,
                Guest = Crashing with { Module = false, Sources = "kmsg" },
                EndsCluster = true,
            },
            new("fence-agent", "fence_clusterras accepts a signed panic, until the node returns", SignedAsync)
            {
                Cluster = Listening,
                Guest = Crashing,
                EndsCluster = true,
            },
        ];

    private static async Task<Outcome> UnsignedAsync(Cluster cluster)
    {
        await cluster.Guest.SendAsync("echo c >/proc/sysrq-trigger");
        var incident = await cluster.ExpectIncidentAsync("silent", "");
        await IncidentEvidence.ExpectAsync(cluster, incident, "dumping", "false");
        await SendFromCrashKernelAsync(cluster, incident, rail: 0);
        await FenceAsync(cluster, 1, "no signed panic report");
        return new(incident, null);
    }

    private static async Task<Outcome> SignedAsync(Cluster cluster)
    {
        await cluster.WaitPanicReportingAsync("armed");
        await cluster.Guest.SendAsync("echo c >/proc/sysrq-trigger");
        var incident = await cluster.ExpectIncidentAsync("panic", "sysrq", "kernel_module");
        await FenceAsync(cluster, 0, $"n3 is down.*incident {incident.Id}");
        await SendFromCrashKernelAsync(cluster, incident, rail: 1);
        await cluster.Guest.SendAsync("reboot -f");
        await cluster.RejoinAsync(Crashing with { SetupAsync = null }, incident);
        await IncidentEvidence.ExpectAsync(cluster, incident, "dumping", "false", "fence_kdump/crash-kernel");
        await FenceAsync(cluster, 1, "still sends heartbeats");
        return new(incident, null);
    }

    private static async Task SendFromCrashKernelAsync(Cluster cluster, Incident incident, int rail)
    {
        await cluster.Guest.AttachAsync();
        await cluster.Guest.RunAsync(
            $"test -s /proc/vmcore; fence_kdump_send -i 1 {Network.Address(1, rail)} {Network.Address(2, rail)} >/dev/console 2>&1 &"
        );
        await IncidentEvidence.ExpectAsync(cluster, incident, "dumping", "true", "fence_kdump/crash-kernel");
    }

    private static Task FenceAsync(Cluster cluster, int exitCode, string pattern) =>
        Check.EventuallyAsync(async () =>
        {
            var output = new LineLog("fence_clusterras");
            await using var agent = new ChildProcess(
                [
                    "bash",
                    "-c",
                    "exec -a fence_clusterras \"$@\"",
                    "-",
                    Programs.Rasctl,
                    $"--plug={Guest.Name}",
                    $"--topology={cluster.TopologyPath}",
                    "--insecure",
                    "--timeout=4",
                    "--max-age=600",
                ],
                output.Launch
            );
            await agent.Completion.WaitAsync(Check.Limit);
            Check.That(
                agent.ExitCode == exitCode && output.Find(pattern) is not null,
                $"fence_clusterras: expected {exitCode} and /{pattern}/, got {agent.ExitCode}: {string.Join(' ', output.Lines)}"
            );
        });
}
