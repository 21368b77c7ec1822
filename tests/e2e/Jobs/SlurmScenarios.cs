using System.Text;
using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Panic;

namespace ClusterRas.E2e.Jobs;

/// <summary>Real Slurm: slurmctld and the node "head" on the switch, and a slurmd with cgroups in the guest.</summary>
internal static class SlurmScenarios
{
    private const string Plugins = """
        accounting_storage_none acct_gather_energy_none acct_gather_filesystem_none acct_gather_interconnect_none
        acct_gather_profile_none auth_none cgroup_v1 cgroup_v2 core_spec_none cred_none gpu_generic hash_k12 job_container_none
        jobacct_gather_none mpi_none prep_script proctrack_cgroup route_default select_cons_res select_cons_tres
        select_cray_aries select_linear switch_cray_aries switch_none task_cgroup task_none topology_none
        """;

    // Each rank says that it runs. The one in the guest then waits for the order to make the fatal system call.
    private const string Rank = """
        if [ $SLURMD_NODENAME = head ]; then echo $$ >$HEAD/rank.pid; exec sleep 3000; fi
        mkfifo /tmp/go; read _ </tmp/go; exec /sbin/modprobe e2e_fault null=1
        """;

    private static readonly GuestSpec WithSlurmd = new()
    {
        HostPackages = ["slurmctld", "slurmd", "slurm-client"],
        Files =
        [
            "/usr/sbin/slurmd",
            "/usr/sbin/slurmstepd",
            .. Plugins.Split([' ', '\n']).Select(name => $"/usr/lib/x86_64-linux-gnu/slurm-wlm/{name}.so"),
        ],
    };

    public static IReadOnlyList<Scenario> All =>
        [
            new("slurm", "a job's system call crashes the kernel; cgroup v2", WithControllerAsync)
            {
                Guest = WithSlurmd,
                Cluster = JobSuite.With("slurm", StartServersAsync),
                EndsCluster = true,
            },
            new(
                "slurm-alone",
                "the same without the controller, for comparison; cgroup v1; takes 7 minutes",
                AloneAsync
            )
            {
                Guest = WithSlurmd,
                Cluster = new() { SetupAsync = StartServersAsync },
                EndsCluster = true,
            },
        ];

    private static async Task<Outcome> WithControllerAsync(Cluster cluster)
    {
        await StartGuestSlurmdAsync(
            cluster,
            $"{JobSuite.MountCgroups}; mkdir /sys/fs/cgroup/system.slice",
            "CgroupPlugin=cgroup/v2\nIgnoreSystemd=yes"
        );
        var innocent = await SubmitAsync(
            cluster,
            "--job-name=innocent",
            "--nodelist=n3",
            "--wrap=/e2e/busybox sleep 3000"
        );
        await Child.RunAsync("scontrol", "update", $"JobId={innocent}", "AdminComment=ticket 5");
        await JobSuite.AwaitControllerAsync(cluster);
        var (job, outcome) = await CrashAsync(cluster, "with ClusterRas");

        var (incident, crasher) = (outcome.Incident, $"job {job} \"crasher\" of root");
        await JobSuite.ExpectLinesAsync(
            cluster,
            incident,
            $@"running +{crasher}: modprobe \(pid \d+, uid 0\)",
            $"lost +2 jobs: (?=.*{crasher})(?=.*job {innocent} \"innocent\" of root).*"
        );
        await JobSuite.ExpectListedAsync(cluster, job, "was running on the crashing CPU");
        await JobSuite.ExpectListedAsync(cluster, innocent, "lost with the node");
        var comment = $"ClusterRas=\"incident {incident.Id} on n3: panic: ";
        var shown = await Child.RunAsync("scontrol", "show", "job", job);
        Check.Contains($"AdminComment={comment}", shown, "the job");
        Check.Contains("write_to_null", shown, "the job");
        Console.WriteLine($"  {shown.Split('\n').First(line => line.Contains(comment, StringComparison.Ordinal))}");
        Check.Contains(
            $"AdminComment=ticket 5 {comment}",
            await Child.RunAsync("scontrol", "show", "job", innocent),
            "the other job"
        );
        await Check.EventuallyAsync(async () =>
            Check.Contains("lost jobs:     2", await cluster.Rasctl.RunAsync("--node", "n1", "stats"), "the trends")
        );
        return outcome;
    }

    private static async Task<Outcome> AloneAsync(Cluster cluster)
    {
        await StartGuestSlurmdAsync(
            cluster,
            "mount -t tmpfs none /sys/fs/cgroup",
            "CgroupPlugin=cgroup/v1\nCgroupAutomount=yes"
        );
        var (job, outcome) = await CrashAsync(cluster, "Slurm alone");
        await JobSuite.ExpectLinesAsync(cluster, outcome.Incident, $@"running +job {job}: modprobe \(pid \d+, uid 0\)");
        return outcome;
    }

    private static async Task<(string Job, Outcome Outcome)> CrashAsync(Cluster cluster, string label)
    {
        var job = await SubmitAsync(
            cluster,
            "--job-name=crasher",
            "--nodes=2",
            $"--wrap=srun --export=HEAD={cluster.Home},PATH=/e2e:/usr/bin:/bin /bin/sh -c '{Rank}'"
        );
        var pidFile = Path.Combine(cluster.Home, "rank.pid");
        await Check.UntilAsync(
            () => File.Exists(pidFile) && File.ReadAllText(pidFile).EndsWith('\n'),
            "the other rank"
        );
        await cluster.Guest.RunAsync("sysctl -q kernel.panic_on_oops=1; until [ -p /tmp/go ]; do sleep 0.2; done");
        var ended = AwaitEndAsync($"/proc/{File.ReadAllText(pidFile).Trim()}");
        var outcome = await (Trigger.Null with { Command = "echo >/tmp/go" }).RunAsync(cluster);
        var took = await ended - DateTimeOffset.FromUnixTimeMilliseconds(outcome.Incident.OpenedUnixMs!.Value);
        Check.That(took > TimeSpan.Zero, "the other rank ended before the panic");
        Console.WriteLine(
            $"     panic to the end of the job's rank on another node, {label}: {took.TotalSeconds:0.00} s"
        );
        return (job, outcome);
    }

    private static async Task<DateTimeOffset> AwaitEndAsync(string process)
    {
        var hasEnded = await new Wait(TimeSpan.FromMinutes(10), 5) { MaxIntervalMs = 5 }.TryAsync(() =>
            Task.FromResult(!Directory.Exists(process))
        );
        Check.That(hasEnded, "the job's other rank is still running");
        return DateTimeOffset.UtcNow;
    }

    private static async Task<string> SubmitAsync(Cluster cluster, params string[] options)
    {
        var job = await Child.RunAsync([
            "sbatch",
            "--parsable",
            "--no-requeue",
            "--chdir=/",
            "--output=/dev/null",
            .. options,
        ]);
        await Check.EventuallyAsync(async () =>
            Check.Equal(
                "RUNNING",
                await Child.RunAsync("squeue", "-h", "-t", "all", "-j", job, "-o", "%T"),
                $"job {job} in {cluster.Home}"
            )
        );
        return job;
    }

    // SlurmdTimeout and the other intervals have their defaults.
    private static string Configuration(string home, string ofNode) =>
        $"""
            ClusterName=lab
            SlurmctldHost={Environment.MachineName}({Network.Address(Network.Router, 0)})
            SlurmUser=root
            AuthType=auth/none
            CredType=cred/none
            MailProg=/bin/true
            DebugFlags=NO_CONF_HASH
            StateSaveLocation={home}
            SlurmdSpoolDir={home}/spool
            SlurmctldPidFile={home}/slurmctld.pid
            SlurmdPidFile={home}/slurmd.pid
            SelectType=select/cons_tres
            SelectTypeParameters=CR_CPU
            SlurmdParameters=config_overrides
            SchedulerParameters=batch_sched_delay=0
            {ofNode}
            NodeName=head NodeAddr={Network.Address(Network.Router, 0)} CPUs=2
            NodeName=n3 NodeAddr={Network.Address(Guest.Node, 0)} CPUs=2
            PartitionName=all Nodes=ALL Default=YES

            """;

    private static async Task StartServersAsync(Cluster cluster)
    {
        var path = Path.Combine(cluster.Home, "slurm.conf");
        Directory.CreateDirectory(Path.Combine(cluster.Home, "spool"));
        await File.WriteAllTextAsync(path, Configuration(cluster.Home, "ProctrackType=proctrack/pgid"));
        await File.WriteAllTextAsync(Path.Combine(cluster.Home, "schedulers.json"), "{}");
        Environment.SetEnvironmentVariable("SLURM_CONF", path);
        cluster.StartServer("slurmctld", "slurmctld", "-D");
        cluster.StartServer("slurmd", "slurmd", "-D", "-N", "head");
    }

    private static async Task StartGuestSlurmdAsync(Cluster cluster, string mount, string cgroupOptions)
    {
        var guest = cluster.Guest;
        await guest.RunAsync(
            $"""
            {mount}; mkdir -p /etc/slurm /usr/sbin /run/slurm/spool; ln -s /e2e/slurmstepd /usr/sbin/
            echo root:x:0:0::/:/bin/sh >/etc/passwd; echo root:x:0: >/etc/group; hostname n3
            echo '{cgroupOptions}' >/etc/slurm/cgroup.conf
            """
        );
        var configuration = Configuration("/run/slurm", "ProctrackType=proctrack/cgroup\nPluginDir=/e2e");
        await guest.WriteFileAsync("/etc/slurm/slurm.conf", Encoding.ASCII.GetBytes(configuration));
        await guest.RunAsync("/e2e/slurmd -D -N n3 >/dev/hvc1 2>&1 &");
        await Check.EventuallyAsync(async () =>
            Check.Equal("2 idle", await Child.RunAsync("sinfo", "-h", "-o", "%D %T"), "Slurm's nodes")
        );
        await PanicSuite.ReadyAsync(cluster);
    }
}
