using System.Text;
using System.Text.Json.Nodes;
using ClusterRas.Protocol;
using ClusterRas.Storage;

namespace ClusterRas.Daemon.Tests;

/// <summary>The ledgers are at feature level 9; see tests/fixtures/README.md.</summary>
public sealed class Release050FixtureTests() : InventoryFixtureTests("0.5.0", "127.4.246", new(2027, 1, 8))
{
    private const string JournaledNote = "only-in-the-journal";

    protected override string CompleteBackup => At("complete-backup.db");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NotesOwnersAndKnownIssues_AreWhole(bool isRestored)
    {
        if (isRestored)
        {
            await RestoreOfflineAsync(At("backup.db"));
        }

        await StartAndCompareAsync();

        await CompareAsync("issues.json", "issues", "issues");
        var panic = JsonNode.Parse(await AskAsync("events list --kind panic --json"))!["incidents"]![0]!;
        ($"{panic["owner"]}", $"{panic["known_issue"]}").ShouldBe(("admin", "OPS-123"));
        panic["notes"]!.ToJsonString().ShouldContain("the-part-is-ordered");
    }

    // The release's tokens expire, so this reads the state that a server checks them against.
    [Fact]
    public void Revocations_OfEveryKind_AreInEachLedgerAndInTheBackup()
    {
        foreach (var stored in Nodes.Select(StoredLog.Read).Append(LedgerExport.ReadVerified(At("backup.db"))))
        {
            var revoked = new BackupLog(stored).State.Revocations;

            revoked.Holders.Keys.ShouldBe(["contractor"]);
            revoked.TokenSerials.ShouldBe(["5eed"]);
            (revoked.Serials.Count, revoked.Sessions.Total).ShouldBe((1, 1));
        }
    }

    [Fact]
    public async Task NoteThatIsOnlyInTheJournal_IsReplayed_AndCommitted()
    {
        var n2 = Nodes[1];
        var stored = Directory.GetFiles(n2.Data, "ledger.db*").SelectMany(NotesIn).ToList();
        var note = NotesIn(Path.Combine(n2.Data, "ledger.mark")).Except(stored).ShouldHaveSingleItem();

        // n3 never had the note, so it can come only from n2.
        n2.Start();
        Nodes[2].Start();

        await UntilAsync("n3 to show the note", async () =>
            (
                await Rasctl.RunAsync(n2.TopologyPath, "events", "list", "--kind=panic", "--json", "--node=n3")
            ).Out.Contains(note, StringComparison.Ordinal)
        );

        static IEnumerable<string> NotesIn(string path) =>
            File.ReadAllText(path, Encoding.Latin1)
                .Split(JournaledNote)
                .Skip(1)
                .Select(rest => JournaledNote + rest[..3]);
    }

    [Fact]
    public async Task KernelLogInTheSpool_IsAttachedWhole()
    {
        var spool = Path.Combine(First.Data, "spool");
        Directory.GetFiles(spool).ShouldHaveSingleItem();
        var incident = JsonNode.Parse(await File.ReadAllTextAsync(At("status.json")))!["members"]![2]!["open_incident"];

        foreach (var node in Nodes.Take(2))
        {
            node.Options.AddRange("--cluster-key", At("bundles/n1/cluster.key"));
            node.Start();
        }

        await UntilAsync("the log to be attached", async () =>
            await First.IncidentAsync((ulong)incident!) is { } found
            && found.Attachments.Any(one => one.Type == "kernel-log")
        );
        (await AskAsync($"events cat {incident} kernel-log")).ShouldContain(KernelLog);
        await UntilAsync("an empty spool", () => Task.FromResult(Directory.GetFiles(spool) is []));
    }

    [Fact]
    public async Task DataDirectories_Verify_WithTheirArchives()
    {
        foreach (var node in Nodes)
        {
            File.Exists(Path.Combine(node.Data, "archive.db")).ShouldBeTrue();
            var verify = await Rasctl.RunAsync(node.TopologyPath, "ledger", "verify", node.Data);
            verify.Status.ShouldBe(0, verify.Out + verify.Error);
        }
    }
}
