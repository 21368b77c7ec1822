using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Panic;

namespace ClusterRas.E2e.Jobs;

/// <summary>When the kernel names a task. The test makes the cgroups itself.</summary>
internal static class CgroupScenarios
{
    private const string Job = "/system.slice/slurmstepd.scope/job_77";

    public static IReadOnlyList<Scenario> All =>
        [
            new("interrupt", "an OOM kill names its job, and a crash in an interrupt names nobody", InterruptAsync)
            {
                Guest = new("6.12") { Sources = "module,kmsg" },
                EndsCluster = true,
            },
            new("lockup", "a soft lockup names the stuck task, in a very deep cgroup", LockupAsync)
            {
                Guest = new("6.12"),
                EndsCluster = true,
            },
        ];

    private static async Task<Outcome> InterruptAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await cluster.Guest.RunAsync(
            $$"""
            {{JobSuite.MountCgroups}}; mkdir -p /sys/fs/cgroup{{Job}}; cd /sys/fs/cgroup
            for parent in . system.slice system.slice/slurmstepd.scope; do echo +memory >$parent/cgroup.subtree_control; done
            echo 16M >.{{Job}}/memory.max
            ! sh -c '{{JobSuite.Enter(Job)}}; exec dd if=/dev/zero of=/dev/null bs=64M count=1'
            """
        );
        var kill = await cluster.ExpectIncidentAsync("oom", $"task_memcg={Job}", "kernel_log");
        await JobSuite.ExpectLinesAsync(cluster, kill, @"killed +job 77: \w+ \(pid \d+, uid 0\)");
        await JobSuite.ExpectListedAsync(cluster, "77", "killed");

        var outcome = await (Trigger.Oops with { Command = $"{JobSuite.Enter(Job)}; {Trigger.Oops.Command}" }).RunAsync(
            cluster
        );
        await cluster.ExpectAttachmentAsync(outcome.Incident, "kernel-log");
        var log = await cluster.Rasctl.RunAsync(
            "--node",
            "n1",
            "events",
            "cat",
            $"{outcome.Incident.Id}",
            "kernel-log"
        );
        Check.Equal("** no running task is named: an interrupt **", log.Split('\n')[^1], "the log's last line");
        Check.Equal(null, (await cluster.Rasctl.ShowAsync(outcome.Incident)).Running, "the running task");
        return outcome;
    }

    private static async Task<Outcome> LockupAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        const string Kept = "/system.slice/stuck.service/50%";
        var deep = $"{Kept}/{new string('x', 250)}/{new string('y', 250)}{string.Concat(Enumerable.Repeat("/z", 30))}";
        await cluster.Guest.SendAsync(
            $"{JobSuite.MountCgroups}; {JobSuite.Enter(deep)}; sysctl -q kernel.softlockup_panic=1 kernel.watchdog_thresh=4; modprobe e2e_fault lockup=1"
        );
        await cluster.Guest.WaitStoppedAsync();
        var incident = await cluster.ExpectIncidentAsync("panic", "softlockup", "kernel_module");
        await JobSuite.ExpectLinesAsync(cluster, incident, @"running +unit stuck.service: modprobe \(pid \d+, uid 0\)");
        Check.Equal(
            $"{Kept}/{new string('x', 250)}",
            (await cluster.Rasctl.ShowAsync(incident)).Running?.Cgroup,
            "the cgroup"
        );
        return new(incident);
    }
}
