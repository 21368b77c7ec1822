using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Writes one group of work to the journal, or to the database and then the mark file. Used by one thread at a time.</summary>
/// <remarks>
/// Passes on SQLite and file errors, and throws <see cref="LedgerException"/> for a broken invariant. If <see cref="WriteTrouble"/>
/// classifies the error as transient, the group may be retried. Work may be added to it unless it was committed.
/// </remarks>
internal sealed class LedgerWriter : IDisposable
{
    /// <summary>How long an operator's shell may hold the database before that counts as a stall.</summary>
    internal static readonly TimeSpan BusyTimeout = TimeSpan.FromMilliseconds(250);

    private const string Replaced =
        "ledger.db was replaced or deleted while rasd was running. Stop rasd before changing its data directory.";

    private readonly LedgerFiles files;
    private readonly LedgerOptions options;
    private readonly MarkFile marks;
    private readonly LedgerJournal journal;
    private SqliteConnection? connection;
    private LogTables? log;
    private LedgerCompactor? compactor;
    private HighWaterMark at;
    private HighWaterMark? deferred;
    private bool unmarked;
    private bool hasUnsyncedWrites;
    private bool syncs;
    private int pagesWritten;

    /// <summary>Takes over a verified connection and its matching mark. Without a connection, it connects at the first write.</summary>
    internal LedgerWriter(
        LedgerFiles files,
        LedgerOptions options,
        MarkFile marks,
        SqliteConnection? connection,
        LedgerFinding.Sound found
    )
    {
        this.files = files;
        this.options = options;
        this.marks = marks;
        at = found.Mark;
        journal = new LedgerJournal(marks, options, found);
        if (connection is not null)
        {
            Use(connection);
        }
    }

    /// <summary>What is durable in the database now.</summary>
    internal HighWaterMark At => at;

    /// <summary>The journal has work that the database lacks.</summary>
    internal bool HasJournaled => journal.Pending.Count > 0;

    /// <inheritdoc cref="LedgerJournal.DueIn"/>
    internal TimeSpan JournalDueIn => journal.DueIn;

    /// <summary>The disk was full at the opening, and the opening's writes are still to be done.</summary>
    internal bool IsDeferred => deferred is not null;

    /// <summary><see cref="Compact"/> has work.</summary>
    internal bool IsCompacting => compactor is { HasWork: true } && deferred is null && !unmarked;

    /// <summary>
    /// Schedules startup work to precede the first write: a checkpoint, the mark, and <paramref name="next"/> if it differs.
    /// </summary>
    internal void Defer(HighWaterMark next) => deferred = next;

    /// <summary>Makes the group durable without a transaction.</summary>
    /// <returns>False: it needs <see cref="Commit"/>.</returns>
    internal bool TryJournal(IReadOnlyList<LedgerWork> group) =>
        deferred is null
        && !unmarked
        && !hasUnsyncedWrites
        && connection is { } open
        && !open.HasMoved()
        && journal.TryAppend(group, at);

    /// <summary>Stores the journal's work and the group in one transaction, fsynced if anything in it must be. To be followed by
    /// <see cref="Mark"/>.</summary>
    /// <returns>False: this group was committed at an earlier try, and only its mark was refused.</returns>
    internal bool Commit(IReadOnlyList<LedgerWork> group)
    {
        WriteDeferred();
        if (unmarked)
        {
            return false;
        }

        var durable = HasJournaled || group.Any(work => work.IsDurable);
        var (open, logTables) = Connected();

        HighWaterMark next;
        try
        {
            Sync(open, durable);
            open.Execute("BEGIN IMMEDIATE");
            next = logTables.Apply(journal.Pending.Concat(group), at);
            if (durable)
            {
                next = next with { Writes = at.Writes + 1 };
                open.Statement("UPDATE meta SET writes = ?1").Bind(1, next.Writes).Run();
            }

            open.Execute("COMMIT");
            // SQLite's write-ahead log takes commits for a deleted file, which the next start will not find.
            if (durable && open.HasMoved())
            {
                throw new LedgerException(Replaced);
            }
        }
        catch
        {
            // Closing rolls back, and no handle that saw an error is used again.
            Drop();
            throw;
        }

        at = next;
        unmarked = durable;
        hasUnsyncedWrites = !durable && (hasUnsyncedWrites || group.Any(static work => work is LedgerWork.Write));
        journal.NoteStored(group);
        return true;
    }

    /// <summary>
    /// Updates the mark to the last durable commit. This must succeed before the next commit, because startup accepts a database that is at
    /// most one write ahead of its mark.
    /// </summary>
    internal void Mark()
    {
        if (unmarked)
        {
            marks.Write(at);
            unmarked = false;
        }
    }

    /// <summary>Writes one slice of a snapshot. It changes nothing that the mark or the journal covers, so it needs no fsync.</summary>
    internal void Compact()
    {
        var (open, _) = Connected();
        try
        {
            Sync(open, durable: false);
            open.Execute("BEGIN IMMEDIATE");
            compactor?.WriteSlice();
            open.Execute("COMMIT");
        }
        catch
        {
            Drop();
            throw;
        }
    }

    /// <summary>Durably stores a new boot counter or disk id; see <see cref="Ledger.NextBootCounter"/>.</summary>
    internal void Take(HighWaterMark next)
    {
        var (open, logTables) = Connected();
        try
        {
            Sync(open, durable: true);
            open.Execute("BEGIN IMMEDIATE");

            // Any durable transaction outdates the journal's pages.
            next = logTables.Apply(journal.Pending, next);
            open.Statement("UPDATE meta SET writes = ?1, boot_id = ?2, tag = ?3, disk_id = ?4")
                .Bind(1, next.Writes)
                .Bind(2, LedgerSchema.Spell(next.Boot.Value))
                .Bind(3, next.BootCounter)
                .Bind(4, LedgerSchema.Spell(next.Disk.Value))
                .Run();
            open.Execute("COMMIT");
        }
        catch
        {
            Drop();
            throw;
        }

        at = next;
        unmarked = true;
        journal.NoteStored([]);
        Mark();
    }

    /// <summary>
    /// Checkpoints once the write-ahead log has grown long. SQLite's automatic checkpoint is not used, because it hides a failed fsync.
    /// </summary>
    internal void CheckpointIfDue()
    {
        if (connection is not { } open)
        {
            return;
        }

        pagesWritten += open.TakePagesWritten();
        if (pagesWritten >= options.CheckpointPages)
        {
            Checkpoint(open);
        }
    }

    /// <summary>At a clean shutdown, moves everything into the database and empties the write-ahead log.</summary>
    internal void CheckpointAll()
    {
        try
        {
            _ = connection?.CheckpointAll();
        }
        catch (SqliteException)
        {
            // The write-ahead log still holds it all, and the next start reads that.
        }
    }

    public void Dispose() => Drop();

    private void WriteDeferred()
    {
        if (deferred is not { } next)
        {
            return;
        }

        try
        {
            _ = Connected().Open.CheckpointAll();
        }
        catch
        {
            Drop();
            throw;
        }

        unmarked = true;
        Mark();
        if (at.Writes != next.Writes)
        {
            Take(next);
        }

        deferred = null;
    }

    private void Checkpoint(SqliteConnection open)
    {
        pagesWritten = 0;
        try
        {
            open.Checkpoint();
        }
        catch (SqliteException trouble) when (WriteTrouble.IsPassing(trouble))
        {
            // Nothing is lost: the pages are in the write-ahead log. A disk that stays full stops the next commit.
        }
    }

    private void Sync(SqliteConnection open, bool durable)
    {
        if (syncs != durable)
        {
            open.Execute(durable ? "PRAGMA synchronous=FULL" : "PRAGMA synchronous=NORMAL");
            syncs = durable;
        }
    }

    private (SqliteConnection Open, LogTables Log) Connected()
    {
        if (connection is null || log is null)
        {
            Reconnect();
        }

        return connection is { } open && log is { } logTables
            ? (open, logTables)
            : throw new LedgerException("The ledger's connection is closed.");
    }

    private void Reconnect()
    {
        var open = SqliteConnection.Open(files.Database, create: false, BusyTimeout);
        try
        {
            var read = open.Statement("SELECT disk_id, writes FROM meta");
            _ = read.Step();
            var (disk, writes) = (read.Text(0), read.Long(1));
            read.Clear();
            if (disk != LedgerSchema.Spell(at.Disk.Value))
            {
                throw new LedgerException(Replaced);
            }

            // A commit that returned an error may have been stored after all. The checks at the next start resolve that.
            if (writes != at.Writes)
            {
                throw new LedgerException(
                    $"The ledger's database is at write {writes}, but {at.Writes} was expected. Restart rasd."
                );
            }

            // The write-ahead log may be what filled the disk, and SQLite reuses its space only after a checkpoint.
            if (files.WalPages > options.CheckpointPages)
            {
                Checkpoint(open);
            }

            Use(open);
        }
        catch
        {
            open.Dispose();
            throw;
        }
    }

    private void Use(SqliteConnection open)
    {
        open.Execute("PRAGMA wal_autocheckpoint=0; PRAGMA synchronous=FULL; PRAGMA trusted_schema=OFF");

        // Without a limit, the file would stay as large as an operator's long transaction once made it. The limit is far above the usual
        // size, because fsync is slower on a file that has to grow.
        open.Execute(
            FormattableString.Invariant(
                $"PRAGMA journal_size_limit={4L * options.CheckpointPages * LedgerFiles.PageBytes}"
            )
        );
        syncs = true;
        compactor = new LedgerCompactor(open, options);
        connection = open;
        log = new LogTables(open, options, compactor);
    }

    private void Drop()
    {
        connection?.Dispose();
        connection = null;
        log = null;
        compactor = null;
    }
}
