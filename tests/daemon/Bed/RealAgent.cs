using System.Collections.Concurrent;

namespace ClusterRas.Daemon.Tests;

/// <summary>A <c>rasd agent</c> process named c1, with a kernel log that the test writes.</summary>
internal sealed class RealAgent : IDisposable
{
    private readonly RealCluster cluster;
    private readonly string[] arguments;
    private ConcurrentQueue<string> lines = [];
    private ChildProcess? process;

    /// <param name="files">The agent is given only the first server.</param>
    /// <param name="caPath">Null: the CA's own file.</param>
    public RealAgent(RealCluster cluster, TlsFiles files, string? caPath = null, string sources = "kmsg,logind")
    {
        this.cluster = cluster;
        var net = cluster[1].Node.Dies[0].Grpc.Host.Split('.')[1];
        Addresses = [.. cluster[1].Node.Dies.Select(die => $"127.{net}.{die.Die.Value + 1}.200:{Ports.Next()}")];
        arguments =
        [
            .. new[] { "agent", "--name", "c1", "--server", cluster[1].Node.Dies[0].Grpc.ToString() },
            .. new[] { "--ca", caPath ?? files.In("ca/ca.crt"), "--token-file", TokenPath, "--data", Data },
            .. new[] { "--sources", sources, "--kmsg-file", In("kmsg"), "--boot-id-file", In("boot") },
            .. new[] { "--doctor-root", Directory.CreateDirectory(Root).FullName },
            .. Addresses.SelectMany(address => new[] { "--listen", address }),
        ];
        NewBoot();
    }

    public string[] Addresses { get; }

    public string Data => In("data");

    /// <summary>What its doctor examines.</summary>
    public string Root => In("root");

    public string TokenPath => In("token");

    /// <summary>The rasd of the next start; null: this build's.</summary>
    public string? Program { get; set; }

    /// <summary>Of the last process.</summary>
    public IEnumerable<string> Log => lines;

    public void NewBoot()
    {
        Rasd.NewBootId(In("boot"));
        ClearKernelLog();
    }

    public void ClearKernelLog() => File.WriteAllText(In("kmsg"), "");

    public void Start(FakeLogind logind, params string[] more)
    {
        lines = [];
        process = Rasd.Start(
            [.. arguments, .. more],
            new Launch { OnLine = lines.Enqueue }.With("DBUS_SYSTEM_BUS_ADDRESS", logind.Address),
            Program
        );
    }

    public void LogOom(int sequence) => LogKernel(sequence, $"Out of memory: Killed process 10{sequence} (awk)");

    public void LogKernel(int sequence, string text) => File.AppendAllText(In("kmsg"), $"3,{sequence},1000,-;{text}\n");

    public Task SaidAsync(string text) =>
        UntilAsync($"the agent logs \"{text}\"", () =>
            Task.FromResult(lines.Any(line => line.Contains(text, StringComparison.Ordinal)))
        );

    /// <param name="sample">Without the prefix, such as "joined 1".</param>
    public Task MeasuredAsync(string sample) => UntilAsync($"the agent's metrics have \"{sample}\"", async () =>
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            return (await http.GetStringAsync($"http://{Addresses[^1]}/metrics")).Contains(
                $"\nclusterras_agent_{sample}\n",
                StringComparison.Ordinal
            );
        });

    public void Reload() => process!.Signal(Posix.HangUp);

    public async Task StopAsync()
    {
        process!.Signal(Posix.Terminate);
        (await process.WaitAsync()).ShouldBe(0, string.Join('\n', lines));
    }

    public void Dispose() => process?.Dispose();

    private string In(string name) => Path.Combine(cluster.Folder, $"agent-{name}");

    private async Task UntilAsync(string what, Func<Task<bool>> condition) =>
        (await new Wait(RealCluster.Patience).TryAsync(condition)).ShouldBeTrue(
            $"{what}:\n{string.Join('\n', lines)}\n{cluster.FailureReports()}"
        );
}
