using System.Diagnostics;
using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>One node's ledger: everything that the protocol must find again after a crash.</summary>
/// <remarks>
/// One thread writes all queued work in one transaction with one fsync (group commit), in the order of <see cref="WriteQueue"/>. Small
/// appends go to the <see cref="LedgerJournal"/> first, so other connections see them only later. Between two groups it writes one slice
/// of a large snapshot (<see cref="LedgerCompactor"/>). Enqueuing never blocks. Reads use their own connection and keep working while the
/// disk refuses writes. For that case, see docs/internals/adr/0005-full-disk-and-failed-fsync.md.
/// </remarks>
public sealed class Ledger : IDisposable
{
    private readonly Lock gate = new();
    private readonly Wakeup wakeup = new();
    private readonly LedgerOptions options;
    private readonly LedgerWriter writer;
    private readonly MarkFile marks;
    private readonly WriteQueue waiting;
    private readonly List<LedgerWork> group = [];
    private Thread? thread;
    private HangWatch? watch;
    private Ticket newest = new(long.MinValue);
    private Ticket awaited;
    private int queuedMax;
    private int queued;
    private bool hasJournaled;
    private bool overflowed;
    private volatile bool closing;
    private bool failed;

    internal Ledger(LedgerOptions options, LedgerWriter writer, LedgerReader reader, MarkFile marks)
    {
        this.options = options;
        waiting = new WriteQueue(options);
        queuedMax = options.QueuedMax;
        this.writer = writer;
        hasJournaled = writer.HasJournaled;
        this.marks = marks;
        Reader = reader;
    }

    /// <summary>Reads the database through a separate connection.</summary>
    public LedgerReader Reader { get; }

    /// <summary>Opens the ledger in the folder, or makes one. One that fails a check (B5) is set aside, never
    /// deleted.</summary>
    /// <exception cref="LedgerException">No SQLite on this system, another <c>rasd</c> has the ledger, the disk is
    /// read-only, unreadable or too full for a new ledger, or the ledger is of another version. Nothing was lost.</exception>
    public static LedgerOpening Open(LedgerOptions options) => new LedgerOpener(options).Open();

    /// <summary>
    /// Returns the stored counter if this boot is the stored one, and otherwise the next counter. It is fsynced before it is returned or,
    /// on a full disk, before any other write. Call this before <see cref="Start"/>.
    /// </summary>
    /// <param name="boot">This boot.</param>
    /// <param name="given">
    /// A counter that this boot already uses, perhaps from another ledger. It takes precedence, and counting continues from it.
    /// </param>
    /// <exception cref="LedgerException">The write failed. The process cannot run without a boot counter.</exception>
    public int NextBootCounter(BootId boot, int? given = null)
    {
        if (thread is not null)
        {
            throw new InvalidOperationException("The tag is taken before the ledger is started.");
        }

        var at = writer.At;
        if (at.BootCounter != 0 && at.Boot == boot && (given ?? at.BootCounter) == at.BootCounter)
        {
            return at.BootCounter;
        }

        var next = at with
        {
            Boot = boot,
            BootCounter = given ?? BootCounterAfter(at.BootCounter),
            Writes = at.Writes + 1,
        };
        try
        {
            if (writer.IsDeferred)
            {
                Defer(next);
            }
            else
            {
                writer.Take(next);
            }
        }
        catch (Exception trouble) when (WriteTrouble.IsFull(trouble))
        {
            Defer(next);
        }
        catch (Exception trouble) when (trouble is not LedgerException)
        {
            throw new LedgerException($"Cannot write the boot counter to the ledger. {trouble.Message}", trouble);
        }

        return next.BootCounter;
    }

    /// <summary>Leaves the opening's writes to the ledger's thread, which reports the stall at once and retries.</summary>
    internal void Defer(HighWaterMark next)
    {
        writer.Defer(next);
        _ = Enqueue(new LedgerWork.Flush(new()));
    }

    /// <summary>Counts from 1 to 999 and wraps to 1, because 0 means "no counter".</summary>
    internal static int BootCounterAfter(int bootCounter) => (bootCounter % BootIdentity.CounterMax) + 1;

    /// <summary>
    /// Enlarges the queue to hold all entries that a node may append while its disk hangs. That limit is in the topology, which is known
    /// only after the ledger has been read. Call this before <see cref="Start"/>.
    /// </summary>
    public void MakeRoomFor(int unpersistedMax) =>
        queuedMax = Math.Max(queuedMax, unpersistedMax * LedgerOptions.QueuedPerUnpersisted);

    /// <summary>Starts the writer thread.</summary>
    public void Start(LedgerSignals listener)
    {
        if (thread is not null)
        {
            throw new InvalidOperationException("The ledger is started already.");
        }

        thread = new Thread(() => Run(listener)) { Name = "ledger", IsBackground = true };
        thread.Start();
    }

    /// <summary>Replaces <see cref="Start"/> in single-threaded programs: writes one group of queued work, or else one slice of a
    /// snapshot, on the caller's thread.</summary>
    /// <returns>False if there was no work, or if the ledger has failed, which is also reported to the listener.</returns>
    internal bool WriteWaiting(LedgerSignals listener)
    {
        if (thread is not null)
        {
            throw new InvalidOperationException("The ledger is started and has a thread of its own.");
        }

        lock (gate)
        {
            EndGroup();
            waiting.Fill(group, options.GroupMax);
        }

        return group.Count > 0 ? WriteGroup(listener) : writer.IsCompacting && WriteSlice(listener);
    }

    /// <summary>
    /// Queues a write, which <see cref="LedgerSignals.Persisted"/> confirms. A write that only removes reports from the outbox has no fsync
    /// or confirmation of its own, and is covered by the next one.
    /// </summary>
    /// <returns>
    /// False if the queue is full, or the ledger has failed or is closing. The process must then exit, because later writes must not be
    /// stored without this one.
    /// </returns>
    public bool Enqueue(Ticket ticket, DiskWrite write)
    {
        lock (gate)
        {
            if (ticket.CompareTo(newest) <= 0)
            {
                throw new ArgumentException($"Ticket {ticket} came after {newest}.", nameof(ticket));
            }

            newest = ticket;
        }

        return Enqueue(new LedgerWork.Write(ticket, write));
    }

    /// <summary>Stores the commit index with the next write, or after <see cref="LedgerOptions.ShowWithin"/>; has no fsync of its own.</summary>
    /// <returns>As <see cref="Enqueue(Ticket, DiskWrite)"/>.</returns>
    public bool Enqueue(Effect.Committed committed) =>
        committed.Entries.Count == 0 || Enqueue(new LedgerWork.Committed(committed.Entries[^1].Index));

    /// <summary>Completes when other connections can read everything that was enqueued before. Waits as long as the disk refuses writes.</summary>
    /// <returns>False: the ledger had failed or was closing.</returns>
    public Task<bool> FlushAsync(CancellationToken stop)
    {
        lock (gate)
        {
            // An empty transaction would wait for an operator's lock, and report a stall.
            if (queued == 0 && !hasJournaled && !closing)
            {
                return Task.FromResult(true);
            }
        }

        var flush = new LedgerWork.Flush(new(TaskCreationOptions.RunContinuationsAsynchronously));
        return Enqueue(flush) ? flush.Done.Task.WaitAsync(stop) : Task.FromResult(false);
    }

    /// <summary>Writes the queued work, unless the disk refuses it, and closes. Writes that were not confirmed may be lost.
    /// An unfinished snapshot is given up, since the log has its entries.</summary>
    public void Dispose() => Close(tidies: true);

    /// <summary>Simulates a crash: discards the queued work and leaves the write-ahead log as it is.</summary>
    internal void Abandon()
    {
        lock (gate)
        {
            waiting.Fill([], int.MaxValue);
        }

        Close(tidies: false);
    }

    private void Close(bool tidies)
    {
        lock (gate)
        {
            closing = true;
        }

        wakeup.Set();
        thread?.Join();
        if (tidies && !failed)
        {
            writer.CheckpointAll();
        }

        Reader.Dispose();
        writer.Dispose();
        marks.Dispose();
    }

    private bool Enqueue(LedgerWork work)
    {
        bool isSooner;
        lock (gate)
        {
            // An overflow is permanent, because confirming a later write would also confirm the refused one.
            overflowed |= queued > 0 && queued + work.Weight > queuedMax;
            if (failed || closing || overflowed)
            {
                return false;
            }

            queued += work.Weight;
            isSooner = waiting.Add(work);
        }

        if (isSooner)
        {
            wakeup.Set();
        }

        return true;
    }

    private void Run(LedgerSignals listener)
    {
        ThreadScheduling.PreferCurrent();
        var hangs = watch = new HangWatch(options.HungAfter, listener.Stalled, wakeup.Set);
        using var timer = new Timer(_ => hangs.Tick(), null, hangs.TickInterval, hangs.TickInterval);
        while (TakeGroup(hangs, listener))
        {
            if (!WriteGroup(listener))
            {
                return;
            }
        }
    }

    /// <summary>Waits for work and takes as much as one transaction may hold.</summary>
    /// <remarks>Groups and slices take turns, so that neither can starve the other.</remarks>
    /// <returns>False: closing and nothing is left, or the ledger has failed.</returns>
    private bool TakeGroup(HangWatch hangs, LedgerSignals listener)
    {
        while (true)
        {
            if (writer.IsCompacting && !closing && !WriteSlice(listener))
            {
                return false;
            }

            TimeSpan dueIn;
            lock (gate)
            {
                EndGroup();
                dueIn = TimeSpan.FromTicks(Math.Min(waiting.DueIn.Ticks, writer.JournalDueIn.Ticks));
                if (closing || dueIn <= TimeSpan.Zero)
                {
                    // An empty group stores the journal's work.
                    waiting.Fill(group, options.GroupMax);
                    return group.Count > 0 || hasJournaled;
                }
            }

            if (writer.IsCompacting)
            {
                continue;
            }

            if (!hangs.IsProbeDue)
            {
                wakeup.Wait(dueIn);
                continue;
            }

            hangs.Begin();
            DiskProbe.Write(options.Folder);
            if (hangs.End() is not null)
            {
                listener.Persisted(awaited);
            }
        }
    }

    /// <returns>False: the ledger has failed.</returns>
    private bool WriteSlice(LedgerSignals listener)
    {
        try
        {
            watch?.Begin();
            writer.Compact();
            writer.CheckpointIfDue();
        }
        catch (Exception trouble) when (WriteTrouble.IsPassing(trouble))
        {
            // The snapshot is given up. That is no stall, because nothing waits for it.
        }
        catch (Exception trouble)
        {
            Fail(listener, trouble);
            return false;
        }

        if (watch?.End() is not null)
        {
            listener.Persisted(awaited);
        }

        return true;
    }

    /// <summary>After an error that is not known to be harmless, the state of the disk is unknown, so nothing more may be written.</summary>
    private void Fail(LedgerSignals listener, Exception trouble)
    {
        lock (gate)
        {
            failed = true;
        }

        watch?.End();
        listener.Failed(trouble.Message);
    }

    private void EndGroup()
    {
        foreach (var work in group)
        {
            queued -= work.Weight;
            (work as LedgerWork.Flush)?.Done.SetResult(true);
        }

        group.Clear();
        hasJournaled = writer.HasJournaled;
    }

    /// <summary>Retries until the group is written.</summary>
    /// <remarks>
    /// Work that arrives while the disk refuses the group is added to it. The new work may undo the old, as a recovery does, and if the
    /// disk had room for the old work alone, the next start would act on it. All queued work is added, so only the queue's limit bounds
    /// that transaction.
    /// </remarks>
    /// <returns>False if the ledger has failed, or is closing while the disk refuses writes.</returns>
    private bool WriteGroup(LedgerSignals listener)
    {
        bool isAwaited;
        var isCommitted = false;
        string? stalledFor = null;
        while (true)
        {
            isAwaited = group.Exists(work => work.IsDurable);
            awaited = isAwaited ? group.OfType<LedgerWork.Write>().Last().Ticket : awaited;
            try
            {
                watch?.Begin();
                if (isAwaited && stalledFor is null && writer.TryJournal(group))
                {
                    stalledFor = watch?.End();
                    Tell();
                    return true;
                }

                var isNew = writer.Commit(group);
                stalledFor = watch?.Begin() ?? stalledFor;
                if (isNew)
                {
                    isCommitted = true;

                    // Confirm before writing the mark file, so that acks do not wait for it. The mark may be one write behind (B5).
                    Tell();
                }

                writer.Mark();
                EndStall(watch?.Begin());
                writer.CheckpointIfDue();
                EndStall(watch?.End());
                return true;
            }
            catch (Exception trouble) when (WriteTrouble.IsPassing(trouble))
            {
                stalledFor = watch?.End() ?? stalledFor;
                if (trouble.Message != stalledFor)
                {
                    stalledFor = trouble.Message;
                    listener.Stalled(stalledFor);
                }
            }
            catch (Exception trouble)
            {
                Fail(listener, trouble);
                return false;
            }

            if (ClosesWithin(options.RetryEvery))
            {
                return false;
            }

            lock (gate)
            {
                // If only the mark failed, the retry does not write the group again. Work added now would be confirmed without being
                // stored.
                if (!isCommitted)
                {
                    waiting.Fill(group, int.MaxValue);
                }
            }
        }

        void EndStall(string? hang)
        {
            stalledFor = hang ?? stalledFor;
            if (stalledFor is not null)
            {
                Tell();
            }
        }

        void Tell()
        {
            // Signal even if no write awaits confirmation, because this also reports the end of a stall.
            if (isAwaited || stalledFor is not null)
            {
                listener.Persisted(awaited);
            }

            stalledFor = null;
        }
    }

    private bool ClosesWithin(TimeSpan time)
    {
        var start = Stopwatch.GetTimestamp();
        while (!closing && time - Stopwatch.GetElapsedTime(start) is { Ticks: > 0 } left)
        {
            wakeup.Wait(left);
        }

        return closing;
    }
}
