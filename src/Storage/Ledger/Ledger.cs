using System.Diagnostics;
using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>One node's ledger: everything that the protocol must find again after a crash.</summary>
/// <remarks>One thread puts all that waits into one transaction and one fsync (group commit), as <see cref="WriteQueue"/>
/// orders it. Small appends go to the <see cref="LedgerJournal"/> first, and other connections see them only later. Nothing that enqueues ever waits; reading goes over a connection of its own and is served while the disk takes
/// no writes. What happens when it does not: docs/internals/adr/0005-full-disk-and-failed-fsync.md.</remarks>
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

    /// <summary>What the file holds, as another connection finds it.</summary>
    public LedgerReader Reader { get; }

    /// <summary>Opens the ledger in the folder, or makes one. One that fails a check (B5) is set aside, never
    /// deleted.</summary>
    /// <exception cref="LedgerException">No SQLite on this system, another <c>rasd</c> has the ledger, the disk is
    /// read-only, unreadable or too full for a new ledger, or the ledger is of another version. Nothing was lost.</exception>
    public static LedgerOpening Open(LedgerOptions options) => new LedgerOpener(options).Open();

    /// <summary>The tag of this boot's life: the stored one for the boot that is stored, else the next, 1 to 999 and 1
    /// again. It is fsynced before it is returned, or on a full disk before any other write. To be called before <see cref="Start"/>.</summary>
    /// <param name="boot">This boot.</param>
    /// <param name="given">The tag that this boot has already, maybe of another ledger: it goes before both, and the count
    /// goes on from it. Null: none is known.</param>
    /// <exception cref="LedgerException">The disk did not take it; the process cannot go on without a life.</exception>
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

    /// <summary>1 to 999, then 1 again; 0 is nobody's.</summary>
    internal static int BootCounterAfter(int bootCounter) => (bootCounter % BootIdentity.CounterMax) + 1;

    /// <summary>A node may append so many entries without having them on disk: while that hangs, all of them wait here. The map says how
    /// many, and which map counts is read from the ledger. To be called before <see cref="Start"/>.</summary>
    public void MakeRoomFor(int unpersistedMax) =>
        queuedMax = Math.Max(queuedMax, unpersistedMax * LedgerOptions.QueuedPerUnpersisted);

    /// <summary>Starts writing; once.</summary>
    public void Start(LedgerSignals listener)
    {
        if (thread is not null)
        {
            throw new InvalidOperationException("The ledger is started already.");
        }

        thread = new Thread(() => Run(listener)) { Name = "ledger", IsBackground = true };
        thread.Start();
    }

    /// <summary>In place of <see cref="Start"/>, for programs that have one thread for everything: writes what waits now, on the caller's
    /// thread, in one transaction as far as it may hold it. Waits for the disk, and for nothing else while the disk takes writes.</summary>
    /// <returns>False: nothing was waiting, or the ledger has failed, as the listener was told.</returns>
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

        return group.Count > 0 && WriteGroup(listener);
    }

    /// <summary>To disk, after everything before it; answered by <see cref="LedgerSignals.Persisted"/>. A write that
    /// only drops words from the outbox has no fsync and no answer of its own: the next one's is its too.</summary>
    /// <returns>False: it is not taken, since the queue is full or the ledger has failed or is closing. The process
    /// must end then: what came later may not be written without this.</returns>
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

    /// <summary>Writes what waits, unless the disk takes no writes, and closes. What was not told as persisted may be
    /// lost.</summary>
    public void Dispose() => Close(tidies: true);

    /// <summary>Closes as a crash does: what waits is not written by this call, and the write-ahead log stays as it is.</summary>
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
            // For good: the answer to a later write would stand for the refused one, too.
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
    /// <returns>False: closing, and nothing is left.</returns>
    private bool TakeGroup(HangWatch hangs, LedgerSignals listener)
    {
        while (true)
        {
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

    /// <summary>Tries until the group is written.</summary>
    /// <remarks>What comes while the disk refuses a group joins it: it may take back what the group holds, as with a recovery, and a disk
    /// with room for the one alone would bring that into force at the next start. All of it joins, so only the queue bounds that transaction.</remarks>
    /// <returns>False: failed, or closing while the disk takes no writes.</returns>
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

                    // Told before it is marked, as nobody waits for the mark: it may be one write behind (B5).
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
                // Whatever else it was, it is not known what is on disk: nothing may be written any more.
                lock (gate)
                {
                    failed = true;
                }

                watch?.End();
                listener.Failed(trouble.Message);
                return false;
            }

            if (ClosesWithin(options.RetryEvery))
            {
                return false;
            }

            lock (gate)
            {
                // Where only its mark was refused the group is not written again, and what joined it would be told and lost.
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
            // The end of a stall is told also where nobody waits for what it held up.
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
