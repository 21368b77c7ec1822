using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage.Tests.Crash;

/// <summary>Real work of a real ledger on a watched disk: appends, truncations, votes, snapshots, words, entries that are only shown,
/// checkpoints, an orderly stop in the middle and a start after it.</summary>
internal sealed class CrashWorkload : IDisposable
{
    private const int BurstMax = 4;
    public static readonly BootId Boot = new(0xB007);

    private readonly TestFolder folder = new();
    private readonly Prng chance;
    private readonly Storm storm;
    private readonly bool batches;

    /// <param name="batches">Writes are small and use the journal, and the commit index waits for the next one. Otherwise all goes to the database at once.</param>
    public CrashWorkload(ulong seed, bool batches = false)
    {
        this.batches = batches;
        (chance, storm) = (new Prng(seed ^ 0xD15C), new Storm(seed, small: batches));
        Disk = new WatchedDisk(folder.Path);
    }

    public WatchedDisk Disk { get; }

    /// <summary>How the ledger ended; null: in order.</summary>
    public string? Failure { get; private set; }

    public DiskId DiskId { get; private set; }

    /// <summary>What the disk refuses while the ledger works; opening and closing are not disturbed.</summary>
    public Func<DiskCall, DiskAnswer> Refuse { get; set; } = _ => DiskAnswer.Done;

    /// <summary>Small enough for many checkpoints in a short story.</summary>
    public static LedgerOptions OptionsFor(string folder, bool batches = false)
    {
        var options = new LedgerOptions
        {
            Folder = folder,
            RetryEvery = TimeSpan.FromMilliseconds(1),
            CheckpointPages = 24,
            Archive = new(),
            JournalFromLevel = FeatureLevels.Initial,
        };
        return batches ? options : options with { ShowWithin = TimeSpan.Zero };
    }

    /// <summary>Writes so many more, opening and closing the ledger around them. After a failure of the ledger the rest is left out.</summary>
    /// <param name="readsFor">An operator's transaction is open for so many of them, and no checkpoint gets past it.</param>
    public void Live(int writeCount, int readsFor = 0)
    {
        var opening = Ledger.Open(OptionsFor(folder.Path, batches));
        DiskId = opening.State.Disk;
        var events = new LedgerEvents();
        using (var ledger = opening.Ledger)
        {
            Disk.Note(new DiskOperation.Opened());
            Disk.Note(new DiskOperation.Tagged(ledger.NextBootCounter(Boot)));
            ledger.Start(Noting(events));
            Disk.Fault = (call, _) => Refuse(call);
            if (readsFor > 0)
            {
                using var shell = SqliteConnection.OpenForReading(folder.Database, LedgerEvents.Patience);
                shell.Execute("BEGIN; SELECT count(*) FROM entries");
                Write(ledger, events, readsFor);
            }

            Write(ledger, events, writeCount - readsFor);
            Disk.Fault = WatchedDisk.Sound;
        }

        // A checkpoint can fail after the last write was confirmed.
        Failure ??= events.Failed is [var failure, ..] ? failure : null;
    }

    /// <summary>Writes until so many snapshots were written in slices, with other writes between the slices.</summary>
    public void LiveInSlices(int snapshots)
    {
        var opening = Ledger.Open(
            OptionsFor(folder.Path, batches) with
            {
                SliceEntries = 1,
                FreeBytes = static _ => long.MaxValue,
            }
        );
        DiskId = opening.State.Disk;
        var events = new LedgerEvents();
        using var ledger = opening.Ledger;
        Disk.Note(new DiskOperation.Opened());
        Disk.Note(new DiskOperation.Tagged(ledger.NextBootCounter(Boot)));
        while (snapshots > 0)
        {
            var (write, _) = storm.Next();
            snapshots -= write.Snapshot is { Entries.Count: > 1 } ? 1 : 0;
            Disk.Note(new DiskOperation.Enqueued(storm.Number));
            ledger.Enqueue(new Ticket(storm.Number), write).ShouldBeTrue();
            for (var steps = 1 + chance.Below(BurstMax); steps > 0 && ledger.WriteWaiting(Noting(events)); steps--) { }
        }

        while (ledger.WriteWaiting(Noting(events))) { }

        Failure = events.Failed is [var failure, ..] ? failure : null;
    }

    public void Dispose()
    {
        Disk.Dispose();
        folder.Dispose();
    }

    private LedgerSignals Noting(LedgerEvents events) =>
        events.Signals with
        {
            Persisted = ticket =>
            {
                Disk.Note(new DiskOperation.Acknowledged(ticket.Value));
                events.Signals.Persisted(ticket);
            },
        };

    private void Write(Ledger ledger, LedgerEvents events, int count)
    {
        while (count > 0 && Failure is null)
        {
            var burst = (int)Math.Min(count, 1 + chance.Below(BurstMax));
            count -= burst;
            Burst(ledger, events, burst);
        }
    }

    /// <summary>Several at once go into one transaction, or into two.</summary>
    private void Burst(Ledger ledger, LedgerEvents events, int count)
    {
        long durable = 0;
        for (; count > 0; count--)
        {
            var (write, committed) = storm.Next();
            Disk.Note(new DiskOperation.Enqueued(storm.Number));
            if (
                !ledger.Enqueue(new Ticket(storm.Number), write)
                || (committed is not null && !ledger.Enqueue(committed))
            )
            {
                break;
            }

            durable = new LedgerWork.Write(default, write).IsDurable ? storm.Number : durable;
        }

        Failure = events.WaitForPersistedOrFailed(durable);
    }
}
