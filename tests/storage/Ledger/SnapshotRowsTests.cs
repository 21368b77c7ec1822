using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

public sealed class SnapshotRowsTests
{
    [Fact]
    public void Replace_StoresExactlyTheNewEntries_AndWritesOnlyTheDifference()
    {
        using var folder = new TestFolder();
        folder.Look();
        using var connection = SqliteConnection.Open(folder.Database, create: false, TimeSpan.Zero);
        connection.Execute("BEGIN");
        var prng = new Prng(1);
        Entry[] before = [];
        for (var round = 0; round < 300; round++)
        {
            // From empty to full. Some entries keep their index but differ in term or content.
            var density = prng.Below(5);
            Entry[] entries =
            [
                .. Enumerable
                    .Range(1, 12)
                    .Where(_ => prng.Chance(density, 4))
                    .Select(index => Text(index, prng.Chance(1, 8) ? 2 : 1, prng.Chance(1, 8) ? "b" : "a")),
            ];
            var changes = connection.Number("SELECT total_changes()");

            var hash = SnapshotRows.Replace(connection, [.. entries]);

            List<Entry> stored = [];
            var storedHash = ChainHash.Start;
            var rows = connection.Statement("SELECT log_index, term, payload FROM snapshot_entries ORDER BY 1");
            while (rows.Step())
            {
                stored.Add(LedgerCodec.Read(new(rows.Long(0)), new(rows.Long(1)), rows.Blob(2)));
                storedHash = storedHash.Then(stored[^1].Index, stored[^1].Term, rows.Blob(2));
            }

            stored.ShouldBe(entries);
            hash.ShouldBe(storedHash);
            (connection.Number("SELECT total_changes()") - changes).ShouldBe(
                entries.Except(before).Count() + before.Except(entries).Count()
            );
            before = entries;
        }
    }
}
