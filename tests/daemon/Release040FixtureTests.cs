using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace ClusterRas.Daemon.Tests;

/// <summary>The ledgers are at feature level 8; see tests/fixtures/README.md.</summary>
public sealed class Release040FixtureTests() : SiteFixtureTests("0.4.0", "127.4.248.101")
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task InventoryJobsHistoryAndTexts_AreWhole(bool isRestored)
    {
        Directory.GetFiles(At("n1/data/attachments"), "pack-*").ShouldNotBeEmpty();
        if (isRestored)
        {
            First.Data = At("restored");
            var (status, output) = await Rasd.RunAsync([.. First.Arguments(), "--restore", At("backup.db")]);
            status.ShouldBe(0, string.Join('\n', output));
        }

        await StartAndCompareAsync();

        await CompareNodesAsync("nodes.json", "nodes --role agent");
        await CompareAsync("jobs.json", "events list --job 77", "incidents");
        await CompareAsync(
            "stats.json",
            "stats --since 2027-01-04 --until 2027-01-05",
            "history_from_unix_ms",
            "failures",
            "panics",
            "lost_jobs"
        );
        var panic = JsonNode.Parse(File.ReadAllText(At("jobs.json")))!["incidents"]![0]!;
        var notes = panic["attachments"]!
            .AsArray()
            .Where(one => $"{one!["name"]}".StartsWith("note", StringComparison.Ordinal))
            .ToList();
        notes.Count.ShouldBe(8);
        foreach (var note in notes)
        {
            var text = await AskAsync($"events cat {panic["id"]} {note!["type"]} --name {note["name"]}");
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text))).ShouldBe($"{note["sha256"]}");
        }
    }

    [Fact]
    public void InventoryFile_IsRead() =>
        Protocol
            .InventoryFile.Read(File.ReadAllText(At("inventory.txt")))
            .Select(node => $"{node.Name} {node.Addresses.Single().Host}")
            .ShouldBe(["s1 127.4.248.9", "c4 127.4.248.104", "c5 127.4.248.105"]);
}
