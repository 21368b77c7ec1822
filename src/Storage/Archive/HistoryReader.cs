using ClusterRas.Fabric;
using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Queries the boots and outages of an archive.</summary>
public sealed class HistoryReader
{
    private readonly SqliteConnection database;
    private readonly V1.HistorySummary summary;
    private readonly DamageTracker damage;

    internal HistoryReader(SqliteConnection database, V1.HistorySummary summary, DamageTracker damage) =>
        (this.database, this.summary, this.damage) = (database, summary, damage);

    /// <summary>Where the statistics can begin; null: there are no rows.</summary>
    public long? Start() =>
        database.Number("SELECT min(start_ms) FROM boots") is { } oldest
            ? Math.Max(oldest, summary.CompleteFromUnixMs)
            : null;

    /// <summary>Each node's rows from the boot that was running at a time. Lazy: only one node's are in memory.</summary>
    public IEnumerable<(NodeId Node, NodeHistory History)> Since(long unixMs)
    {
        // An outage that was found at the next boot can be dated a little after that boot began.
        var from = unixMs - TimeSpan.MillisecondsPerDay;
        var running = database
            .Statement($"{HistoryTables.RunningAt} SELECT node, id FROM running ORDER BY node")
            .Bind(1, from)
            .Rows(static row => (Node: new NodeId((int)row.Long(0)), Boot: row.Long(1)));
        return running.Select(one => (one.Node, Of(one.Node, one.Boot)));
    }

    public NodeHistory Of(NodeId node, long firstBoot = long.MinValue)
    {
        var history = new NodeHistory();
        var boots = database.Statement("SELECT * FROM boots WHERE node = ?1 AND id >= ?2 ORDER BY id");
        history.Boots.AddRange(boots.Bind(1, node.Value).Bind(2, firstBoot).Rows(Boot).OfType<BootRow>());
        var outages = database.Statement(
            "SELECT * FROM outages WHERE node = ?1 AND boot_row >= ?2 ORDER BY boot_row, id"
        );
        history.Outages.AddRange(outages.Bind(1, node.Value).Bind(2, firstBoot).Rows(Outage).OfType<OutageRow>());
        return history;
    }

    /// <summary>When one of these nodes first failed with a signature; null: none has.</summary>
    public long? FirstSeen(string signature, Func<NodeId, bool> includes) =>
        database
            .Statement("SELECT * FROM outages WHERE signature <> '' AND signature = ?1 ORDER BY start_ms")
            .Bind(1, signature)
            .Rows(HistoryTables.ReadOutage)
            .Where(outage => outage.IsFailure && includes(outage.Node))
            .Select(static outage => (long?)outage.StartUnixMs)
            .FirstOrDefault();

    private BootRow? Boot(SqliteStatement row)
    {
        var boot = HistoryTables.TryReadBoot(row);
        if (boot is null)
        {
            damage.Note(V1.ArchiveTable.Boots, row.Long(0));
        }

        return boot;
    }

    private OutageRow? Outage(SqliteStatement row)
    {
        var outage = HistoryTables.ReadOutage(row);
        if (Enum.IsDefined(outage.Kind))
        {
            return outage;
        }

        damage.Note(V1.ArchiveTable.Outages, outage.Id);
        return null;
    }
}
