using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage.Archive;

/// <summary>Reads and writes the rows of boots and outages.</summary>
internal sealed class HistoryTables(SqliteConnection database)
{
    /// <summary>For each node, the boot that was running at time ?1, or else its first.</summary>
    public const string RunningAt = """
        WITH running AS MATERIALIZED (
            SELECT node, ifnull(max(id) FILTER (WHERE start_ms < ?1), min(id)) AS id FROM boots GROUP BY node)
        """;

    private const string IntoBoots = "INTO boots VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)";

    public static BootRow ReadBoot(SqliteStatement row) =>
        new(
            row.Long(0),
            new((int)row.Long(1)),
            new(LedgerSchema.ReadId(row.Text(2))),
            row.Long(3),
            row.LongOrNull(4),
            row.IsNull(5) ? null : new(row.Text(5), unchecked((ulong)row.Long(6)), row.Text(7), row.Text(8))
        )
        {
            Changed = row.Long(9),
        };

    /// <summary>Null: the row is damaged.</summary>
    public static BootRow? TryReadBoot(SqliteStatement row)
    {
        try
        {
            return ReadBoot(row);
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            return null;
        }
    }

    public static OutageRow ReadOutage(SqliteStatement row) =>
        new(
            row.Long(0),
            new((int)row.Long(1)),
            row.Long(2),
            row.Long(3) != 0,
            row.Long(4),
            (OutageKind)row.Long(5),
            row.Long(6) != 0,
            row.Text(7),
            row.Text(8)
        )
        {
            LostJobs = (int)row.Long(9),
            Changed = row.Long(10),
        };

    /// <summary>A node's boots as of an entry, newest first and without damaged rows. Lazy.</summary>
    public IEnumerable<BootRow> BootsOf(NodeId node, long upTo)
    {
        var rows = database
            .Statement("SELECT * FROM boots WHERE node = ?1 AND id <= ?2 ORDER BY id DESC")
            .Bind(1, node.Value)
            .Bind(2, upTo);
        foreach (var boot in rows.Rows(TryReadBoot).OfType<BootRow>())
        {
            yield return boot;
        }
    }

    public OutageRow? FindOutage(long id) =>
        database.Statement("SELECT * FROM outages WHERE id = ?1").Bind(1, id).First(row => (OutageRow?)ReadOutage(row));

    public void Put(BootRow boot) => Write(boot, $"INSERT OR REPLACE {IntoBoots}");

    /// <summary>Like <c>Put</c>, but an existing row gets only its details, so its index stays as it is.</summary>
    public void Describe(BootRow boot) =>
        Write(
            boot,
            $"INSERT {IntoBoots} ON CONFLICT DO UPDATE SET kernel = ?6, taint = ?7, model = ?8, firmware = ?9, changed = ?10"
        );

    /// <param name="stored">The row as the table has it; null: unknown, or there is none.</param>
    public void Put(OutageRow outage, OutageRow? stored = null)
    {
        if (stored is not { } known || known with { Kind = outage.Kind, Changed = outage.Changed } != outage)
        {
            Replace(outage);
            return;
        }

        database
            .Statement("UPDATE outages SET kind = ?2, changed = ?3 WHERE id = ?1")
            .Bind(1, outage.Id)
            .Bind(2, (long)outage.Kind)
            .Bind(3, outage.Changed)
            .Run();
    }

    private void Write(BootRow boot, string sql) =>
        database
            .Statement(sql)
            .Bind(1, boot.Id)
            .Bind(2, boot.Node.Value)
            .Bind(3, LedgerSchema.Spell(boot.Boot.Value))
            .Bind(4, boot.StartUnixMs)
            .Bind(5, boot.RemovedUnixMs)
            .Bind(6, boot.Details?.Kernel)
            .Bind(7, unchecked((long?)boot.Details?.Taint))
            .Bind(8, boot.Details?.Model)
            .Bind(9, boot.Details?.Firmware)
            .Bind(10, boot.Changed)
            .Run();

    private void Replace(OutageRow outage) =>
        database
            .Statement("INSERT OR REPLACE INTO outages VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)")
            .Bind(1, outage.Id)
            .Bind(2, outage.Node.Value)
            .Bind(3, outage.BootRowId)
            .Bind(4, outage.IsOtherBoot)
            .Bind(5, outage.StartUnixMs)
            .Bind(6, (long)outage.Kind)
            .Bind(7, outage.InMaintenance)
            .Bind(8, outage.Signature)
            .Bind(9, outage.Cause)
            .Bind(10, outage.LostJobs)
            .Bind(11, outage.Changed)
            .Run();
}
