using System.Globalization;
using System.Text.Json.Nodes;
using Grpc.Net.Client;

namespace ClusterRas.Daemon.Tests;

public sealed class LedgerBackupTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task Backup_Verify_Damage_Restore()
    {
        await cluster.StartAsync();
        var node = cluster[3];
        await cluster.AckedAsync(cluster[2].Kernel.Tell(RealCluster.Panic(1)));
        var known = await cluster.SameOnAllAsync("the panic", all => all is [{ AckedCount: > 0 }]);
        var (backup, damaged) = (Path.Combine(cluster.Folder, "ras.db"), Path.Combine(cluster.Folder, "damaged.db"));

        await ExpectAsync(0, "The ledger of n3 is intact", "verify", "--node", "n3");
        await ExpectAsync(0, "Saved the ledger of n3", "backup", backup, "--node", "n3");
        await ExpectAsync(2, "already exists", "backup", backup);
        await ExpectAsync(2, "belongs to a node's ledger", "backup", Path.Combine(node.Data, "ledger.db"), "--force");
        await ExpectAsync(0, "\"intact\":true", "verify", backup, "--json");
        await ExpectAsync(2, "Cannot read", "verify", damaged);

        cluster[1].Kill();
        cluster[2].Kill();
        await node.StopAsync();
        node.Start();
        await cluster.UntilAsync("n3 answers", node.StatusAsync);
        await ExpectAsync(1, "was not replaced", "backup", backup, "--force", "--node", "n3");
        await ExpectAsync(1, "n3 had no master", "backup", backup + ".alone", "--node", "n3");
        await ExpectAsync(1, "n3 had no master", "verify", backup + ".alone");

        File.Delete(Path.Combine(cluster[1].Data, "archive.db-wal"));
        await File.WriteAllTextAsync(Path.Combine(cluster[1].Data, "archive.db"), new string('x', 8192));
        await ExpectAsync(1, "the ledger is intact, but archive.db is not", "verify", cluster[1].Data);
        cluster[2].Data = Path.Combine(cluster.Folder, "other");
        var (_, text) = await Rasd.RunAsync([.. cluster[2].Arguments(), "--restore", backup]);
        text.ShouldContain(line => line.Contains("a backup of n3, not of n2"));
        await node.StopAsync();
        File.Copy(backup, damaged);
        Overwrite(damaged);
        Overwrite(Path.Combine(node.Data, "ledger.db"));
        await ExpectAsync(1, "checksum does not match", "verify", damaged);
        await ExpectAsync(1, "is damaged", "verify", node.Data);

        Directory.Delete(node.Data, recursive: true);
        (await Rasd.RunAsync([.. node.Arguments(), "--restore", damaged])).Status.ShouldBe(1);
        (await Rasd.RunAsync([.. node.Arguments(), "--restore", backup])).Status.ShouldBe(0);

        // Alone, it can only know the incident from the backup.
        node.Start();
        await cluster.SameOnAllAsync("the restored panic", all =>
            all is [{ AckedCount: > 0 } one] && one.Id == known[0].Id
        );
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task Backup_HoldsTheTextsInAPeersPack_AndCountsThoseThatAreLost()
    {
        await cluster.StartAsync();
        var (node, backup) = (cluster[3], Path.Combine(cluster.Folder, "ras.db"));
        var id = await SampleCrash.PanicAsync(cluster, cluster[2]);
        await RunAsync("events", "attach", id, SampleCrash.Save(cluster, pid: 11), "--node", "n3");
        var log = await RunAsync("events", "cat", id, "kernel-log", "--node", "n3");
        var attachments = (await node.IncidentAsync(ulong.Parse(id, CultureInfo.InvariantCulture)))!.Attachments;
        var texts = new StoreTextsRequest();
        using var peer = GrpcChannel.ForAddress(
            $"http://{cluster[1].Node.Dies[0].Grpc}",
            new() { HttpHandler = Wire.DirectChannel.CreateHandler() }
        );
        var store = new Attachments.AttachmentsClient(peer);
        foreach (var attachment in attachments)
        {
            texts.Texts.Add((await store.GetTextAsync(new() { Sha256 = attachment.Sha256 })).Text);
        }

        var whole = Path.Combine(cluster.Folder, "whole.db");
        await ExpectAsync(0, "with the archive and 2 attachment texts", "backup", whole, "--node", "n3");
        await ReplaceAsync(cluster[2]);
        Directory.GetFiles(Texts(cluster[2])).ShouldNotBeEmpty("health lets the next server be replaced");

        foreach (var folder in cluster.Nodes.Select(Texts).Where(Directory.Exists))
        {
            Directory.Delete(folder, recursive: true);
        }

        await ExpectAsync(1, "it lacks 2 of the attachment texts", "backup", backup, "--node", "n3");
        await ExpectAsync(1, "\"text_count\":0,\"missing_text_count\":2", "verify", backup, "--json");
        await ExpectAsync(1, "is intact but incomplete", "verify", backup);
        await ExpectAsync(1, "it lacks 2 of the attachment texts", "verify", "--node", "n3");

        string[] rotate = ["backup", cluster.Folder, "--keep=1", "--node=n3"];
        await ExpectAsync(1, "no older backup was deleted", rotate);
        var series = Directory.GetDirectories(cluster.Folder, "n3-*").ShouldHaveSingleItem();
        File.Move(Path.Combine(series, "incomplete.db"), Path.Combine(series, "accepted.db"));
        await ExpectAsync(0, "accepted.db accepts this loss", rotate);
        await ExpectAsync(1, "it has 2 of the attachment texts", "backup", whole, "--force", "--node", "n3");
        await ExpectAsync(0, "is intact: ", "verify", whole);
        await ExpectAsync(0, "\"history\":false", "backup", backup + ".small", "--ledger-only", "--json");
        await ExpectAsync(1, "it has only the ledger", "verify", backup + ".small");
        await ExpectAsync(0, "is intact: ", "verify", backup + ".small", "--ledger-only");

        await store.StoreTextsAsync(texts);
        Directory.GetFiles(Texts(cluster[1]), "pack-*").ShouldHaveSingleItem();
        await ExpectAsync(0, "with the archive and 2 attachment texts", "backup", backup, "--force", "--node", "n3");

        cluster.Nodes.ToList().ForEach(one => one.Kill());
        Directory.Delete(node.Data, recursive: true);
        (await Rasd.RunAsync([.. node.Arguments(), "--restore", backup])).Status.ShouldBe(0);
        await ExpectAsync(0, "\"history\":false", "verify", node.Data, "--json");
        node.Start();
        await cluster.SameOnAllAsync("the restored panic", all => all.Any(one => one.Attachments.Count == 2));
        (await RunAsync("events", "cat", id, "kernel-log", "--node", "n3")).ShouldBe(log);

        static string Texts(RealNode of) => Path.Combine(of.Data, "attachments");

        async Task<string> RunAsync(params string[] arguments)
        {
            var run = await Rasctl.RunAsync(cluster.TopologyPath, [.. arguments, "--timeout", "30000"]);
            run.Status.ShouldBe(0, run.Error);
            return run.Out;
        }
    }

    [Fact]
    public async Task Backup_FailsIfTheArchiveCannotBeRead()
    {
        var backup = Path.Combine(cluster.Folder, "ras.db");
        Directory.CreateDirectory(Path.Combine(cluster[1].Data, "archive.db"));
        await cluster.StartAsync();
        await cluster.SaidAsync(cluster[1], "archive.db");

        await ExpectAsync(1, "n1 cannot read its archive", "backup", backup, "--node", "n1");
        await cluster.UntilAsync("another node's health says so", async () =>
            (await cluster[2].StatusAsync())?.Health.Problems.Any(one =>
                one is { NodeName: "n1", Code: "store_failed" }
            ) == true
        );
    }

    [Fact]
    public async Task Backup_RightAfterAnAck_HoldsItsIncident()
    {
        await cluster.StartAsync();
        var node = cluster[3];

        // The first call may be slow enough for the ledger's batch to be written anyway.
        await DownloadAsync(node, "before.db");
        await cluster.AckedAsync(node.Kernel.Tell(RealCluster.Panic(1)));
        var shown = (await node.StatusAsync())!.CommitIndex;
        var backup = await DownloadAsync(node, "after.db");

        var verified = await Rasctl.RunAsync(
            cluster.TopologyPath,
            ["ledger", "verify", backup, "--json", "--ledger-only"]
        );
        JsonNode.Parse(verified.Out)!["commit_index"]!.GetValue<ulong>().ShouldBeGreaterThanOrEqualTo(shown);
    }

    private async Task ReplaceAsync(RealNode node)
    {
        await node.StopAsync();
        Directory.Delete(node.Data, recursive: true);
        await cluster.StartAsync(node);
        await cluster.UntilAsync("it has caught up", async () =>
            await node.StatusAsync() is { HasAgeMs: true } status
            && status.Health.Problems.All(one => one.Code != "catching_up")
        );
    }

    private async Task<string> DownloadAsync(RealNode node, string name)
    {
        using var call = node.Operator.BackupLedger(new());
        using var file = File.Create(Path.Combine(cluster.Folder, name));
        while (await call.ResponseStream.MoveNext(CancellationToken.None))
        {
            await file.WriteAsync(call.ResponseStream.Current.Data.Memory);
        }

        return file.Name;
    }

    private static void Overwrite(string path)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
        RandomAccess.Write(file, new byte[4096], fileOffset: 3 * 4096);
    }

    private async Task ExpectAsync(int status, string text, params string[] arguments)
    {
        var run = await Rasctl.RunAsync(cluster.TopologyPath, ["ledger", .. arguments, "--timeout", "30000"]);
        (run.Out + run.Error).ShouldContain(text);
        run.Status.ShouldBe(status);
    }
}
