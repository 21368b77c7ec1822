using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Writes archive.db, which holds every incident, audit entry and boot. It follows the ledger in the same directory.</summary>
/// <remarks>One thread at a time. Calls block, and each is one synced transaction. After an exception, open it again.</remarks>
public sealed class ArchiveFile : IDisposable
{
    internal static readonly TimeSpan BusyTimeout = TimeSpan.FromSeconds(1);

    private const int EntriesPerTransaction = 4096;

    // Dropping an incident can change a page in each of its tables and indexes.
    private const int WalBytesPerRow = 16 * LedgerFiles.PageBytes;

    private static readonly string NoCluster = LedgerSchema.Spell(UInt128.Zero);

    private readonly string folder;
    private SqliteConnection database;

    /// <summary>Opens the archive in a data directory, or creates an empty one.</summary>
    public ArchiveFile(string folder)
    {
        this.folder = folder;
        (database, Summary) = Connect(folder);
    }

    /// <summary>What is on disk. Do not change it.</summary>
    public V1.HistorySummary Summary { get; private set; }

    /// <summary>No rollback to release 0.4.0 is possible any more, so its tables and its history.db can go.</summary>
    public bool IsMigrated => Summary.Archive.FeatureLevel >= FeatureLevels.Archive;

    /// <summary>
    /// The cluster's <see cref="ProtocolOptions.ClosedIncidentsMax"/>, which determines what a snapshot may have dropped.
    /// </summary>
    public int ClosedMax { get; set; } = new ProtocolOptions().ClosedIncidentsMax;

    /// <summary>Receives warnings about files that were set aside and rows that a recovery has discarded.</summary>
    public Action<string> Warn { get; init; } = static _ => { };

    public static string PathIn(string folder) => Path.Combine(folder, "archive.db");

    /// <summary>The exception shows that the content is bad, not that the disk or a lock was in the way.</summary>
    public static bool IsDamage(Exception error) =>
        error
            is FormatException
                or InvalidDataException
                or InvalidProtocolBufferException
                or SqliteException { Code: SqliteCode.Corrupt or SqliteCode.NotADatabase };

    /// <summary>Renames a closed archive, so that the next one starts empty.</summary>
    /// <returns>Its new path.</returns>
    public static string SetAside(string folder, string reason)
    {
        var path = PathIn(folder);
        var target = FormattableString.Invariant($"{path}.{reason}-{DateTime.UtcNow:yyyyMMdd'T'HHmmssfff'Z'}");

        // The database goes first: SQLite discards a write-ahead log that it finds without one.
        foreach (var suffix in (ReadOnlySpan<string>)["", "-wal"])
        {
            if (File.Exists(path + suffix))
            {
                File.Move(path + suffix, target + suffix);
            }
        }

        File.Delete(path + "-shm");
        return target;
    }

    /// <summary>Archives some of the ledger's entries up to a committed one.</summary>
    /// <param name="recent">Entries that need not be read from the ledger.</param>
    /// <returns>False: there was nothing to do.</returns>
    public bool CatchUp(long commitIndex, RecentEntries? recent = null)
    {
        using var ledger = new LedgerTail(folder);
        if (ledger.Cluster == NoCluster)
        {
            return false;
        }

        Require(ledger.Cluster);
        var index = Summary.Archive.LogIndex;
        if (ledger.LastUpTo(Math.Min(commitIndex, Summary.LogIndex)) is { } last && IsForeign(last))
        {
            var held = ledger.StateAt(last.Index.Value).Entries.Append(last);
            Rewind(ledger, held.Where(IsForeign).Min(static entry => entry.Previous.Next.Value));
        }
        else if (ledger.FirstAfter(Summary.LogIndex, commitIndex) is { } next && next.Previous.Value < Summary.LogIndex)
        {
            // The log has skipped the archive's last entry, so that one is from lost history.
            Rewind(ledger, next.Previous.Next.Value);
        }
        else if (NextEntries(ledger, recent, commitIndex) is [_, ..] entries)
        {
            Change(transaction => new ArchiveRecorder(transaction).Apply(entries));
        }
        else if (ledger.SnapshotIndex > index)
        {
            Change(transaction => SkipToSnapshot(transaction, ledger));
        }
        else
        {
            return false;
        }

        if (IsMigrated)
        {
            LedgerRestore.DeleteDatabase(HistoryFile.PathIn(folder));
        }

        return true;
    }

    /// <param name="nowUnixMs">Null: only the size is checked.</param>
    /// <param name="workingSet">The incidents that the core still has.</param>
    /// <param name="freeBytes">The free space of a nearly full disk, to which all unused pages are then returned; null: there is room.</param>
    public void Prune(
        ArchiveLimits limits,
        long? nowUnixMs,
        IEnumerable<IncidentId>? workingSet = null,
        Func<long>? freeBytes = null
    )
    {
        if (nowUnixMs is { } now)
        {
            Change(transaction => ArchivePruner.NotePresent(transaction.Summary.Archive, now));
        }

        for (var hasMore = true; hasMore; )
        {
            Change(transaction =>
            {
                var (extent, damage) = (transaction.Summary.Archive, transaction.Damage);
                var stored = extent.Damaged.Where(damage.Exists).ToHashSet();
                var pruner = new ArchivePruner(transaction, limits, StepOf(freeBytes, WalBytesPerRow));
                pruner.Keep(workingSet?.Select(static id => id.Index.Value) ?? []);
                if (nowUnixMs is not null)
                {
                    pruner.DropOld();
                }

                pruner.DropSurplus();
                hasMore = pruner.IsExhausted;
                DamageTracker.RemoveFrom(extent, row =>
                    damage.Exists(row)
                        ? damage.IsSound(row)
                        : stored.Contains(row) || (row.UnixMs > 0 && row.UnixMs < extent.KeptFromUnixMs)
                );
            });
            if (freeBytes is not null)
            {
                Shrink(freeBytes);
            }
            else if (database.Number("PRAGMA page_count") * LedgerFiles.PageBytes > limits.Bytes * 1.1)
            {
                database.Execute("PRAGMA incremental_vacuum");
            }
        }
    }

    /// <summary>Lists the rows that a reader could not decode, if they are still there and still damaged.</summary>
    public void NoteDamaged(IEnumerable<V1.DamagedRow> rows) =>
        Change(transaction =>
        {
            foreach (var row in rows.Where(transaction.Damage.Exists))
            {
                transaction.Damage.Note(row.Table, row.Id);
            }
        });

    /// <summary>Records that no other server has a sound copy of these damaged rows.</summary>
    public void NoteLost(IEnumerable<V1.DamagedRow> rows, long nowUnixMs) =>
        Change(transaction =>
        {
            var listed = transaction.Summary.Archive.Damaged.Where(static row => row.LostUnixMs == 0);
            foreach (var row in listed.IntersectBy(rows.Select(DamagedRows.Key), DamagedRows.Key))
            {
                row.LostUnixMs = nowUnixMs;
            }
        });

    /// <inheritdoc cref="ArchiveRepair.From(Snapshot)"/>
    public void RepairFromLedger()
    {
        using var ledger = new LedgerTail(folder);
        var (index, term) = (Summary.Archive.LogIndex, Summary.Archive.Term);
        if (
            ledger.Cluster == Summary.Cluster
            && ledger.SnapshotIndex <= index
            && ledger.StateAt(index) is var state
            && state.LastTerm.Value == term
            && (ledger.SnapshotIndex == index || ledger.LastUpTo(index)?.Index.Value == index)
        )
        {
            Change(transaction => new ArchiveRepair(transaction).From(state));
        }
    }

    /// <inheritdoc cref="ArchiveRepair.From(IEnumerable{V1.HistoryPart})"/>
    public void Repair(IEnumerable<V1.HistoryPart> parts) =>
        Change(transaction => new ArchiveRepair(transaction).From(parts));

    /// <exception cref="SqliteException">The file is damaged.</exception>
    public void Verify()
    {
        if (ArchiveReader.FindDamage(folder) is { } damage)
        {
            throw new SqliteException(SqliteCode.Corrupt, 0, damage);
        }
    }

    /// <summary>Nothing else may be called until the import is disposed.</summary>
    /// <param name="after">The source sends the rows that changed after this entry.</param>
    public ArchiveImport BeginImport(long after) => new(database, after, summary => Summary = summary);

    /// <summary>Fills an empty archive.</summary>
    public void Import(IEnumerable<V1.HistoryPart> parts)
    {
        using var import = BeginImport(0);
        foreach (var part in parts)
        {
            import.Add(part);
        }

        import.Commit();
    }

    public void Dispose()
    {
        try
        {
            database.CheckpointAll();
        }
        catch (Exception error) when (error is SqliteException or ObjectDisposedException)
        {
            // The write-ahead log still holds it all.
        }

        database.Dispose();
    }

    private static (SqliteConnection, V1.HistorySummary) Connect(string folder)
    {
        var database = SqliteConnection.Open(PathIn(folder), create: true, BusyTimeout);
        try
        {
            database.Execute(
                "PRAGMA trusted_schema=OFF; PRAGMA synchronous=FULL; PRAGMA temp_store=MEMORY; PRAGMA journal_size_limit=16777216"
            );
            ArchiveSchema.Ensure(database);
            HoldTable.Ensure(database);
            return (database, ArchiveSchema.ReadSummary(database));
        }
        catch
        {
            database.Dispose();
            throw;
        }
    }

    /// <summary>How many items one transaction may change, so that its write-ahead log takes at most half of the free space.</summary>
    private static long StepOf(Func<long>? freeBytes, int bytesPerItem) =>
        freeBytes is null ? int.MaxValue : Math.Max(1, freeBytes() / 2 / bytesPerItem);

    /// <summary>Returns the unused pages to the disk, in steps. The file gets shorter only at a checkpoint.</summary>
    private void Shrink(Func<long> freeBytes)
    {
        var before = long.MaxValue;
        while (
            database.CheckpointAll() && database.Number("PRAGMA freelist_count") is > 0 and var left && left < before
        )
        {
            // Moving a page also changes its parent and SQLite's pointer map.
            database.Execute(
                $"PRAGMA incremental_vacuum({Math.Min(left, StepOf(freeBytes, 3 * LedgerFiles.PageBytes))})"
            );
            before = left;
        }
    }

    private void Change(Action<ArchiveTransaction> change)
    {
        using var transaction = new ArchiveTransaction(database);
        change(transaction);
        Summary = transaction.Commit();
    }

    /// <remarks>It never goes beyond the ledger's database, against which <see cref="CatchUp"/> checks the archive's last entry.</remarks>
    private List<Entry> NextEntries(LedgerTail ledger, RecentEntries? recent, long commitIndex)
    {
        var after = Summary.Archive.LogIndex;
        var upTo = Math.Min(commitIndex, Math.Max(ledger.LastIndex, ledger.SnapshotIndex));
        return recent?.Take(after, upTo) is [_, ..] taken
            ? taken
            : ledger.After(after, commitIndex, EntriesPerTransaction);
    }

    /// <summary>Makes this the archive of the ledger's cluster.</summary>
    private void Require(string cluster)
    {
        if (database.HasMoved())
        {
            throw new IOException("it was replaced or deleted while rasd was running");
        }

        if (Summary.Cluster.Length > 0 && Summary.Cluster != cluster)
        {
            Dispose();
            Warn($"The archive is of another cluster, and is now {SetAside(folder, "other-cluster")}");
            (database, Summary) = Connect(folder);
        }

        if (Summary.Cluster.Length == 0)
        {
            ImportHistoryFile(cluster);
            Change(transaction => transaction.Summary.Cluster = cluster);
        }
    }

    private void ImportHistoryFile(string cluster)
    {
        var path = HistoryFile.PathIn(folder);
        try
        {
            if (File.Exists(path) && HistoryFile.Read(path).First().Summary.Cluster == cluster)
            {
                Import(HistoryFile.Read(path));
            }
        }
        catch (Exception error) when (IsDamage(error) || error is SqliteException { Code: SqliteCode.Error })
        {
            File.Move(path, path + ".damaged", overwrite: true);
            Warn($"{path} was damaged, and is now {path}.damaged: {error.Message}");
        }
    }

    /// <summary>The archive has another entry at its index: after a restore or a recovery, the log goes on from an earlier entry.</summary>
    private bool IsForeign(Entry entry) =>
        ArchiveRecorder.TimeOf(entry) > Summary.NewestUnixMs
        || (entry.Index.Value <= Summary.Archive.LogIndex && entry.Term.Value > Summary.Archive.Term);

    private void Rewind(LedgerTail ledger, long first)
    {
        var count = IncidentCount();
        Change(transaction =>
        {
            var (recorder, last) = (new ArchiveRecorder(transaction), ledger.LastUpTo(first - 1));
            recorder.Rewind(first);
            var extent = transaction.Summary.Archive;
            if (extent.LogIndex == first - 1)
            {
                extent.LastUnixMs = last?.UnixMs ?? 0;
                if (ledger.SnapshotIndex < first)
                {
                    recorder.Adopt(ledger.StateAt(first - 1));
                }
            }
        });
        if (count > IncidentCount())
        {
            Warn($"The log goes on from entry {first}, so {count - IncidentCount()} later incidents left the archive");
        }

        long IncidentCount() => Summary.Archive.IncidentCount;
    }

    private void SkipToSnapshot(ArchiveTransaction transaction, LedgerTail ledger)
    {
        var (summary, extent, snapshot) = (transaction.Summary, transaction.Summary.Archive, ledger.StateAt(0));
        var (after, fromUnixMs, hasHistory) = (extent.LogIndex, extent.LastUnixMs, summary.LogIndex > 0);
        if (after == 0)
        {
            ArchiveMigration.Run(transaction, ledger, snapshot.LastIndex.Value);
        }

        var state = new ArchiveRecorder(transaction).Adopt(snapshot);
        if (!hasHistory)
        {
            summary.CompleteFromUnixMs = RetentionRule.OldestCertain(state, ClosedMax)?.OpenedUnixMs ?? 0;
        }

        var oldestAuditEntry = state.Audit.Entries.Count == AuditRecord.EntriesMax ? state.Audit.Entries[0] : null;
        if (after == 0 && ledger.LastTabledIncident >= (state.NewestFirst().FirstOrDefault()?.Id.Index.Value ?? 0))
        {
            extent.AuditFromUnixMs = oldestAuditEntry?.UnixMs ?? 0;
            return;
        }

        var mayHaveDropped = state.Audit.CompleteAfter.Value > 0 || state.Incidents.Count >= ClosedMax / 2;
        extent.Gaps.Add(
            new V1.ArchiveGap
            {
                AfterIndex = after,
                LastIndex = snapshot.LastIndex.Value,
                FromUnixMs = fromUnixMs,
                UntilUnixMs = mayHaveDropped ? extent.LastUnixMs : 0,
            }
        );
    }
}
