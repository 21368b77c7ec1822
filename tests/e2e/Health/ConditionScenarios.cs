using System.Diagnostics;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Health;

/// <summary>Faults that the guest's kernel survives set conditions, and a quiet time, an operator and a reboot clear them.</summary>
internal static class ConditionScenarios
{
    public const string RulesPath = "/etc/clusterras/rules.json";

    private const string Oops = "critical oops";
    private const string LostGpu = "critical gpu-failed 0000:5e:00";

    public static IReadOnlyList<Scenario> All =>
        [
            new(
                "kernel-faults",
                "a real oops, hung task, ext4 error and PCIe error; GPU faults as replayed text",
                RunAsync
            )
            {
                Quick = true,
                EndsCluster = true,
                Guest = new()
                {
                    Sources = "module,kmsg",
                    RasdOptions = $"--kernel-log-rules {RulesPath}",
                    QemuOptions = "-M q35 -device pcie-root-port,id=root-port,chassis=1,addr=0x10",
                    KernelOptions = "pcie_ports=native",
                    Drivers = ["brd", "loop"],
                    SetupAsync = WriteRulesAsync,
                },
            },
        ];

    // An emulated CPU on a busy host really does stall.
    private static ReadOnlySpan<byte> Rules =>
        """
            { "version": 1, "rules": [
              { "name": "hung-task", "condition": { "quiet_seconds": 5 } },
              { "name": "soft-lockup", "condition": { "severity": "off" } },
              { "name": "rcu-stall", "condition": { "severity": "off" } }
            ] }
            """u8;

    public static Task WriteRulesAsync(Cluster cluster) => cluster.Guest.WriteFileAsync(RulesPath, Rules.ToArray());

    private static async Task<Outcome> RunAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await cluster.MakeMasterAsync("n1");
        await guest.WaitAsync(guest.Log, @"kmsg\.ready");
        await guest.RunAsync(ConditionSteps.MountScratch);
        await MakeNoiseAsync(guest);

        // The log is read in order, so this also shows that the boot and the noise set nothing.
        await guest.RunAsync("echo e2e >/sys/fs/ext4/ram0/trigger_fs_error");
        await WaitSetAsync(cluster, "fs-error", @"EXT4-fs error \(device ram0");
        await cluster.ExpectConditionsAsync("warning fs-error ram0");

        await HangTaskAsync(cluster);
        await guest.QmpAsync(
            "human-monitor-command",
            new Dictionary<string, string> { ["command-line"] = "pcie_aer_inject_error root-port POISON_TLP" }
        );
        await WaitSetAsync(cluster, "pcie-error", "PCIe Bus Error");
        await guest.RunAsync("modprobe e2e_fault xid=79; rmmod e2e_fault");
        await WaitSetAsync(cluster, "gpu-failed", @"Xid .*: 79,", " (replayed text)");
        await cluster.ExpectConditionsAsync("warning fs-error ram0", "warning pcie-error 0000:00:10.0", LostGpu);

        await cluster.Rasctl.RunAsync("nodes", "clear", Guest.Name, "--type", "pcie-error");
        await RestartAsync(guest);
        await guest.RunAsync("modprobe e2e_fault null=1 || true");
        await WaitSetAsync(cluster, "oops", "BUG: kernel NULL pointer");
        var oops = (await cluster.ExpectConditionsAsync("warning fs-error ram0", LostGpu, Oops)).Single(one =>
            one.Type == "oops"
        );
        Check.Contains("in write_to_null", oops.Reason, "the reason of the oops");

        // The node attaches the trace after the condition, so it must live until then.
        var incidents = await cluster.Rasctl.ConditionIncidentsAsync();
        var trace = await cluster.ExpectAttachmentAsync(
            incidents.Single(one => one.Id == oops.Incident),
            "stack-trace",
            "host"
        );
        Check.Equal(16, trace.Signature?.Length, "digits of the signature");
        Check.Contains(
            "end trace",
            await cluster.Rasctl.RunAsync("events", "cat", $"{oops.Incident}", "stack-trace"),
            "the trace"
        );

        var panic = await cluster.PanicAsync();
        await cluster.RejoinAsync(guest.Spec, panic);
        await cluster.ExpectConditionsAsync();
        Check.Equal(5, (await cluster.Rasctl.ConditionIncidentsAsync()).Length, "conditions that were ever set");
        return new(panic);
    }

    private static async Task MakeNoiseAsync(Guest guest)
    {
        await guest.RunAsync(
            """
            echo '<0>kernel BUG at from/user-space.c:1!' >/dev/kmsg
            modprobe e2e_fault xid=13; rmmod e2e_fault
            (ulimit -s 64; exec awk 'function f() { f() } BEGIN { f() }') || true
            dmesg | grep 'segfault at'
            modprobe loop; truncate -s 2M /tmp/image; mke2fs -F /tmp/image
            losetup /dev/loop0 /tmp/image; mkdir /image; mount -t ext4 /dev/loop0 /image
            echo e2e >/sys/fs/ext4/loop0/trigger_fs_error
            """
        );
        await guest.WaitAsync(guest.Console, @"EXT4-fs error \(device loop0");
    }

    private static async Task HangTaskAsync(Cluster cluster)
    {
        await cluster.Guest.RunAsync(
            """
            fsfreeze --freeze /scratch
            touch /scratch/file &
            echo 1 >/proc/sys/kernel/hung_task_warnings; echo 1 >/proc/sys/kernel/hung_task_timeout_secs
            """
        );
        await WaitSetAsync(cluster, "hung-task", "blocked for more than");
        await cluster.Guest.RunAsync("fsfreeze --unfreeze /scratch");
    }

    private static async Task RestartAsync(Guest guest)
    {
        var from = guest.Log.Lines.Length;
        await guest.RunAsync(
            """
            pid=$(cat /run/rasd.pid); kill $pid
            while [ -e /proc/$pid ]; do sleep 0.1; done
            sh /etc/clusterras/start &
            """
        );
        await guest.WaitAsync(guest.Log, @"kmsg\.ready", from);
        await guest.WaitAsync(guest.Log, @"master\.changed", from);
    }

    /// <summary>Prints the time from the message on the serial console until n1 has committed the condition.</summary>
    private static async Task WaitSetAsync(Cluster cluster, string type, string message, string remark = "")
    {
        var (guest, master, set) = (cluster.Guest, cluster.PeerLog(1), $@"condition\.set.* {type}\b");
        await guest.WaitAsync(guest.Console, message);
        await guest.WaitAsync(master, set);
        var time = Stopwatch.GetElapsedTime(guest.Console.ArrivalOf(message), master.ArrivalOf(set));
        Console.WriteLine($"     kernel message to condition, {type}{remark}: {time.TotalMilliseconds:0} ms");
    }
}
