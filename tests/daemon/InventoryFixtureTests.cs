using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace ClusterRas.Daemon.Tests;

/// <summary>The ledgers are at feature level 8; see tests/fixtures/README.md.</summary>
public sealed class Release040FixtureTests() : InventoryFixtureTests("0.4.0", "127.4.248", new(2027, 1, 4));

/// <summary>The fixture of a release that has declared agents, jobs and attachment packs.</summary>
/// <param name="network">The first three bytes of its addresses.</param>
/// <param name="day">When it was written.</param>
public abstract class InventoryFixtureTests(string release, string network, DateOnly day)
    : SiteFixtureTests(release, $"{network}.101")
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task InventoryJobsHistoryAndTexts_AreWhole(bool isRestored)
    {
        Directory.GetFiles(At("n1/data/attachments"), "pack-*").ShouldNotBeEmpty();
        if (isRestored)
        {
            await RestoreOfflineAsync(At("backup.db"));
        }

        await StartAndCompareAsync();

        await CompareNodesAsync("nodes.json", "nodes --role agent");
        await CompareAsync("jobs.json", "events list --job 77", "incidents");
        await CompareAsync(
            "stats.json",
            $"stats --since {day:O} --until {day.AddDays(1):O}",
            "history_from_unix_ms",
            "failures",
            "panics",
            "lost_jobs"
        );
        var panic = JsonNode.Parse(File.ReadAllText(At("jobs.json")))!["incidents"]!
            .AsArray()
            .Single(one => $"{one!["kind"]}" == "panic")!;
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
            .ShouldBe([$"s1 {network}.9", $"c4 {network}.104", $"c5 {network}.105"]);
}
