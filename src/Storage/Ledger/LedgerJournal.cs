using System.Diagnostics;
using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>Makes a small append durable with one page and one fsync, and holds it until the next transaction stores it in the database.</summary>
/// <remarks>The pages are part of the mark's file, so they cannot be lost or copied without it. Each names the state of the database
/// that it continues, so a durable transaction empties the journal without writing to it.</remarks>
internal sealed class LedgerJournal
{
    private readonly MarkFile file;
    private readonly LedgerOptions options;
    private readonly List<LedgerWork> pending;
    private int pagesUsed;
    private long firstAt;

    // The entry that keeps older releases, which would ignore the journal, from opening the database.
    private LogIndex? levelEntry;

    internal LedgerJournal(MarkFile file, LedgerOptions options, LedgerFinding.Sound found)
    {
        this.file = file;
        this.options = options;
        pending = [.. found.Journaled];
        levelEntry = FindLevelEntry((found.State.Snapshot?.Entries ?? []).Concat(found.State.Entries));
    }

    /// <summary>What is durable here and not in the database yet.</summary>
    internal IReadOnlyList<LedgerWork> Pending => pending;

    /// <summary>Zero or less: <see cref="Pending"/> is due in the database.</summary>
    internal TimeSpan DueIn =>
        pending.Count == 0 ? TimeSpan.MaxValue : options.ShowWithin - Stopwatch.GetElapsedTime(firstAt);

    private bool IsEnabled =>
        !options.IsCopy
        && options.ShowWithin > TimeSpan.Zero
        && (levelEntry is not null || options.JournalFromLevel <= FeatureLevels.Initial);

    /// <summary>Writes and fsyncs the group.</summary>
    /// <param name="database">The last durable transaction, which the mark has recorded.</param>
    /// <returns>False: the group must go to the database.</returns>
    internal bool TryAppend(IReadOnlyList<LedgerWork> group, HighWaterMark database)
    {
        if (
            !IsEnabled
            || pagesUsed == MarkFile.JournalPagesMax
            || DueIn <= TimeSpan.Zero
            || !IsInOrder(pending.Concat(group), database.LastIndex)
            || JournalPage.Encode(group, database) is not { } page
        )
        {
            return false;
        }

        try
        {
            file.WriteJournal(pagesUsed, page);
        }
        catch (IOException trouble) when (WriteTrouble.IsPassing(trouble))
        {
            // The file grows at the first use of a page. The database may still have room.
            return false;
        }

        firstAt = pagesUsed++ == 0 ? Stopwatch.GetTimestamp() : firstAt;
        pending.AddRange(group);
        return true;
    }

    /// <summary>A transaction has stored <see cref="Pending"/>, and then <paramref name="group"/>.</summary>
    internal void NoteStored(IReadOnlyList<LedgerWork> group)
    {
        foreach (var change in Changes(pending.Concat(group)))
        {
            if (change.Snapshot is { } snapshot)
            {
                levelEntry = FindLevelEntry(snapshot.Entries);
            }
            else if (change.TruncateFrom?.Value <= levelEntry?.Value)
            {
                levelEntry = null;
            }

            levelEntry ??= FindLevelEntry(change.Append);
        }

        pending.Clear();
        pagesUsed = 0;
    }

    private static IEnumerable<DiskWrite> Changes(IEnumerable<LedgerWork> work) =>
        work.OfType<LedgerWork.Write>().Select(static write => write.Change);

    /// <summary>What the database would refuse must not become durable here.</summary>
    private static bool IsInOrder(IEnumerable<LedgerWork> work, LogIndex last)
    {
        foreach (var entry in Changes(work).SelectMany(static change => change.Append))
        {
            if (entry.Previous != last)
            {
                return false;
            }

            last = entry.Index;
        }

        return true;
    }

    private LogIndex? FindLevelEntry(IEnumerable<Entry> entries) =>
        entries
            .FirstOrDefault(entry =>
                entry.Payload is EntryPayload.FeatureLevelRaised raised && raised.Level >= options.JournalFromLevel
            )
            ?.Index;
}
