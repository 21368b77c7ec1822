using System.Diagnostics;
using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>Decides when the ledger's pending work is written, and what shares a transaction. Not thread-safe.</summary>
/// <remarks>Work keeps its order, except that the log writes of an ack may overtake updates of the incident tables.</remarks>
internal sealed class WriteQueue(LedgerOptions options)
{
    private const int TableBatch = 8;

    /// <summary>A report is sent before it is stored. Its log entry usually arrives within this time, and shares the fsync.</summary>
    private static readonly TimeSpan OutboxDelay = TimeSpan.FromMilliseconds(2);

    private readonly Queue<LedgerWork> ordered = new();
    private readonly Queue<LedgerWork> tables = new();
    private TimeSpan orderedDue = TimeSpan.MaxValue;
    private TimeSpan tablesDue = TimeSpan.MaxValue;

    /// <summary>Zero or less: something is due.</summary>
    public TimeSpan DueIn => Due - Now;

    private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    private TimeSpan Due => Min(orderedDue, tablesDue);

    /// <returns>True: the next write is due earlier than before.</returns>
    public bool Add(LedgerWork work)
    {
        var before = Due;
        if (work is LedgerWork.Committed committed && committed.Entries.All(IsOfAnAck))
        {
            tables.Enqueue(work);
            tablesDue = Min(tablesDue, Now + options.ShowWithin);
        }
        else if (
            work is LedgerWork.Write { Change: { HardState: null, TruncateFrom: null, Snapshot: null } write }
            && write.Append.All(IsOfAnAck)
        )
        {
            Append(work, Min(options.ShowWithin, DelayOf(write)));
        }
        else
        {
            AppendTables();
            Append(work, work.IsDurable || work is LedgerWork.Flush ? TimeSpan.Zero : options.ShowWithin);
        }

        return Due < before;
    }

    /// <summary>Moves work into a transaction's group.</summary>
    /// <param name="takesAll">Also table updates that are not due.</param>
    public void Fill(List<LedgerWork> group, int weightMax, bool takesAll)
    {
        if (takesAll || tablesDue <= Now - options.ShowWithin)
        {
            AppendTables();
        }
        else if (orderedDue > Now)
        {
            // A few at a time, and only between log writes, unless those leave no gap.
            for (var count = 0; count < TableBatch && tables.TryDequeue(out var work); count++)
            {
                ordered.Enqueue(work);
            }

            (orderedDue, tablesDue) = (Now, tables.Count == 0 ? TimeSpan.MaxValue : tablesDue);
        }

        var weight = 0;
        while (ordered.TryPeek(out var next) && (group.Count == 0 || weight + next.Weight <= weightMax))
        {
            group.Add(ordered.Dequeue());
            weight += next.Weight;
        }

        orderedDue = ordered.Count == 0 ? TimeSpan.MaxValue : orderedDue;
    }

    private static bool IsOfAnAck(Entry entry) =>
        entry.Payload is EntryPayload.Opened or EntryPayload.Reported or EntryPayload.Answered or EntryPayload.Released;

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private TimeSpan DelayOf(DiskWrite write) =>
        write.Append.Count > 0 && !options.IsCopy ? TimeSpan.Zero
        : write.OutboxPut.Count > 0 ? OutboxDelay
        : TimeSpan.MaxValue;

    private void Append(LedgerWork work, TimeSpan delay)
    {
        ordered.Enqueue(work);
        orderedDue = Min(orderedDue, Now + delay);
    }

    private void AppendTables()
    {
        while (tables.TryDequeue(out var work))
        {
            ordered.Enqueue(work);
        }

        (orderedDue, tablesDue) = (Due, TimeSpan.MaxValue);
    }
}
