using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using Microsoft.Data.Sqlite;

namespace ClusterRas.Daemon.Tests;

public sealed class Release010FixtureTests() : ReleaseFixtureTests("0.1.0");

public sealed class Release020FixtureTests() : BackupFixtureTests("0.2.0")
{
    [Fact]
    public async Task Attachment_IsReadWhole()
    {
        await StartAndCompareAsync();

        (await AskAsync("events cat 12 kernel-log")).ShouldContain(KernelLog);
    }
}

/// <summary>Runs this build on the configuration and data of a release; see tests/fixtures/README.md.</summary>
public abstract class ReleaseFixtureTests : IDisposable
{
    protected static readonly string Tests = Path.Combine(AppContext.BaseDirectory, "../../../../tests");

    // These change with every restart, in release 0.1.0 too.
    private static readonly string[] ProcessLocal = ["opened_unix_ms", "connected_at_nodes"];

    private readonly string folder = Directory.CreateTempSubdirectory("rasd-").FullName;
    private readonly RealNode[] nodes;

    protected ReleaseFixtureTests(string release)
    {
        Fixture = Path.Combine(Tests, "fixtures", release);
        foreach (var file in Directory.GetFiles(Fixture))
        {
            File.Copy(file, At(Path.GetFileName(file)));
        }

        var path = At("topology.json");
        var topology = TopologyFile
            .Read(File.ReadAllText(path), path)
            .ShouldBeOfType<TopologyReading.Accepted>()
            .Topology;
        nodes =
        [
            .. topology.Nodes.Select(node => new RealNode(folder, path, node)
            {
                Options = { "--config", At("rasd.json") },
            }),
        ];
        using var archive = new GZipStream(File.OpenRead(At("cluster.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, folder, overwriteFiles: true);
    }

    protected string Fixture { get; }

    /// <summary>The one that the fixtures attach.</summary>
    protected static string KernelLog =>
        File.ReadAllText(Path.Combine(Tests, "evidence/Data/KernelLogs/oops-6.1.txt")).Trim();

    private protected IReadOnlyList<RealNode> Nodes => nodes;

    private protected RealNode First => nodes[0];

    [Fact]
    public void Ledgers_OpenWithSnapshotLogAndOutbox()
    {
        var states = nodes.Select(StoredLog.Read).ToArray();

        states.ShouldAllBe(state => state.Snapshot != null && state.Entries.Count > 0);
        states[0].Outbox.Count.ShouldBe(1);
    }

    [Fact]
    public async Task Cluster_ShowsWhatTheReleaseShowed_RaisesItsLevelWithAMemberAbsent_AndDeliversItsOutbox()
    {
        await StartAndCompareAsync();
        var before = (await First.IncidentsAsync()).ShouldNotBeNull();
        var known = before[^1].Id;

        nodes[1].Start();
        await LevelIsAsync(Protocol.FeatureLevels.LastRelease);
        await UntilAsync("a master", async () => await First.StatusAsync() is { Master.HasNode: true });
        await AskAsync("maintenance n2 --for 1m");
        await AskAsync("nodes quarantine n2");
        await CompareIdsAsync();

        nodes[2].Start();
        await LevelIsAsync(Protocol.FeatureLevels.Supported);
        await AskAsync("nodes release n2");

        foreach (var node in nodes)
        {
            await UntilAsync($"{node.Name} to show the memory fault from the outbox", async () =>
                (await node.IncidentsAsync())?.Count(one => one.Id > known && one.Kind == EventKind.MemoryFault) == 1
            );
        }

        Task LevelIsAsync(int level) =>
            UntilAsync($"level {level}", async () => (await First.StatusAsync())?.FeatureLevel.Level == level);

        async Task CompareIdsAsync()
        {
            var now = (await First.IncidentsAsync()).ShouldNotBeNull();
            now.Where(one => one.Id <= known).Select(one => one.Id).ShouldBe(before.Select(one => one.Id));
        }
    }

    [Fact]
    public async Task Restore_ShowsWhatTheReleaseShowed()
    {
        await RestoreOfflineAsync(At("n1/data/ledger.db"));

        await StartAndCompareAsync();
    }

    [Fact]
    public async Task StartAndRestore_NewerSchema_AreRefused()
    {
        StoredLog.Read(First); // Also loads SQLite.
        var ledger = At("n1/data/ledger.db");
        using (var connection = new SqliteConnection($"Data Source={ledger};Pooling=false"))
        {
            connection.Open();
            using var command = new SqliteCommand("UPDATE meta SET schema_version = 999", connection);
            command.ExecuteNonQuery();
        }

        var before = File.ReadAllBytes(ledger);
        var start = await Rasd.RunAsync(First.Arguments());
        First.Data = At("restored");
        var restore = await Rasd.RunAsync([.. First.Arguments(), "--restore", ledger]);

        foreach (var (status, output) in new[] { start, restore })
        {
            string.Join('\n', output).ShouldContain("schema 999 and was not changed");
            status.ShouldBe(1);
        }

        File.ReadAllBytes(ledger).SequenceEqual(before).ShouldBeTrue();
        Directory.GetFiles(First.Data, "ledger.db*").ShouldBeEmpty();
    }

    public void Dispose()
    {
        Array.ForEach(nodes, node => node.Dispose());
        Directory.Delete(folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    // Later builds may add members.
    private static void ShouldInclude(JsonNode? actual, JsonNode? expected)
    {
        if (expected is null)
        {
            actual.ShouldBeNull(actual?.GetPath());
            return;
        }

        actual.ShouldNotBeNull(expected.GetPath());
        switch (expected)
        {
            case JsonObject members:
                foreach (var (name, value) in members.Where(member => !ProcessLocal.Contains(member.Key)))
                {
                    ShouldInclude(actual[name], value);
                }

                break;
            case JsonArray items:
                actual.AsArray().Count.ShouldBe(items.Count, expected.GetPath());
                foreach (var (index, item) in items.Index())
                {
                    ShouldInclude(actual[index], item);
                }

                break;
            default:
                actual.ToString().ShouldBe(expected.ToString(), expected.GetPath());
                break;
        }
    }

    protected async Task RestoreOfflineAsync(string path)
    {
        First.Data = At("restored");
        var (status, output) = await Rasd.RunAsync([.. First.Arguments(), "--restore", path]);
        status.ShouldBe(0, string.Join('\n', output));
    }

    // Alone, n1 has no quorum, so it can show only what it stored.
    protected async Task StartAndCompareAsync()
    {
        First.Start();
        await UntilAsync("n1 to answer", async () => await First.IncidentsAsync() is { Count: > 0 });

        await CompareAsync("incidents.json", "events list --count 1000", "incidents");
        await CompareAsync("audit.json", "audit", "acts");
        await CompareAsync(
            "status.json",
            "status",
            "handlers",
            "cluster",
            "topology_digest",
            "map_version",
            "commit_index",
            "outbox_count",
            "group"
        );
    }

    protected async Task<string> AskAsync(string command)
    {
        var run = await Rasctl.RunAsync(First.TopologyPath, $"{command} --node n1 --timeout 30000".Split(' '));
        run.Status.ShouldBe(0, run.Error);
        return run.Out;
    }

    protected async Task CompareAsync(string file, string command, params string[] members)
    {
        var (actual, expected) = (
            JsonNode.Parse(await AskAsync($"{command} --json"))!,
            JsonNode.Parse(File.ReadAllText(At(file)))!
        );
        foreach (var member in members)
        {
            expected.AsObject().ContainsKey(member).ShouldBeTrue(member);
            ShouldInclude(actual[member], expected[member]);
        }
    }

    protected async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        var holds = false;
        await new Wait(RealCluster.Patience, 100).TryAsync(async () =>
            (holds = await condition()) || nodes.Any(node => node.HasFailed)
        );
        if (!holds)
        {
            Assert.Fail(
                $"Gave up waiting for {what}:\n{string.Join('\n', nodes.SelectMany(node => node.Log().TakeLast(20)))}"
            );
        }
    }

    protected string At(string name) => Path.Combine(folder, name);
}
