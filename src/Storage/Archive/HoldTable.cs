using System.Runtime.InteropServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage.Archive;

/// <summary>The <see cref="Hold"/> of each archived incident, so that a report need not replay the incidents.</summary>
/// <remarks>Each server derives it from its own incidents. It is in no backup, and is not copied to peers.</remarks>
internal sealed class HoldTable(SqliteConnection database)
{
    private const string Schema = """
        -- Column reach is the entry at which the hold and the time out of the scheduler had both ended.
        CREATE TABLE IF NOT EXISTS holds(node INTEGER NOT NULL, reach INTEGER NOT NULL, id INTEGER NOT NULL, kind INTEGER NOT NULL,
            cause TEXT NOT NULL, start_ms INTEGER NOT NULL, end_index INTEGER, end_ms INTEGER, dismissed INTEGER NOT NULL,
            scheduler BLOB NOT NULL, PRIMARY KEY(node, reach, id)) STRICT, WITHOUT ROWID;
        CREATE UNIQUE INDEX IF NOT EXISTS holds_id ON holds(id);
        """;

    /// <summary>Fills the table if it is new, or if release 0.5.0, which does not maintain it, may have written the archive last.</summary>
    public static void Ensure(SqliteConnection database)
    {
        var table = new HoldTable(database);
        if (table.Exists && ArchiveSchema.ReadSummary(database).Archive.FeatureLevel >= FeatureLevels.Outages)
        {
            return;
        }

        using var transaction = new ArchiveTransaction(database);
        database.Execute($"{Schema} DELETE FROM holds");
        foreach (var id in database.Statement("SELECT id FROM incidents WHERE NOT drill").Numbers())
        {
            if (transaction.Incidents.Find(id) is { } archived)
            {
                table.Put(archived.Incident);
            }
        }

        transaction.Commit();
    }

    public bool Exists => database.Number("SELECT count(*) FROM sqlite_schema WHERE name = 'holds'") > 0;

    public void Put(Incident incident)
    {
        var id = incident.Id.Index.Value;
        if (Hold.Of(incident) is not { Start.UnixMs: > 0 } hold)
        {
            Delete(id);
            return;
        }

        PackedRecord[] records =
        [
            .. hold.Scheduler.Select(static one => new PackedRecord(
                one.At.Index.Value,
                one.At.UnixMs,
                (int)one.State.Hold,
                (int)one.State.WaitsFor
            )),
        ];
        database
            .Statement("INSERT OR REPLACE INTO holds VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10)")
            .Bind(1, incident.Victim.Value)
            .Bind(2, hold is { IsDismissed: false, Reach: { } reach } ? reach.Index.Value : long.MaxValue)
            .Bind(3, id)
            .Bind(4, (long)hold.Kind)
            .Bind(5, hold.Cause)
            .Bind(6, hold.Start.UnixMs)
            .Bind(7, hold.End?.Index.Value)
            .Bind(8, hold.End?.UnixMs)
            .Bind(9, hold.IsDismissed)
            .Bind(10, MemoryMarshal.AsBytes(records.AsSpan()))
            .Run();
    }

    public void Delete(long id) => database.Statement("DELETE FROM holds WHERE id = ?1").Bind(1, id).Run();

    /// <summary>All holds of the node's outages that end at or after a time, oldest first.</summary>
    public List<Hold> Since(NodeId node, long unixMs)
    {
        var (holds, firstStart) = (new List<Hold>(), long.MaxValue);
        var rows = database.Statement("SELECT * FROM holds WHERE node = ?1 ORDER BY reach DESC").Bind(1, node.Value);
        foreach (var hold in rows.Rows(Read))
        {
            if (
                hold is { IsDismissed: false, Reach: { } reach }
                && reach.UnixMs < unixMs
                && reach.Index.Value < firstStart
            )
            {
                break;
            }

            holds.Add(hold);
            firstStart = Math.Min(firstStart, hold.Start.Index.Value);
        }

        holds.Sort(static (left, right) => left.Start.Index.CompareTo(right.Start.Index));
        return holds.ConvertAll(hold => WithBoot(node, hold));
    }

    private static Hold Read(SqliteStatement row)
    {
        LogTime? end = row.LongOrNull(6) is { } index ? new(new(index), row.Long(7)) : null;
        var records = MemoryMarshal.Cast<byte, PackedRecord>(row.Blob(9).AsSpan()).ToArray();
        return new((HoldKind)row.Long(3), row.Text(4), new(new(row.Long(2)), row.Long(5)), end)
        {
            IsDismissed = row.Long(8) != 0,
            Scheduler =
            [
                .. records.Select(static one => new SchedulerRecord(
                    new(new(one.Index), one.UnixMs),
                    new((SchedulerHold)one.Hold, "", (OutageWait)one.WaitsFor)
                )),
            ],
        };
    }

    /// <summary>An incident may be closed before its node boots again, by an operator, or long after that, if it is reported late.</summary>
    private Hold WithBoot(NodeId node, Hold hold)
    {
        var isLate = hold.Kind is HoldKind.Failure or HoldKind.Repair && hold.End?.Index == hold.Start.Index;
        if (hold.End is not { } end || !(isLate || hold.IsDismissed))
        {
            return hold;
        }

        var boot = database
            .Statement(
                "SELECT id, start_ms FROM boots WHERE node = ?1 AND id > ?2 AND start_ms > ?3 ORDER BY id LIMIT 1"
            )
            .Bind(1, node.Value)
            .Bind(2, isLate ? 0 : hold.Start.Index.Value)
            .Bind(3, hold.Start.UnixMs)
            .First(static row => (LogTime?)new LogTime(new(row.Long(0)), row.Long(1)));
        return hold with
        {
            End = isLate ? end with { UnixMs = Math.Min(end.UnixMs, boot?.UnixMs ?? end.UnixMs) } : boot,
        };
    }

    private readonly record struct PackedRecord(long Index, long UnixMs, int Hold, int WaitsFor);
}
