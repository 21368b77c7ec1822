using System.Formats.Tar;
using System.IO.Compression;
using Grpc.Core;

namespace ClusterRas.Daemon.Tests;

[Collection<Serial>]
public sealed class AttachmentTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 5);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task ALog_GivesTheCause_SurvivesTheMasterThatCollectedIt_AndIsExported()
    {
        var tls = await TlsFiles.StartAsync(cluster);
        var master = await cluster.MasterAsync();
        var others = cluster.Nodes.Except([master]).ToList();
        var first = await SampleCrash.PanicAsync(cluster, others[0]);
        var second = await SampleCrash.PanicAsync(cluster, others[1]);
        (await RunAsync(master, "events", "show", first)).ShouldMatch("missing +stack trace: ");
        await RunAsync(master, "events", "attach", first, SampleCrash.Save(cluster, pid: 11));
        await RunAsync(master, "events", "attach", second, SampleCrash.Save(cluster, pid: 22));

        master.Kill();

        var incidents = await cluster.SameOnAllAsync("the attachments", all =>
            all.Sum(one => one.Attachments.Count) == 4
        );
        var digests = incidents.SelectMany(one => one.Attachments).Select(one => one.Sha256).Distinct().ToList();
        await cluster.UntilAsync("three live nodes hold each text again", async () =>
        {
            var held = new List<string>();
            foreach (var node in others)
            {
                // With digests, a server sends only the texts that it has itself.
                using var call = node.Texts.ExportTexts(new() { Sha256 = { digests } }, RealNode.Soon);
                held.AddRange(await call.ResponseStream.ReadAllAsync().Select(text => text.Sha256).ToListAsync());
            }

            return digests.TrueForAll(digest => held.Count(one => one == digest) >= 3);
        });
        Directory.Delete(
            Directory.CreateDirectory(Path.Combine(others[3].Data, "attachments")).FullName,
            recursive: true
        );
        var shown = await RunAsync(others[3], "events", "show", second);
        shown.ShouldMatch("cause +.*NULL pointer dereference");
        shown.ShouldContain($"same crash on 2 nodes ({others[0].Name}, {others[1].Name}): incidents {second}, {first}");
        shown.ShouldContain("example_poll+0x114");
        shown.ShouldNotMatch("missing +stack trace");
        (await RunAsync(others[3], "events", "cat", second, "kernel-log")).ShouldSatisfyAllConditions(
            text => text.ShouldStartWith("[   80.000001] app[22]"),
            text => text.ShouldNotContain('\e')
        );
        (await RunAsync(others[3], "events", "crashes", "--json")).ShouldContain($"\"incidents\":[{second},{first}]");
        (await RunAsync(others[3], "audit")).ShouldMatch($"uploaded dmesg.txt for {others[1].Name}");

        var bundle = Path.Combine(cluster.Folder, "bundle.tar.gz");
        await RunAsync(others[3], "events", "export", first, "-o", bundle);
        await using var archive = new GZipStream(File.OpenRead(bundle), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, cluster.Folder, overwriteFiles: false);
        var files = Directory.GetFiles(Path.Combine(cluster.Folder, $"incident-{first}"));
        files.Length.ShouldBe(6);
        File.ReadAllText(files.Single(file => file.Contains("README"))).ShouldContain("user and job names");
        File.ReadAllText(files.Single(file => file.Contains("kernel-log"))).ShouldContain("PID: 11 ");

        Task<string> RunAsync(RealNode node, params string[] arguments) =>
            tls.RunAsync([.. arguments, "--credentials", tls.Admin, "--node", node.Name]);
    }

    [Fact]
    public async Task AHandlerOnAnotherNode_ReceivesTheCause_AndThatTheNodeIsDumping()
    {
        var store = Directory.CreateDirectory(Path.Combine(cluster.Folder, "crash"));
        var (script, note) = (Path.Combine(cluster.Folder, "handler"), Path.Combine(cluster.Folder, "note"));
        File.WriteAllText(script, $"echo \"$CLUSTERRAS_DUMPING $CLUSTERRAS_SIGNATURE $CLUSTERRAS_CAUSE\" >{note}");
        cluster[4].Options.AddRange(["--dump-dir", store.FullName, "--handler", $"note:panic:20000=/bin/sh {script}"]);
        await cluster.StartAsync();
        await cluster.UntilAsync("the handler is declared", async () =>
            await cluster[4].StatusAsync() is { Handlers.Count: 1, FeatureLevel.Level: >= 4 }
        );
        cluster[5].Freeze();
        await cluster.SaidAsync(cluster[4], "Silent of n5");
        var dump = store.CreateSubdirectory($"n5-{DateTime.UtcNow:yyyy-MM-dd-HH:mm:ss}").FullName;
        File.WriteAllText($"{dump}/vmcore-dmesg.txt", SampleCrash.Log(pid: 11));
        File.WriteAllText($"{dump}/vmcore-incomplete", "KDUMP");
        await cluster.UntilAsync("the dump is attached", async () =>
            (await cluster[4].Operator.ListIncidentsAsync(new(), RealNode.Soon)).Incidents.Any(one =>
                one is { Dumping: true, Signature.Length: > 0 }
            )
        );

        await cluster[2]
            .Programs.ReportAsync(
                new ReportRequest
                {
                    NodeName = "n5",
                    Kind = EventKind.Panic,
                    WindowMs = 35_000,
                }
            );

        await cluster.UntilAsync("the handler has run", () =>
            Task.FromResult(new FileInfo(note) is { Exists: true, Length: > 0 })
        );
        File.ReadAllText(note).ShouldMatch("^1 [0-9a-f]{16} BUG: kernel NULL pointer dereference");
    }

    [Theory]
    [InlineData("/dev/null", "it is empty")]
    [InlineData("/dev/zero", "larger than 16 MiB")]
    [InlineData("/bin/sh", "it is not text")]
    [InlineData("/", "it is a directory")]
    public async Task AFileThatIsNoLog_IsRefused(string path, string reason)
    {
        var run = await Rasctl.RunAsync(cluster.TopologyPath, "events", "attach", "1", path);

        run.Status.ShouldBe(2);
        run.Error.ShouldContain(reason);
    }
}
