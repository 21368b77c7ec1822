namespace ClusterRas.SiteBench;

/// <summary>slurmctld or kube-apiserver, as tests/schedulers sets it up. It has the nodes other1, and cn1 onwards.</summary>
internal sealed class RealScheduler(string name, string home) : IDisposable
{
    // The fixture gives Slurm's nodes addresses in blocks of this size.
    private const int NodesPerBlock = 250;

    private ChildProcess? fixture;

    public string Name => name;

    /// <summary>The process of its server.</summary>
    public ProcessUsage Usage =>
        new(
            System
                .Diagnostics.Process.GetProcessesByName(name == "slurm" ? "slurmctld" : "kube-apiserver")
                .Min(process => process.Id)
        );

    public async Task StartAsync(int nodes)
    {
        Directory.CreateDirectory(home);
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var launch = new Launch
        {
            WorkingDirectory = home,
            KeepsInputOpen = true,
            OnLine = line => _ = line == "ready" && ready.TrySetResult(),
        };
        var count = (nodes + NodesPerBlock - 1) / NodesPerBlock * NodesPerBlock;
        var suite = Path.Combine(Programs.Root, "tests", "schedulers", "suite.sh");
        fixture = new(
            ["unshare", "--uts", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", suite, name, "serve"],
            launch.With("synthetic", $"{count}").With("HOME", home)
        );
        if (await Task.WhenAny(ready.Task, fixture.Completion) != ready.Task)
        {
            throw new FixtureFailedException($"{name} has not started: {fixture.LastLine}");
        }
    }

    /// <summary>Gives a program the controller's access.</summary>
    public Launch Grant(Launch launch) =>
        launch.With("SLURM_CONF", $"{home}/slurm.conf").With("KUBECONFIG", $"{home}/clusterras.kubeconfig");

    /// <summary>Asks with the scheduler's own client.</summary>
    public async Task<int> CountDrainedAsync()
    {
        string[] command =
            name == "slurm"
                ?
                [
                    "env",
                    $"SLURM_CONF={home}/slurm.conf",
                    "sinfo",
                    "--noheader",
                    "--Node",
                    "--partition=all",
                    "--states=drain",
                ]
                :
                [
                    "kubectl",
                    $"--kubeconfig={home}/admin.kubeconfig",
                    $"--cache-dir={home}/cache",
                    "get",
                    "nodes",
                    "--selector=clusterras/drained",
                    "--output=name",
                ];
        return (await Command.OutputOfAsync(command)).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;
    }

    public void Dispose() => fixture?.Dispose();
}
