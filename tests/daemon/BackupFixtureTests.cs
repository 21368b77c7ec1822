using System.IO.Compression;
using System.Text.Json.Nodes;

namespace ClusterRas.Daemon.Tests;

/// <summary>The fixture of a release that has <c>rasctl ledger backup</c>; see tests/fixtures/README.md.</summary>
public abstract class BackupFixtureTests : ReleaseFixtureTests
{
    private readonly string options = "";

    protected BackupFixtureTests(string release)
        : base(release)
    {
        // Before 0.4.0 a backup had only the ledger.
        if (File.Exists($"{Backup}.gz"))
        {
            using var packed = new GZipStream(File.OpenRead($"{Backup}.gz"), CompressionMode.Decompress);
            using var file = File.Create(Backup);
            packed.CopyTo(file);
            options = " --ledger-only";
        }
    }

    /// <summary>Saved when n1 had no master, so it has exactly what the release showed.</summary>
    private string Backup => At("backup.db");

    /// <summary>One that the release called complete.</summary>
    protected virtual string CompleteBackup => Backup;

    [Fact]
    public async Task Backup_Verifies_AndAnOfflineRestoreShowsWhatTheReleaseShowed()
    {
        var verify = await Rasctl.RunAsync(First.TopologyPath, $"ledger verify {CompleteBackup}{options}".Split(' '));
        verify.Status.ShouldBe(0, verify.Out + verify.Error);

        await RestoreOfflineAsync(Backup);

        await StartAndCompareAsync();
    }

    [Fact]
    public async Task Backup_RestoresIntoRunningServers_WithEveryIncidentAndAuditEntry()
    {
        foreach (var node in Nodes)
        {
            node.Data = At($"{node.Name}/new");
            node.Start();
        }

        foreach (var node in Nodes)
        {
            await UntilAsync($"{node.Name} to know the master", async () =>
                await node.StatusAsync() is { Master.HasNode: true }
            );
        }

        // It restarts every server, which can take over a minute while the other releases' tests run.
        string[] restore = [Programs.Rasctl, "ledger", "restore", Backup, "--topology", First.TopologyPath];
        (await Command.RunAsync([.. restore, "--timeout", "60s"], limit: TimeSpan.FromMinutes(5))).EnsureSuccess();

        await ShouldKeepAsync("incidents", "events list", "incidents", "id", "victim", "kind", "signature");
        await ShouldKeepAsync("audit", "audit", "acts", "log_index", "act", "by", "why");
    }

    /// <summary>The restored cluster goes on, so it may have more items, and may have closed incidents.</summary>
    private async Task ShouldKeepAsync(string file, string command, string list, params string[] members)
    {
        var shown = Items(await File.ReadAllTextAsync(At($"{file}.json")));
        shown.ShouldNotBeEmpty();
        shown.Except(Items(await AskAsync($"{command} --count 1000 --json"))).ShouldBeEmpty();

        List<string> Items(string json) =>
            [
                .. JsonNode.Parse(json)![list]!
                    .AsArray()
                    .Select(item => string.Join(' ', members.Select(member => item![member]))),
            ];
    }
}
