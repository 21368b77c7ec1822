using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Reads history.db, in which releases 0.3.0 and 0.4.0 kept boots and outages.</summary>
internal static class HistoryFile
{
    private const int RowsPerPart = 512;

    public static string PathIn(string folder) => Path.Combine(folder, "history.db");

    /// <summary>The file as the messages that those releases put in a backup.</summary>
    public static IEnumerable<V1.HistoryPart> Read(string path)
    {
        using var database = SqliteConnection.Open(path, create: false, ArchiveFile.BusyTimeout);
        var summary = database
            .Statement("SELECT * FROM extent")
            .First(static row => new V1.HistorySummary
            {
                Cluster = row.Text(1),
                LogIndex = row.Long(2),
                NewestUnixMs = row.Long(3),
                CompleteFromUnixMs = row.Long(4),
                GapFromUnixMs = row.Long(5),
                GapUntilUnixMs = row.Long(6),
            });
        yield return new() { Summary = summary ?? throw new FormatException("table extent is empty") };

        var boots = database.Statement("SELECT *, 0 FROM boots").Rows(HistoryTables.ReadBoot);
        foreach (var chunk in boots.Chunk(RowsPerPart))
        {
            yield return new() { Boots = { chunk.Select(HistoryMessages.Of) } };
        }

        var lostJobs =
            database.Number("SELECT count(*) FROM sqlite_schema WHERE name = 'lost_jobs'") > 0
                ? "(SELECT count FROM lost_jobs WHERE lost_jobs.id = outages.id)"
                : "0";
        var outages = database.Statement($"SELECT *, {lostJobs}, 0 FROM outages").Rows(HistoryTables.ReadOutage);
        foreach (var chunk in outages.Chunk(RowsPerPart))
        {
            yield return new() { Outages = { chunk.Select(HistoryMessages.Of) } };
        }
    }
}
