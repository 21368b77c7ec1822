using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Replaces the start of the stored log by a large snapshot, in slices between which the ledger writes appends and votes.</summary>
/// <remarks>
/// The log already has every entry that such a snapshot replaces, so nothing waits for it. The slices fill <see cref="DraftTables"/>, and
/// one of them swaps all tables at once. After a crash, the ledger has the new snapshot, or the old one with the longer log. The same
/// holds after an error, which ends this object with its connection. The next snapshot then makes up for it.
/// </remarks>
internal sealed class LedgerCompactor
{
    // SQLite copies or deletes a row several times faster than we encode one. A slice must also copy more entries than one group appends
    // (LedgerOptions.GroupMax), or the draft of the log might never catch up.
    private const int CopiedPerEncoded = 8;

    // Left free for the write-ahead log.
    private const long ReserveBytes = 32 << 20;

    private readonly SqliteConnection connection;
    private readonly LedgerOptions options;
    private readonly DraftTables drafts;

    // Each MoveNext writes one slice.
    private IEnumerator<bool>? slices;

    // A newer snapshot waits for the running one. If it replaced that one, none might ever be finished.
    private (Snapshot Snapshot, ChainHash Chain)? next;

    internal LedgerCompactor(SqliteConnection connection, LedgerOptions options)
    {
        (this.connection, this.options, drafts) = (connection, options, new(connection));
        slices = drafts.HasLeftovers ? DeleteLeftovers().GetEnumerator() : null;
    }

    internal bool HasWork => slices is not null || next is not null;

    /// <summary>The last entry of the newest snapshot that it has taken; 0: none.</summary>
    internal LogIndex LastIndex { get; private set; }

    private int CopiedPerSlice => options.SliceEntries * CopiedPerEncoded;

    /// <summary>Takes a snapshot whose last entry is in the stored log.</summary>
    /// <param name="chain">The log's chain at that entry.</param>
    /// <returns>False: the caller must write it, because it is small or the disk has no room for drafts.</returns>
    internal bool TryTake(Snapshot snapshot, ChainHash chain)
    {
        if (IsSmall(snapshot) || !HasRoom())
        {
            return false;
        }

        (next, LastIndex) = ((snapshot, chain), snapshot.LastIndex);
        return true;
    }

    /// <summary>The caller has written a newer snapshot itself.</summary>
    internal void Cancel()
    {
        next = null;
        slices = slices is null ? null : DeleteLeftovers().GetEnumerator();
    }

    /// <summary>The log has lost its entries from this index on.</summary>
    internal void NoteTruncated(LogIndex from) => drafts.Truncate("entries", from.Value);

    /// <summary>Runs inside the caller's transaction, which needs no fsync.</summary>
    internal void WriteSlice()
    {
        if (slices is null && next is var (snapshot, chain))
        {
            (slices, next) = (Write(snapshot, chain).Concat(DeleteLeftovers()).GetEnumerator(), null);
        }

        if (slices?.MoveNext() == false)
        {
            slices = null;
        }
    }

    private bool IsSmall(Snapshot snapshot) =>
        snapshot.Entries.Count <= options.SliceEntries
        && connection
            .Statement(
                "SELECT count(*) FROM (SELECT 1 FROM snapshot_entries "
                    + "UNION ALL SELECT 1 FROM entries WHERE log_index <= ?1 LIMIT ?2)"
            )
            .Bind(1, snapshot.LastIndex.Value)
            .Bind(2, CopiedPerSlice)
            .Number() < CopiedPerSlice;

    /// <summary>The drafts can take about as much space as the tables that they replace.</summary>
    private bool HasRoom()
    {
        var pages = connection.Number("PRAGMA page_count") - connection.Number("PRAGMA freelist_count");
        return options.FreeBytes(options.Folder) >= (pages * LedgerFiles.PageBytes) + ReserveBytes;
    }

    private IEnumerable<bool> Write(Snapshot snapshot, ChainHash chain)
    {
        drafts.Create("snapshot_entries");
        var content = ChainHash.Start;
        foreach (var slice in snapshot.Entries.Chunk(options.SliceEntries))
        {
            foreach (var entry in slice)
            {
                var payload = LedgerCodec.Write(entry);
                content = content.Then(entry.Index, entry.Term, payload);
                SnapshotRows.Insert(connection, DraftTables.DraftOf("snapshot_entries"), entry, payload);
            }

            yield return true;
        }

        if (options.Archive is { } archive)
        {
            foreach (var slice in DraftUnarchived(archive.Index, snapshot.LastIndex.Value))
            {
                yield return slice;
            }
        }

        // The log grows between the slices, so the one that reaches its end must also swap.
        drafts.Create("entries");
        var last = snapshot.LastIndex.Value;
        while (drafts.Copy("entries", "entries", "*", last, long.MaxValue, CopiedPerSlice) == CopiedPerSlice)
        {
            yield return true;
        }

        drafts.Swap("entries");
        drafts.Swap("snapshot_entries");
        SnapshotRows.PutHead(connection, snapshot, chain, content);
        if (options.Archive is not null)
        {
            drafts.Swap("unarchived");
        }

        if (options.Archive is { IsMigrated: true })
        {
            IncidentTablesReader.Drop(connection);
        }

        yield return true;
    }

    /// <summary>Drafts what <see cref="UnarchivedEntries.Keep"/> would leave in the table.</summary>
    private IEnumerable<bool> DraftUnarchived(long archived, long committed)
    {
        UnarchivedEntries.Create(connection);
        drafts.Create("unarchived");
        long room = options.UnarchivedMax;
        foreach (var source in (string[])["unarchived", "entries"])
        {
            while (
                drafts.Copy(
                    "unarchived",
                    source,
                    UnarchivedEntries.Columns,
                    archived,
                    committed,
                    Math.Min(room, CopiedPerSlice)
                )
                    is > 0
                        and var rows
            )
            {
                room -= rows;
                yield return true;
            }
        }
    }

    private IEnumerable<bool> DeleteLeftovers()
    {
        while (drafts.DeleteLeftovers(CopiedPerSlice))
        {
            yield return true;
        }
    }
}
