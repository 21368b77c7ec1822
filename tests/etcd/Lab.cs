using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using ClusterRas.Sentry;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.EtcdE2e;

/// <summary>Real daemons in network namespaces, with three etcd members on the switch. Panics arrive through a simulated sysSentry device.</summary>
internal sealed class Lab(string home)
{
    public const string Keys = "/clusterras/clusters/lab/";

    private const int WindowSeconds = 90;

    private readonly HashSet<BootName> panics = [];
    private readonly Dictionary<Machine, int> bootCounters = [];
    private Dictionary<Machine, V1.Cluster.ClusterClient> clients = [];

    public NamespaceFixture Fixture { get; } = new(home, null);

    public EtcdCluster Etcd { get; private set; } = null!;

    public IReadOnlyList<Machine> Nodes { get; private set; } = [];

    /// <summary>The master as of the last <see cref="SettleAsync"/>.</summary>
    public Machine Master { get; private set; } = null!;

    public Machine[] Followers => [.. Nodes.Where(node => node != Master)];

    /// <summary>What nodes are started with, unless a scenario says otherwise.</summary>
    public string[] EtcdOptions { get; set; } = [];

    /// <summary>The scenario opens incidents beside its panics, and counts them itself.</summary>
    public bool HasDrills { get; set; }

    public string PathOf(string name) => Path.Combine(home, name);

    /// <summary>Repeats an assertion until it holds. The limit only ends a hang.</summary>
    public static Task EventuallyAsync(Func<Task> assert) =>
        new Wait(TimeSpan.FromSeconds(80), 20) { MaxIntervalMs = 250 }.EventuallyAsync(assert, error =>
            error is ShouldAssertException or RpcException
        );

    public static Task UntilAsync(Action assert) => EventuallyAsync(() => Task.Run(assert));

    public static IReadOnlyList<Protocol.Incident> Incidents(Machine node) =>
        new NodeLedger(node.Name, node.DataPath).Read();

    /// <summary>Creates the network and the topology, and starts nothing.</summary>
    public async Task CreateAsync(int nodeCount, Tuning? tuning = null, string scheme = "http")
    {
        await Fixture.OpenAsync(nodeCount, default);
        var site = new Site(home, Programs.Rasd, Fixture);
        (_, Nodes) = await site.FurnishAsync("lab", nodeCount, tuning, default);
        clients = Nodes.ToDictionary(node => node, node => new NodeInjector(node.Node).Clusters.Last());
        Etcd = new EtcdCluster(home) { Address = IPAddress.Parse(Fixture.SwitchAddress(0)), Scheme = scheme };
        EtcdOptions = ["--etcd", Etcd.Endpoints];
        await File.WriteAllTextAsync(PathOf("handler"), $"echo $CLUSTERRAS_INCIDENT >>'{PathOf("handled.log")}'\n");
        await File.WriteAllTextAsync(PathOf("handled.log"), "");
    }

    public async Task StartAsync(int nodeCount, Tuning? tuning = null, params string[] etcdFlags)
    {
        await CreateAsync(nodeCount, tuning);
        Etcd.Flags = etcdFlags;
        await Task.WhenAll(Etcd.StartAsync(), BootAllAsync());
    }

    public void Boot(Machine node, string[]? etcdOptions = null)
    {
        node.MoreOptions =
        [
            .. etcdOptions ?? EtcdOptions,
            "--handler",
            $"note:panic:10000:required=/bin/sh {PathOf("handler")}",
        ];
        node.Boot();
    }

    /// <summary>Boots the nodes that are down, and waits for the cluster.</summary>
    public async Task BootAllAsync()
    {
        foreach (var node in Nodes.Where(node => !node.IsMeantToRun))
        {
            await UntilAsync(() => node.ProcessId.ShouldBeNull());
            await node.SetRailsAsync(isUp: true);
            Boot(node);
        }

        await SettleAsync();
    }

    /// <summary>Stops these nodes, or all, with SIGTERM.</summary>
    public async Task StopAsync(params IReadOnlyList<Machine> nodes) =>
        (
            await Task.WhenAll(
                (nodes.Count > 0 ? nodes : Nodes).Select(node => node.StopAsync(TimeSpan.FromSeconds(60)))
            )
        ).ShouldAllBe(took => took != null);

    /// <summary>Waits until the running nodes agree on the master and the log, and have registered each other.</summary>
    public Task SettleAsync() =>
        EventuallyAsync(async () =>
        {
            var running = Nodes.Where(node => node.IsMeantToRun).ToList();
            var all = await Task.WhenAll(running.Select(StatusAsync));
            foreach (var (node, status) in running.Zip(all))
            {
                var picture = ObservedStatus.Of(node.Number, status);
                (status.Etcd?.Problem).ShouldBeNullOrEmpty();
                (status.Master, status.CommitIndex, status.Handlers.Count).ShouldBe(
                    (all[0].Master, all[0].CommitIndex, 1)
                );
                running.Where(other => !picture.IsFit(other)).Select(other => other.Name).ShouldBeEmpty(node.Name);
                Master = running.Find(other => other.Number == picture.Master).ShouldNotBeNull();
                bootCounters[node] = picture.BootCounterOf(node.Number);
            }
        });

    public V1.Cluster.ClusterClient Client(Machine node) => clients[node];

    public async Task<V1.Status> StatusAsync(Machine node)
    {
        node.ThrowIfFailed();
        return await clients[node].GetStatusAsync(new(), deadline: DateTime.UtcNow.AddSeconds(5));
    }

    public Task ProblemAsync(Machine node, string text) =>
        EventuallyAsync(async () => (await StatusAsync(node)).Etcd.Problem.ShouldContain(text));

    /// <summary>Ends the victim's boot, and waits until the witness's kernel has the ack.</summary>
    public async Task<TimeSpan> PanicAsync(Machine victim, Machine witness)
    {
        await victim.DieAsync();
        return await ReportAsync(victim, witness);
    }

    /// <summary>Hands the panic record to the witness before it returns. The task ends with the ack.</summary>
    public async Task<TimeSpan> ReportAsync(Machine victim, Machine witness)
    {
        panics.Add(BootName.Of(victim));
        var window = (ulong)new ArmedTimeout(WindowSeconds, bootCounters[victim]).Ms;
        var ack = await witness.Kernel.TellAsync(
            (id, at) => new DeviceRecord.Panic(id, at, window, victim.Node.Cna ?? default, victim.Node.Dies[0].Eid),
            default
        );
        return ack.ShouldNotBeNull($"the panic of {victim.Name} was not acked at {witness.Name}").After;
    }

    /// <summary>Drops matching packets at the switch.</summary>
    /// <param name="hook">forward: between nodes; output: from etcd.</param>
    public Task DropAsync(string hook, params string[] matches) =>
        Fixture.RunToolAsync(
            $"add table bridge lab\nadd chain bridge lab {hook} {{ type filter hook {hook} priority 0; }}\n"
                + string.Concat(matches.Select(match => $"add rule bridge lab {hook} {match} drop\n")),
            "nft",
            "-f",
            "-"
        );

    public Task HealAsync() => Fixture.RunToolAsync("", "nft", "delete", "table", "bridge", "lab");

    /// <summary>The keys under the cluster's prefix. A version counts the writes to a key.</summary>
    public async Task<List<(string Key, byte[] Value, long Version)>> KeysAsync(string prefix) =>
        [
            .. from pair in JsonNode
                .Parse(await Etcd.CtlAsync("get", "--prefix", Keys + prefix, "-w", "json"))!["kvs"]
                ?.AsArray()
                ?? []
            select (
                Encoding.UTF8.GetString(Convert.FromBase64String((string)pair["key"]!)),
                Convert.FromBase64String((string)pair["value"]!),
                (long)pair["version"]!
            ),
        ];

    public async Task<List<V1.Entry>> EntriesAsync() =>
        [.. (await KeysAsync("log/")).Select(pair => V1.Entry.Parser.ParseFrom(pair.Value))];

    public async Task CompactEtcdAsync() =>
        await Etcd.CtlAsync(
            "compact",
            "--physical",
            (await Etcd.LeaderAsync()).Revision.ToString(CultureInfo.InvariantCulture)
        );

    public Task<string> RasctlAsync(int exitCode, params string[] arguments) =>
        RunAsync(exitCode, Programs.Rasctl, ["--topology", PathOf("topology.json"), .. arguments]);

    /// <summary>Returns both output streams.</summary>
    public static async Task<string> RunAsync(int exitCode, string program, params string[] arguments)
    {
        var run = await Command.RunAsync([program, .. arguments], limit: TimeSpan.FromMinutes(3));
        run.ExitCode.ShouldBe(exitCode, run.Summary);
        return run.Output + run.Error;
    }

    /// <summary>Every node rejoins and has each panic exactly once. No entry was overwritten, and no handler ran twice.</summary>
    public async Task VerifyAsync()
    {
        panics.ShouldNotBeEmpty();
        await BootAllAsync();
        await UntilAsync(() =>
            Ledgers
                .Judge(
                    [.. Nodes.Select(node => new NodeLedger(node.Name, node.DataPath))],
                    Nodes.Select(BootName.Of).ToHashSet(),
                    panics,
                    new HashSet<BootName>()
                )
                .Findings.Where(finding =>
                    !(HasDrills && finding.Text.EndsWith("nobody told", StringComparison.Ordinal))
                )
                .ShouldBeEmpty()
        );
        Nodes.SelectMany(node => node.Kernel.Oddities).ShouldBeEmpty();
        (await KeysAsync("log/")).ShouldAllBe(pair => pair.Version == 1);
        (await EntriesAsync()).Select(entry => entry.Term).ShouldBeInOrder();
        (await File.ReadAllLinesAsync(PathOf("handled.log"))).ShouldBeUnique();
    }
}
