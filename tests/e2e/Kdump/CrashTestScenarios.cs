using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Serial;

namespace ClusterRas.E2e.Kdump;

/// <summary><c>rasctl kdump test</c> through conmand, on the guest of dump-nfs.</summary>
internal static class CrashTestScenarios
{
    private static readonly Scenario Nfs = DumpScenarios.All.Single(scenario => scenario.Name == "dump-nfs");

    public static IReadOnlyList<Scenario> All =>
        [
            new("kdump-test", "rasctl kdump test reports each stage", RunAsync)
            {
                EndsCluster = true,
                Guest = Nfs.Guest with
                {
                    SerialPort = ConsoleServers.SerialPort,
                    HostPackages = [.. Nfs.Guest.HostPackages, "conman"],
                },
                Cluster = Nfs.Cluster with
                {
                    PeerOptions = (cluster, node) =>
                        [.. Nfs.Cluster.PeerOptions!(cluster, node), $"--conman={ConsoleServers.Address}"],
                },
            },
        ];

    private static async Task<Outcome> RunAsync(Cluster cluster)
    {
        await ConsoleServers.StartConmandAsync(cluster);
        await cluster.HoldPortAsync();
        await cluster.MakeMasterAsync("n1");
        await cluster.ExpectAsync("kdump test n3 --yes", "not crashed: it has no crash kernel loaded", exitCode: 1);
        await cluster.Guest.RunAsync(
            $"SYSTEMCTL_SKIP_SYSV=1 rasctl kdump setup --nfs {NfsServer.Export} --apply; echo 438 >/proc/sys/kernel/sysrq"
        );
        await Check.EventuallyAsync(() =>
            cluster.ExpectAsync("kdump test n3 --yes", "FAIL +sysrq.*is disabled", exitCode: 1)
        );
        await cluster.Guest.RunAsync("echo 446 >/proc/sys/kernel/sysrq");

        var output = new LineLog("kdump-test", echo: true);
        await using var test = new ChildProcess(
            [
                Programs.Rasctl,
                "--topology",
                cluster.TopologyPath,
                "--timeout",
                "60000",
                "kdump",
                "test",
                Guest.Name,
                "--yes",
            ],
            output.Launch
        );
        await cluster.Guest.WaitStoppedAsync();
        var incident = await cluster.ExpectIncidentAsync("panic", "sysrq", "crash_kernel");
        await Check.UntilAsync(() => output.Find(" dump ") is not null, "the stage dump");
        await cluster.RejoinAsync(new GuestSpec(), incident);
        await Check.UntilAsync(() => test.Completion.IsCompleted, "rasctl kdump test");
        ConsoleSteps.Matches(
            string.Join('\n', output.Lines),
            "ok +sysrq.*ok +incident.*ok +crash-kernel.*ok +dump-started.*ok +dump .*ok +rejoin"
        );
        Check.Equal(0, test.ExitCode, "exit code");
        return new(incident);
    }
}
