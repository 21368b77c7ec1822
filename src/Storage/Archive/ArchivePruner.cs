using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Drops what is beyond the archive's limits, and notes that in its summary. Incidents of the working set stay.</summary>
/// <param name="rowsMax">It stops after about so many rows, because the write-ahead log needs room for each.</param>
internal sealed class ArchivePruner(ArchiveTransaction transaction, ArchiveLimits limits, long rowsMax)
{
    /// <summary>Of each family, the first incident and so many of the newest are no repeats.</summary>
    private const int NewestKept = 10;

    /// <summary>One round drops this part of the rows.</summary>
    private const int RoundDivisor = 20;

    /// <summary>With its other rows and indexes, an incident takes about this multiple of its entries.</summary>
    private const int IncidentOverhead = 2;

    private const string KeptIncidentBytes =
        "SELECT sum(length(entries)) FROM temp.working_set CROSS JOIN stories USING(id)";
    private const string Closed = "NOT ongoing AND id NOT IN (SELECT id FROM temp.working_set)";
    private const string WithText = "id IN (SELECT incident FROM texts)";

    /// <summary>The times of the rows that can be dropped, from ?1 and before ?2.</summary>
    private const string Times = $"""
        (SELECT ifnull(opened_ms, 0) AS at FROM incidents WHERE {Closed} UNION ALL SELECT ifnull(unix_ms, 0) FROM acts
            UNION ALL SELECT start_ms FROM boots) WHERE at >= ?1 AND at < ?2
        """;

    private readonly SqliteConnection database = transaction.Database;
    private readonly V1.ArchiveExtent extent = transaction.Summary.Archive;
    private long rowsDropped;

    /// <summary>There may be more to drop, in another transaction.</summary>
    public bool IsExhausted => rowsDropped >= rowsMax;

    private long Bytes =>
        (database.Number("PRAGMA page_count") - database.Number("PRAGMA freelist_count") ?? 0) * LedgerFiles.PageBytes;

    public static void NoteDropped(V1.ArchiveExtent extent, long count, long fromUnixMs, long untilUnixMs)
    {
        extent.DroppedFromUnixMs =
            extent.DroppedCount > 0 ? Math.Min(extent.DroppedFromUnixMs, fromUnixMs) : fromUnixMs;
        extent.DroppedUntilUnixMs = Math.Max(extent.DroppedUntilUnixMs, untilUnixMs);
        extent.DroppedCount += count;
    }

    /// <summary>Call it first. These incidents are still listed and can get new evidence, so the archive must keep up with them.</summary>
    public void Keep(IEnumerable<long> workingSet)
    {
        database.Execute(
            "CREATE TEMP TABLE IF NOT EXISTS working_set(id INTEGER PRIMARY KEY); DELETE FROM temp.working_set"
        );
        database
            .Statement("INSERT INTO temp.working_set SELECT value FROM json_each(?1)")
            .Bind(1, $"[{string.Join(',', workingSet)}]")
            .Run();
    }

    /// <summary>Call it about once an hour. A clock that has jumped ahead then erases a day's worth each time, not everything.</summary>
    public static void NotePresent(V1.ArchiveExtent extent, long nowUnixMs)
    {
        var known = extent.PresentUnixMs > 0 ? extent.PresentUnixMs : extent.LastUnixMs;
        extent.PresentUnixMs = known > 0 ? Math.Min(nowUnixMs, known + TimeSpan.MillisecondsPerDay) : 0;
    }

    public void DropOld()
    {
        var keptFrom = extent.PresentUnixMs - (limits.Days * TimeSpan.MillisecondsPerDay);
        if (TryDropOldest(rowsMax, keptFrom))
        {
            return;
        }

        DropBefore(keptFrom);

        // A late report is judged by the maintenance of its own time.
        var longOver = extent.PresentUnixMs - (7 * TimeSpan.MillisecondsPerDay);
        database.Statement("DELETE FROM maintenance WHERE until_ms < ?1").Bind(1, longOver).Run();
    }

    public void DropSurplus()
    {
        // What cannot be dropped does not count, or it would push out everything else.
        var keptBytes = Bytes > limits.Bytes ? IncidentOverhead * database.Number(KeptIncidentBytes) ?? 0 : 0;
        while (!IsExhausted && Bytes - keptBytes > limits.Bytes && (DropRepeats() || DropOldest())) { }

        while (!IsExhausted && TextsExceed("texts", divisor: 1))
        {
            // A fault on thousands of nodes, each with its collector, must not erase the logs of crashes.
            var conditions = $"texts JOIN incidents ON id = incident WHERE kind = {(int)EventKind.Condition}";
            var surplus =
                Repeats(WithText) is [_, ..] repeats ? repeats
                : TextsExceed(conditions, divisor: 2) ? OldestIn(conditions)
                : OldestIn("texts");
            surplus.ForEach(transaction.Incidents.DropTexts);
            rowsDropped += surplus.Count;
        }
    }

    /// <summary>Whether these texts take more than this part of a limit.</summary>
    private bool TextsExceed(string texts, int divisor) =>
        database
            .Statement($"SELECT count(*), total(size) FROM {texts}")
            .First(row => row.Long(0) > limits.TextCount / divisor || row.Long(1) > limits.TextBytes / divisor);

    /// <summary>One round of the oldest incidents that have one of these texts.</summary>
    private List<long> OldestIn(string texts)
    {
        var count = RoundOf(database.Number($"SELECT count(DISTINCT incident) FROM {texts}"));
        return database
            .Statement($"SELECT DISTINCT incident FROM {texts} ORDER BY incident LIMIT ?1")
            .Bind(1, count)
            .Numbers();
    }

    private long RoundOf(long? rows) => Math.Min(rowsMax, 1 + ((rows ?? 0) / RoundDivisor));

    private bool DropRepeats()
    {
        var repeats = Repeats(Closed);
        foreach (var id in repeats)
        {
            var opened = database.Statement("SELECT opened_ms FROM incidents WHERE id = ?1").Bind(1, id).Number() ?? 0;
            NoteDropped(extent, 1, opened, opened);
            transaction.Incidents.Delete(id);
        }

        rowsDropped += repeats.Count;
        return repeats.Count > 0;
    }

    /// <summary>One round of the oldest repeats. If there are none, a node that has most incidents repeats itself.</summary>
    private List<long> Repeats(string scope)
    {
        var families = Counts("family", scope);
        var total = families.Sum(static one => one.Count);
        if (Surplus("family", scope, families, RoundOf(total)) is [_, ..] repeats)
        {
            return repeats;
        }

        return Counts("node", scope) is [var largest, _, ..] && largest.Count > total / 2
            ? Surplus("node", scope, [largest], RoundOf(total))
            : [];
    }

    /// <summary>Largest first.</summary>
    private List<(long Key, long Count)> Counts(string column, string scope) =>
        [
            .. database
                .Statement($"SELECT {column}, count(*) FROM incidents WHERE {scope} GROUP BY {column} ORDER BY 2 DESC")
                .Rows(static row => (row.Long(0), row.Long(1))),
        ];

    /// <summary>Cuts the largest groups to one size, at which they lose about the wanted number.</summary>
    private List<long> Surplus(string column, string scope, List<(long Key, long Count)> groups, long wanted)
    {
        var (size, sum, taken) = (NewestKept + 1L, 0L, 0);
        for (; taken < groups.Count && groups[taken].Count > size; taken++)
        {
            sum += groups[taken].Count;
            size = Math.Max(NewestKept + 1, (sum - wanted) / (taken + 1));
        }

        var query = $"SELECT id FROM incidents WHERE {column} = ?1 AND {scope} ORDER BY id LIMIT ?2 OFFSET 1";
        return
        [
            .. groups
                .Take(taken)
                .SelectMany(one =>
                    database.Statement(query).Bind(1, one.Key).Bind(2, Math.Max(0, one.Count - size)).Numbers()
                ),
        ];
    }

    private bool DropOldest()
    {
        var all = database.Statement($"SELECT count(*) FROM {Times}").Bind(1, extent.KeptFromUnixMs);
        return TryDropOldest(RoundOf(all.Bind(2, long.MaxValue).Number()), long.MaxValue);
    }

    /// <returns>False: fewer rows are older than the time, and none was dropped.</returns>
    private bool TryDropOldest(long count, long beforeUnixMs)
    {
        var last = database
            .Statement($"SELECT at FROM {Times} ORDER BY at LIMIT 1 OFFSET ?3")
            .Bind(1, extent.KeptFromUnixMs)
            .Bind(2, beforeUnixMs)
            .Bind(3, count - 1)
            .Number();
        if (last is not { } time)
        {
            return false;
        }

        DropBefore(time + 1);
        extent.KeptFromUnixMs = time + 1;
        rowsDropped += count;
        return true;
    }

    private void DropBefore(long unixMs)
    {
        var changes = database.Number("SELECT total_changes()");
        var lastAct = database.Statement("SELECT max(id) FROM acts INDEXED BY acts_time WHERE unix_ms < ?1");
        extent.DroppedActIndex = Math.Max(extent.DroppedActIndex, lastAct.Bind(1, unixMs).Number() ?? 0);
        var dated = database.Statement($"SELECT id FROM incidents WHERE opened_ms < ?1 AND {Closed}");
        var old = dated.Bind(1, unixMs).Numbers();
        old.ForEach(transaction.Incidents.Delete);

        // Those of release 0.1.0 have no time, and are older than all that have one.
        if (old.Count > 0 || unixMs == 1)
        {
            var undated = database.Statement($"SELECT id FROM incidents WHERE opened_ms IS NULL AND {Closed}");
            undated.Numbers().ForEach(transaction.Incidents.Delete);
            database.Execute("DELETE FROM acts WHERE unix_ms IS NULL");
        }

        // The boot that was running then stays with its outages, so that the rates of the remaining period stay right.
        string[] drops =
        [
            "DELETE FROM acts WHERE unix_ms < ?1",
            $"{HistoryTables.RunningAt} DELETE FROM boots WHERE id IN "
                + "(SELECT boots.id FROM running JOIN boots USING(node) WHERE boots.id < running.id)",
            "DELETE FROM boots WHERE removed_ms < ?1",
            "DELETE FROM outages WHERE start_ms < ?1 AND boot_row NOT IN (SELECT id FROM boots)",
        ];
        Array.ForEach(drops, sql => database.Statement(sql).Bind(1, unixMs).Run());
        if (database.Number("SELECT total_changes()") > changes)
        {
            extent.KeptFromUnixMs = Math.Max(extent.KeptFromUnixMs, unixMs);
            transaction.Summary.CompleteFromUnixMs = Math.Max(transaction.Summary.CompleteFromUnixMs, unixMs);
        }
    }
}
