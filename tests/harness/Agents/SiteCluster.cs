using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.Harness.Agents;

/// <summary>Three real servers that take agents, set up with TLS by <c>rasctl init</c>. A server's number is its node id.</summary>
/// <remarks>It uses fixed addresses and ports, so it needs the private network namespace of <see cref="PacketFilter"/>.</remarks>
public sealed class SiteCluster(string home, bool usesEtcd) : IDisposable
{
    public const int ServerCount = 3;

    private const int Port = 7400;
    private const int AgentPort = 7401;

    private static readonly Wait Patience = new(TimeSpan.FromMinutes(2), 200);

    private readonly ChildProcess?[] processes = new ChildProcess?[ServerCount];
    private readonly X509Certificate2Collection authorities = [];
    private GrpcChannel[] channels = [];
    private string viewerToken = "";

    public static IEnumerable<int> Servers => Enumerable.Range(0, ServerCount);

    public string Home => home;

    /// <summary>The servers' addresses, which this class adds to loopback.</summary>
    public IReadOnlyList<string> Addresses { get; set; } = ["127.79.0.1", "127.79.0.2", "127.79.0.3"];

    /// <summary>The timing profile.</summary>
    public string Profile { get; init; } = "default";

    /// <summary>More flags for every server.</summary>
    public IReadOnlyList<string> Flags { get; set; } = [];

    /// <summary>How to start the server of this name.</summary>
    public Func<string, Launch> LaunchOf { get; init; } = name => new() { LogFile = Path.Combine(home, $"{name}.log") };

    /// <summary>The back end's three members, without TLS; null: the embedded Raft.</summary>
    public EtcdCluster? Etcd { get; } = usesEtcd ? new(home) : null;

    /// <summary>The private directory of the CA.</summary>
    public string CaDirectory => Bundle("ca");

    public string CaFile => Path.Combine(Bundle(NameOf(0)), "tls", "ca.crt");

    public string JoinToken { get; private set; } = "";

    public string JoinTokenFile => Path.Combine(home, "join-token");

    public string AdminCredentials => Bundle("admin");

    /// <summary>The command line of an admin's rasctl.</summary>
    public string[] Rasctl => [Programs.Rasctl, "--timeout=60000", "--credentials", AdminCredentials];

    /// <summary>The server's latest process.</summary>
    public ChildProcess this[int server] => processes[server]!;

    /// <summary>The datagrams that the running servers' agent ports had no room for.</summary>
    public static long DroppedDatagrams =>
        File.ReadLines("/proc/net/udp")
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(socket => socket[1].EndsWith($":{AgentPort:X4}", StringComparison.Ordinal))
            .Sum(socket => long.Parse(socket[^1], System.Globalization.CultureInfo.InvariantCulture));

    public static string NameOf(int server) => $"s{server + 1}";

    /// <summary>Returns when the servers have a master.</summary>
    public async Task StartAsync()
    {
        Directory.CreateDirectory(home);
        await PacketFilter.ResetAsync();
        foreach (var address in Addresses)
        {
            await Command.OutputOfAsync("ip", "address", "replace", $"{address}/32", "dev", "lo");
        }

        await Task.WhenAll(InitAsync(), Etcd?.StartAsync() ?? Task.CompletedTask);
        Start();
        await MasterAsync();
    }

    /// <summary>Starts the servers that are not running, in the same boot and with their data.</summary>
    public void Start()
    {
        foreach (var server in Servers.Where(server => processes[server] is not { HasExited: false }))
        {
            var (name, bundle) = (NameOf(server), Bundle(NameOf(server)));
            processes[server]?.Dispose();
            processes[server] = Rasd.Start(
                [
                    $"--config={bundle}/rasd.json",
                    $"--data={home}/{name}",
                    $"--boot-id-file={bundle}/boot_id",
                    "--sources",
                    "",
                    .. Etcd is null ? [] : new[] { $"--etcd={Etcd.Endpoints}" },
                    .. Flags,
                ],
                LaunchOf(name),
                Programs.HostRasd
            );
        }
    }

    /// <summary>Stops all servers and starts them at other addresses, as docs/guides/operating.md describes.</summary>
    public async Task RenumberAsync(IReadOnlyList<string> addresses)
    {
        Array.ForEach(processes, process => process?.Dispose());
        Array.ForEach(channels, channel => channel.Dispose());
        var text = await File.ReadAllTextAsync(Path.Combine(AdminCredentials, "topology.json"));
        foreach (var (before, after) in Addresses.Zip(addresses))
        {
            text = text.Replace(before, after, StringComparison.Ordinal);
            await Command.OutputOfAsync("ip", "address", "replace", $"{after}/32", "dev", "lo");
        }

        var next = Path.Combine(home, "next.json");
        await File.WriteAllTextAsync(next, text);
        await Command.OutputOfAsync(Programs.Rasctl, "pki", "rotate", "--ca", CaDirectory, "--topology", next);
        Addresses = addresses;
        channels = [.. Servers.Select(server => Connect(server, IPAddress.Loopback))];
        Start();
        await MasterAsync();
        await Command.OutputOfAsync([.. Rasctl, "topology", "apply", next]);
    }

    /// <summary>Runs <c>rasctl token create</c>.</summary>
    public async Task<string> CreateTokenAsync(string name, string role, params string[] flags) =>
        (
            await Command.OutputOfAsync([
                Programs.Rasctl,
                .. new[] { "token", "create", name, "--role", role, "--ca", CaDirectory },
                .. flags,
            ])
        ).Trim();

    /// <summary>Waits until all servers follow one master at their highest feature level, and returns it.</summary>
    public async Task<int> MasterAsync()
    {
        var master = 0;
        await Patience.EventuallyAsync(
            async () =>
            {
                foreach (var server in Servers.Where(server => this[server].HasExited))
                {
                    throw new FixtureFailedException($"{NameOf(server)} has exited: {this[server].LastLine}");
                }

                var all = await Task.WhenAll(Servers.Select(StatusAsync));
                master = all.All(status =>
                    status.Master is { HasNode: true }
                    && status.Master.Equals(all[0].Master)
                    && status.FeatureLevel.Level == status.FeatureLevel.Supported
                )
                    ? (int)all[0].Master.Node
                    : throw new TimeoutException("the servers agree on no master and feature level");
            },
            error => error is RpcException or TimeoutException
        );
        return master;
    }

    public async Task<long> TermAsync(int server) => (long)(await StatusAsync(server)).Master.Term;

    public async Task<long> CommitIndexAsync(int server) => (long)(await StatusAsync(server)).CommitIndex;

    /// <summary>Asks what the fence agent asks, with a <c>max_age</c> that never decides.</summary>
    public async Task<bool> IsProvenDeadAsync(string node)
    {
        var request = new ConfirmDeathRequest { NodeName = node, MaxAgeMs = 3_600_000 };
        return (await new Cluster.ClusterClient(channels[0]).ConfirmDeathAsync(request, As(viewerToken))).Dead;
    }

    /// <summary>The agents' incidents as one server has them, newest first.</summary>
    /// <param name="victim">Only this node's; empty: all.</param>
    /// <param name="after">Only those that were opened after this log index.</param>
    public async Task<List<SiteIncident>> IncidentsAsync(int server, string victim = "", long after = 0) =>
        (await ListAsync(server, victim, after)).FindAll(one => new NodeId(one.Node).IsAgent);

    /// <summary>The incidents of the servers themselves that were opened after this log index.</summary>
    public async Task<List<SiteIncident>> ServerIncidentsAsync(int server, long after) =>
        [.. (await Task.WhenAll(Servers.Select(one => ListAsync(server, NameOf(one), after)))).SelectMany(one => one)];

    /// <summary>A viewer's client of one server's web console.</summary>
    public HttpClient OpenConsole(int server) =>
        new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                SslOptions = { CertificateChainPolicy = Security.TrustStore.ChainPolicy(authorities) },
            }
        )
        {
            BaseAddress = new($"https://{Addresses[server]}:{Port}/"),
            DefaultRequestHeaders = { Authorization = new("Bearer", viewerToken) },
        };

    public void Dispose()
    {
        Array.ForEach(processes, process => process?.Dispose());
        Array.ForEach(channels, channel => channel.Dispose());
        Etcd?.Dispose();
    }

    internal static CallOptions As(string bearer) =>
        new(new() { { "authorization", $"Bearer {bearer}" } }, DateTime.UtcNow.AddSeconds(30));

    /// <summary>A channel whose connections come from this address, and verify the server.</summary>
    internal GrpcChannel Connect(int server, IPAddress source)
    {
        Security.KeyExchange.PreferCheapGroups();
        var target = new IPEndPoint(IPAddress.Parse(Addresses[server]), Port);
        var handler = Wire.DirectChannel.CreateHandler();
        handler.SslOptions.AllowTlsResume = false;
        handler.SslOptions.CertificateChainPolicy = Security.TrustStore.ChainPolicy(authorities);
        handler.ConnectCallback = async (_, stop) =>
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                socket.Bind(new IPEndPoint(source, 0));
                await socket.ConnectAsync(target, stop);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        };
        return GrpcChannel.ForAddress($"https://{target}", new() { HttpHandler = handler, DisposeHttpClient = true });
    }

    private async Task<List<SiteIncident>> ListAsync(int server, string victim, long after)
    {
        var request = new ListIncidentsRequest { Count = 250, VictimNodeName = victim };
        var all = new List<SiteIncident>();
        while (true)
        {
            var page = await new Cluster.ClusterClient(channels[server]).ListIncidentsAsync(request, As(viewerToken));
            all.AddRange(page.Incidents.Select(SiteIncident.Of));
            if (!page.More || (long)page.Incidents[^1].Id <= after)
            {
                return all.FindAll(one => one.Id > after);
            }

            request.Before = page.Incidents[^1].Id;
        }
    }

    private Task<Wire.V1.Status> StatusAsync(int server) =>
        new Cluster.ClusterClient(channels[server]).GetStatusAsync(new(), As(viewerToken)).ResponseAsync;

    private string Bundle(string name) => Path.Combine(home, "bundles", name);

    private async Task InitAsync()
    {
        var nodes = Servers.Select(server => $"{NameOf(server)}={Addresses[server]}");
        await Command.OutputOfAsync([Programs.Rasctl, "init", "--cluster", "site", "--out", Bundle(""), .. nodes]);
        foreach (var path in Directory.GetFiles(Bundle(""), "topology.json", SearchOption.AllDirectories))
        {
            var topology = JsonNode.Parse(
                await File.ReadAllTextAsync(path),
                documentOptions: new() { CommentHandling = JsonCommentHandling.Skip }
            )!;
            topology["timing"] = new JsonObject { ["profile"] = Profile };
            topology["limits"] = new JsonObject { ["agent_port"] = AgentPort };
            await File.WriteAllTextAsync(path, topology.ToJsonString());
        }

        foreach (var server in Servers)
        {
            Rasd.NewBootId(Path.Combine(Bundle(NameOf(server)), "boot_id"));
        }

        viewerToken = await CreateTokenAsync("fixture", "viewer");
        JoinToken = await CreateTokenAsync("image", "join");
        await File.WriteAllTextAsync(JoinTokenFile, JoinToken + "\n");
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(JoinTokenFile, UnixFileMode.UserRead);
        }

        authorities.ImportFromPemFile(CaFile);
        channels = [.. Servers.Select(server => Connect(server, IPAddress.Loopback))];
    }
}
