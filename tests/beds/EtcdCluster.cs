using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace ClusterRas.Beds;

/// <summary>Real etcd members on free ports. Needs etcd and etcdctl on the path (Debian: etcd-server, etcd-client).</summary>
/// <param name="home">Receives each member's data directory and log.</param>
public sealed class EtcdCluster(string home, int size = 3) : IDisposable
{
    private readonly int[] ports = FreePorts(size * 2);
    private readonly Process?[] members = new Process?[size];

    public static bool IsInstalled =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(':')
            .Any(folder => File.Exists($"{folder}/etcd") && File.Exists($"{folder}/etcdctl"));

    /// <summary>The local address that clients connect to.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    public string Scheme { get; init; } = "http";

    /// <summary>Further flags for members that start from now on.</summary>
    public IReadOnlyList<string> Flags { get; set; } = [];

    /// <summary>Further flags for etcdctl, such as credentials.</summary>
    public IReadOnlyList<string> CtlFlags { get; set; } = [];

    public IEnumerable<int> Members => Enumerable.Range(0, size);

    /// <summary>The client URLs, comma-separated.</summary>
    public string Endpoints => string.Join(',', Members.Select(Url));

    public string Url(int member) => $"{Scheme}://{new IPEndPoint(Address, ports[member])}";

    public string DataPath(int member) => Path.Combine(home, $"etcd{member}");

    public int ProcessId(int member) => members[member]!.Id;

    /// <summary>Starts the members that are not running, and waits until all are healthy.</summary>
    public async Task StartAsync()
    {
        Directory.CreateDirectory(home);
        foreach (var member in Members)
        {
            members[member] ??= Process.Start(
                "sh",
                [
                    "-c",
                    "exec etcd \"$@\" >>\"$0\" 2>&1 </dev/null",
                    DataPath(member) + ".log",
                    $"--name=m{member}",
                    $"--data-dir={DataPath(member)}",
                    $"--listen-client-urls={Url(member)}",
                    $"--advertise-client-urls={Url(member)}",
                    $"--listen-peer-urls={PeerUrl(member)}",
                    $"--initial-advertise-peer-urls={PeerUrl(member)}",
                    $"--initial-cluster={string.Join(',', Members.Select(other => $"m{other}={PeerUrl(other)}"))}",
                    .. Flags,
                ]
            );
        }

        var clock = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                await CtlAsync("endpoint", "health");
                return;
            }
            catch (IOException) when (clock.Elapsed.TotalSeconds < 60 && members.All(member => !member!.HasExited))
            {
                await Task.Delay(100);
            }
        }
    }

    /// <summary>Sends SIGKILL. The data stays.</summary>
    public void Kill(int member)
    {
        using var process = members[member];
        members[member] = null;
        process?.Kill();
        process?.WaitForExit();
    }

    public void KillAll()
    {
        foreach (var member in Members)
        {
            Kill(member);
        }
    }

    /// <summary>The leading member, and its revision. All members must be running.</summary>
    public async Task<(int Member, long Revision)> LeaderAsync()
    {
        using var all = JsonDocument.Parse(await CtlAsync("endpoint", "status", "-w", "json"));
        return all
            .RootElement.EnumerateArray()
            .Select(one => one.GetProperty("Status"))
            .Select((status, member) => (member, status, header: status.GetProperty("header")))
            .Where(one =>
                one.header.GetProperty("member_id").GetUInt64() == one.status.GetProperty("leader").GetUInt64()
            )
            .Select(one => (one.member, one.header.GetProperty("revision").GetInt64()))
            .First();
    }

    /// <summary>Runs etcdctl and returns its output.</summary>
    /// <exception cref="IOException">It failed.</exception>
    public async Task<string> CtlAsync(params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(
                "etcdctl",
                [$"--endpoints={Endpoints}", "--command-timeout=20s", .. CtlFlags, .. arguments]
            )
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        var texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? texts[0] : throw new IOException($"etcdctl {arguments[0]}: {texts[1]}");
    }

    public void Dispose() => KillAll();

    private string PeerUrl(int member) => $"http://127.0.0.1:{ports[size + member]}";

    private static int[] FreePorts(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        int[] free = [.. listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        listeners.ForEach(listener => listener.Dispose());
        return free;
    }
}
