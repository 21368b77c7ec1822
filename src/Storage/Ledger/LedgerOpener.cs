using ClusterRas.Files;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Checks the data directory and opens, creates or replaces its ledger.</summary>
/// <remarks>
/// A ledger is set aside only if it is proven bad. A read-only or unreadable disk proves nothing, so opening fails and no file is touched.
/// On a full disk an existing ledger opens, and its writes wait.
/// </remarks>
internal sealed class LedgerOpener(LedgerOptions options)
{
    private readonly LedgerFiles files = new(options.Folder);
    private readonly List<string> notes = [];
    private bool isFull;

    private LedgerLossMarker Loss => new(files);

    internal LedgerOpening Open()
    {
        MarkFile? marks = null;
        SqliteConnection? connection = null;
        try
        {
            SqliteLibrary.Require();
            PrivateFiles.CreateDirectory(files.Folder);
            marks = MarkFile.Open(files.Mark);
            if (!marks.Existed && Loss.IsLedgerMissing)
            {
                Loss.Set();
                notes.Add("ledger.db and ledger.mark are missing from a data directory that has been in use");
            }

            var finding = Examine(marks, ref connection);
            if (finding is LedgerFinding.Untrusted untrusted)
            {
                var (boot, bootCounter) = Salvage(marks, ref connection);
                connection?.Dispose();
                connection = null;
                marks.Dispose();
                isFull = false;
                Loss.Set();
                var setAside = files.SetAside(options.Clock.GetUtcNow());
                marks = MarkFile.Open(files.Mark);
                finding = Create(marks, HighWaterMark.Fresh(options.NewDisk(), boot, bootCounter), ref connection);
                return Finish(finding, marks, connection, LedgerCondition.TreatedAsWiped, untrusted.Reason, setAside);
            }

            var written = finding is LedgerFinding.Sound { Mark.Writes: > 0 };
            var condition = written ? LedgerCondition.Sound : LedgerCondition.Fresh;
            return Finish(finding, marks, connection, condition, "", setAside: null);
        }
        catch (Exception trouble) when (trouble is SqliteException or IOException or UnauthorizedAccessException)
        {
            connection?.Dispose();
            marks?.Dispose();
            throw new LedgerException(
                $"The ledger in {files.Folder} cannot be opened; nothing in it was lost. {trouble.Message}",
                trouble
            );
        }
        catch
        {
            connection?.Dispose();
            marks?.Dispose();
            throw;
        }
    }

    private LedgerFinding Examine(MarkFile marks, ref SqliteConnection? connection)
    {
        var database = files.HasDatabase;
        if (!marks.Existed)
        {
            return database
                ? new LedgerFinding.Untrusted("ledger.mark is missing")
                : Create(marks, HighWaterMark.Fresh(options.NewDisk(), default, 0), ref connection);
        }

        if (marks.Latest is not { } mark)
        {
            return new LedgerFinding.Untrusted("ledger.mark is unreadable");
        }

        // Deleting ledger.db alone, or an interrupted move, leaves the write-ahead log behind. That is not a database by itself.
        if (!database || !File.Exists(files.Database))
        {
            // The mark is created first, so a mark without writes means that the first start was interrupted.
            return mark.Writes == 0
                ? Create(marks, mark, ref connection)
                : new LedgerFinding.Untrusted($"ledger.db is missing, but ledger.mark records {mark.Writes} writes");
        }

        try
        {
            connection = Connect();
            if (mark.Writes == 0 && connection.Number("SELECT count(*) FROM sqlite_schema") == 0)
            {
                return Create(marks, mark, ref connection);
            }

            var migrator = new LedgerMigrator(connection, options.Migrations);
            var finding = migrator.Run(mark);
            if (migrator.Note is { } note)
            {
                notes.Add(note);
            }

            return JournalReplay.Run(finding, marks.ReadJournal());
        }
        catch (SqliteException trouble)
            when (trouble.Code is SqliteCode.Corrupt or SqliteCode.NotADatabase or SqliteCode.Error)
        {
            return new LedgerFinding.Untrusted(trouble.Message);
        }
    }

    /// <summary>Without space for the <c>-shm</c> file, SQLite can still read in exclusive mode, which keeps that index in memory.</summary>
    private SqliteConnection Connect()
    {
        var connection = SqliteConnection.Open(files.Database, create: false, LedgerWriter.BusyTimeout);
        try
        {
            connection.Execute("SELECT count(*) FROM sqlite_schema");
            return connection;
        }
        catch (SqliteException trouble)
        {
            connection.Dispose();
            if (!WriteTrouble.IsFull(trouble) || options.RenewDiskId)
            {
                throw;
            }
        }

        isFull = true;
        connection = SqliteConnection.Open(files.Database, create: false, LedgerWriter.BusyTimeout);
        connection.Execute("PRAGMA locking_mode=EXCLUSIVE");
        return connection;
    }

    private LedgerFinding.Sound Create(MarkFile marks, HighWaterMark fresh, ref SqliteConnection? connection)
    {
        marks.Create(fresh);
        connection ??= SqliteConnection.Open(files.Database, create: true, LedgerWriter.BusyTimeout);
        connection.Execute("PRAGMA synchronous=FULL");
        if (connection.Text("PRAGMA journal_mode=WAL") is var mode && mode != "wal")
        {
            throw new LedgerException(
                $"The file system of {files.Folder} cannot hold a write-ahead log (SQLite stays in mode {mode}): "
                    + "put the ledger on a local disk."
            );
        }

        LedgerSchema.Create(connection, fresh, options.Clock.GetUtcNow(), options.Migrations);
        DiskSync.FlushFolder(files.Folder);
        return new LedgerFinding.Sound(StoredState.Empty(fresh.Disk), fresh);
    }

    private LedgerOpening Finish(
        LedgerFinding finding,
        MarkFile marks,
        SqliteConnection? connection,
        LedgerCondition condition,
        string reason,
        string? setAside
    )
    {
        if (finding is not LedgerFinding.Sound sound || connection is null)
        {
            throw new LedgerException($"Cannot create a ledger in {files.Folder}.");
        }

        if (marks.Latest is { } mark && mark.Writes < sound.Mark.Writes)
        {
            notes.Add("recovered the last write before the stop, which ledger.mark did not record yet");
        }

        if (isFull || !TrySync(connection, marks, sound.Mark))
        {
            isFull = true;
            connection.Dispose();
        }

        var hasCluster = !sound.State.HardState.Cluster.IsNone;
        if (hasCluster && !isFull)
        {
            Loss.Clear();
        }

        var isLost = !hasCluster && Loss.IsSet;
        var writer = new LedgerWriter(files, options, marks, isFull ? null : connection, sound);
        var isDeferred = isFull || !TryStoreJournal(writer);
        if (options.RenewDiskId && condition == LedgerCondition.Sound)
        {
            var disk = DiskRenewal.Next(sound.Mark.Disk, options.NewDisk());
            writer.Take(writer.At with { Disk = disk, Writes = writer.At.Writes + 1 });
            notes.Add(
                $"this data directory was restored or lost writes, so its disk id {sound.Mark.Disk} is replaced by {disk}; the data is kept and the node can become a voter again"
            );
            sound = new LedgerFinding.Sound(sound.State with { Disk = disk }, writer.At);
        }

        var ledger = new Ledger(options, writer, new LedgerReader(files), marks);
        if (isDeferred)
        {
            ledger.Defer(writer.At);
        }

        return new LedgerOpening(ledger, sound.State, condition, reason, setAside, notes) { IsLost = isLost };
    }

    /// <summary>
    /// Rewrites the data and the mark to make them durable. The previous process may have exited after a failed fsync, and Linux then marks
    /// the pages clean, so what was just read may exist only in the page cache.
    /// </summary>
    /// <returns>False if the disk is full. This must then be repeated before the first write.</returns>
    private bool TrySync(SqliteConnection connection, MarkFile marks, HighWaterMark mark)
    {
        try
        {
            if (!connection.CheckpointAll())
            {
                notes.Add("skipped the startup checkpoint because another program is reading the database");
            }

            marks.Write(mark);
            return true;
        }
        catch (Exception trouble) when (WriteTrouble.IsFull(trouble) && !options.RenewDiskId)
        {
            return false;
        }
    }

    /// <summary>Moves what a crash left in the journal into the database.</summary>
    /// <returns>False: the database takes no writes now, so the ledger's thread does it first.</returns>
    private bool TryStoreJournal(LedgerWriter writer)
    {
        try
        {
            if (writer.HasJournaled)
            {
                writer.Commit([]);
                writer.Mark();
            }

            return true;
        }
        catch (Exception trouble) when (WriteTrouble.IsPassing(trouble) && !options.RenewDiskId)
        {
            return false;
        }
    }

    /// <summary>
    /// Rescues the boot id and counter from an untrusted ledger, because reusing a counter would make two boots look like one.
    /// </summary>
    private (BootId Boot, int BootCounter) Salvage(MarkFile marks, ref SqliteConnection? connection)
    {
        if (marks.Latest is { } mark)
        {
            return (mark.Boot, mark.BootCounter);
        }

        if (connection is null && !files.HasDatabase)
        {
            return default;
        }

        try
        {
            connection ??= SqliteConnection.Open(files.Database, create: false, LedgerWriter.BusyTimeout);
            return
                connection.Text("SELECT boot_id FROM meta") is { Length: 32 } boot
                && connection.Number("SELECT tag FROM meta") is { } bootCounter and >= 0 and <= BootIdentity.CounterMax
                ? (new BootId(LedgerSchema.ReadId(boot)), (int)bootCounter)
                : default;
        }
        catch (Exception trouble) when (trouble is SqliteException or FormatException)
        {
            return default;
        }
    }
}
