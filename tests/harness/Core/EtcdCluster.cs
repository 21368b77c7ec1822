using System.Net;
using System.Text.Json;

namespace ClusterRas.Harness.Core;

/// <summary>Real etcd members on free ports. Needs etcd and etcdctl on the path (Debian: etcd-server, etcd-client).</summary>
/// <param name="home">Receives each member's data directory and log.</param>
public sealed class EtcdCluster(string home, int size = 3) : IDisposable
{
    private readonly int[] ports = [.. Enumerable.Range(0, size * 2).Select(_ => Ports.Next())];
    private readonly ChildProcess?[] members = new ChildProcess?[size];

    public static bool IsInstalled => Programs.IsOnPath("etcd") && Programs.IsOnPath("etcdctl");

    /// <summary>The local address that clients connect to.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    public string Scheme { get; init; } = "http";

    public string PeerScheme { get; init; } = "http";

    /// <summary>A member's own address for clients and peers, in place of <see cref="Address"/> and loopback.</summary>
    public Func<int, IPAddress>? AddressOf { get; init; }

    /// <summary>How to start a member, such as in a network namespace.</summary>
    public Func<int, Launch> LaunchOf { get; init; } = _ => new();

    /// <summary>Further flags for members that start from now on.</summary>
    public IReadOnlyList<string> Flags { get; set; } = [];

    /// <summary>Further flags for etcdctl, such as credentials.</summary>
    public IReadOnlyList<string> CtlFlags { get; set; } = [];

    public IEnumerable<int> Members => Enumerable.Range(0, size);

    /// <summary>The client URLs, comma-separated.</summary>
    public string Endpoints => string.Join(',', Members.Select(Url));

    public string Url(int member) =>
        $"{Scheme}://{new IPEndPoint(AddressOf?.Invoke(member) ?? Address, ports[member])}";

    public string DataPath(int member) => Path.Combine(home, $"etcd{member}");

    /// <summary>The member's latest process.</summary>
    public ChildProcess this[int member] =>
        members[member] ?? throw new InvalidOperationException($"etcd member {member} was never started");

    /// <summary>Starts the members that are not running, and does not wait.</summary>
    public void Start()
    {
        Directory.CreateDirectory(home);
        foreach (var member in Members.Where(member => members[member] is not { HasExited: false }))
        {
            Kill(member);
            members[member] = new(
                [
                    "etcd",
                    $"--name=m{member}",
                    $"--data-dir={DataPath(member)}",
                    $"--listen-client-urls={Url(member)}",
                    $"--advertise-client-urls={Url(member)}",
                    $"--listen-peer-urls={PeerUrl(member)}",
                    $"--initial-advertise-peer-urls={PeerUrl(member)}",
                    $"--initial-cluster={string.Join(',', Members.Select(other => $"m{other}={PeerUrl(other)}"))}",
                    .. Flags,
                ],
                LaunchOf(member) with
                {
                    LogFile = DataPath(member) + ".log",
                }
            );
        }
    }

    /// <summary>Starts the members that are not running, and waits until all are healthy.</summary>
    public Task StartAsync()
    {
        Start();
        return new Wait(TimeSpan.FromSeconds(60), 100).EventuallyAsync(
            () =>
            {
                EnsureRunning();
                return CtlAsync("endpoint", "health");
            },
            error => error is IOException
        );
    }

    /// <exception cref="FixtureFailedException">A member has exited.</exception>
    public void EnsureRunning()
    {
        foreach (var member in Members.Where(member => this[member].HasExited))
        {
            throw new FixtureFailedException(
                $"etcd (Debian: etcd-server) member {member} has exited:\n{string.Join('\n', this[member].Tail.TakeLast(10))}"
            );
        }
    }

    /// <summary>Sends SIGKILL. The data stays.</summary>
    public void Kill(int member) => members[member]?.Dispose();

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
        var run = await Command.RunAsync([
            "etcdctl",
            $"--endpoints={Endpoints}",
            "--command-timeout=20s",
            .. CtlFlags,
            .. arguments,
        ]);
        return run.ExitCode == 0 ? run.Output : throw new IOException($"etcdctl {arguments[0]}: {run.Error}");
    }

    public void Dispose() => KillAll();

    private string PeerUrl(int member) =>
        $"{PeerScheme}://{new IPEndPoint(AddressOf?.Invoke(member) ?? IPAddress.Loopback, ports[size + member])}";
}
