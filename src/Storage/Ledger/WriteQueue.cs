using System.Diagnostics;
using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>Decides when the ledger's pending work is written, and what shares a transaction. Work keeps its order. Not thread-safe.</summary>
internal sealed class WriteQueue(LedgerOptions options)
{
    /// <summary>A report is sent before it is stored. Its log entry usually arrives within this time, and shares the fsync.</summary>
    private static readonly TimeSpan OutboxDelay = TimeSpan.FromMilliseconds(2);

    private readonly Queue<LedgerWork> waiting = new();
    private TimeSpan due = TimeSpan.MaxValue;

    /// <summary>Zero or less: something is due.</summary>
    public TimeSpan DueIn => due - Now;

    private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <returns>True: the next write is due earlier than before.</returns>
    public bool Add(LedgerWork work)
    {
        var before = due;
        waiting.Enqueue(work);
        due = Min(due, Now + Min(options.ShowWithin, DelayOf(work)));
        return due < before;
    }

    /// <summary>Moves work into a transaction's group, whether it is due or not.</summary>
    public void Fill(List<LedgerWork> group, int weightMax)
    {
        var weight = 0;
        while (waiting.TryPeek(out var next) && (group.Count == 0 || weight + next.Weight <= weightMax))
        {
            group.Add(waiting.Dequeue());
            weight += next.Weight;
        }

        due = waiting.Count == 0 ? TimeSpan.MaxValue : due;
    }

    private static bool IsOfAnAck(Entry entry) =>
        entry.Payload
            is EntryPayload.Opened
                or EntryPayload.Reported
                or EntryPayload.Answered
                or EntryPayload.Released
                or EntryPayload.Batch;

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private TimeSpan DelayOf(LedgerWork work) =>
        work switch
        {
            LedgerWork.Committed => TimeSpan.MaxValue,
            LedgerWork.Write { Change: var write } when MayWait(write) => write.OutboxPut.Count > 0
                ? OutboxDelay
                : TimeSpan.MaxValue,
            _ => TimeSpan.Zero,
        };

    private bool MayWait(DiskWrite write) =>
        write is { HardState: null, TruncateFrom: null, Snapshot: null }
        && (options.IsCopy ? write.Append.All(IsOfAnAck) : write.Append.Count == 0);
}
