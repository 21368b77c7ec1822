using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using ClusterRas.Storage.Sqlite;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Archive;

/// <summary>Keeps the archive current and within its limits. The core only tells it what is committed, and no failure here stops the daemon.</summary>
/// <param name="storm">Entries stay in the ledger during a storm, even if a query waits for them.</param>
internal sealed partial class ArchiveWorker(
    string folder,
    ArchiveLimits limits,
    ArchiveProgress progress,
    CurrentTopology core,
    StormPause storm,
    ILogger log
) : IDisposable
{
    /// <summary>The rest of a disk belongs to the ledger.</summary>
    public const long FreeBytesMin = 128 << 20;

    private const int BurstEntries = 1024;

    // Entries are collected until the log is quiet or a query waits for them, so that a burst writes each incident once.
    private static readonly TimeSpan QuietFor = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CollectForMax = TimeSpan.FromMinutes(1);

    // The nodes of a storm are declared unresponsive some seconds after their panics.
    private static readonly TimeSpan QuietAfterBurstFor = AgentTiming.SilentAfter;
    private static readonly TimeSpan SyncWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryEvery = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckSizeEvery = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan CheckAgeEvery = TimeSpan.FromHours(1);
    private static readonly TimeSpan HungAfter = TimeSpan.FromMinutes(5);

    private readonly Channel<bool> due = Signal();
    private readonly Channel<bool> urgent = Signal();
    private readonly Channel<bool> gaps = Signal();
    private readonly Channel<bool> damage = Signal();
    private readonly ConcurrentDictionary<(V1.ArchiveTable, long), V1.DamagedRow> reportedRows = [];
    private readonly RecentEntries recent = new();
    private readonly SemaphoreSlim gate = new(1);
    private readonly Lock gapGate = new();
    private ArchiveFile? file;

    // If the new file fails in the same way, the disk is at fault, and more copies would only fill it.
    private bool wasSetAside;
    private TaskCompletionSource advanced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private (long Size, long Age) prunedAt;
    private long commitIndex;
    private long restoredIndex;
    private long busySince;
    private long flushedIndex;
    private volatile Func<CancellationToken, Task>? flushLedger;
    private volatile int closedMax;
    private volatile V1.HistorySummary? summary;
    private volatile bool hasNewGap;
    private volatile bool isSuspect;
    private volatile string? problem;

    public string Folder => folder;

    /// <summary>What is on disk; null: the archive has not been opened.</summary>
    public V1.HistorySummary? Summary => summary;

    /// <summary>Why the archive is not updated; null: it is.</summary>
    public string? Problem =>
        Volatile.Read(ref busySince) is > 0 and var since && Stopwatch.GetElapsedTime(since) > HungAfter
            ? $"A write to {ArchiveFile.PathIn(folder)} has taken more than {HungAfter.TotalMinutes} minutes"
            : problem;

    /// <summary>Has an item when the archive lacks entries that a peer may have.</summary>
    public ChannelReader<bool> Gaps => gaps.Reader;

    /// <summary>Has an item when the summary lists a damaged row that it did not list before.</summary>
    public ChannelReader<bool> Damage => damage.Reader;

    /// <summary>The archive has skipped entries, and the peers have not been asked for them yet.</summary>
    public bool AwaitsCopy => Index < Volatile.Read(ref restoredIndex) || hasNewGap;

    /// <summary>It has entries that this server's log does not, and that a recovery may have discarded.</summary>
    public bool IsAheadOfLog => Index > Volatile.Read(ref commitIndex);

    private long Index => summary?.Archive.LogIndex ?? 0;

    public static bool IsFileError(Exception error) =>
        error is SqliteException or LedgerException or IOException or UnauthorizedAccessException
        || ArchiveFile.IsDamage(error);

    /// <summary>Takes what a starting core has committed already.</summary>
    public void Follow(StoredState stored, ProtocolOptions options, Ledger ledger)
    {
        flushLedger = ledger.FlushAsync;
        Volatile.Write(ref flushedIndex, 0);
        closedMax = options.ClosedIncidentsMax;
        Volatile.Write(ref restoredIndex, 0);
        recent.Clear();
        Follow(stored.CommitIndex);
    }

    public void Follow(Effect.Restored restored)
    {
        Volatile.Write(ref restoredIndex, restored.Snapshot.LastIndex.Value);
        recent.Clear();
        Follow(restored.Snapshot.LastIndex);
        StepNow();
    }

    /// <param name="committed">The ledger has written them, perhaps only to its journal.</param>
    public void Follow(EquatableArray<Entry> committed)
    {
        recent.Add(committed.AsSpan());
        Follow(committed[^1].Index);
    }

    /// <summary>A query has failed. The writer may never read the damaged page, so it checks the whole file.</summary>
    public void NoteFailedRead(Exception error)
    {
        if (error is SqliteException && ArchiveFile.IsDamage(error))
        {
            isSuspect = true;
            StepNow();
        }
    }

    /// <summary>A reader has met these damaged rows.</summary>
    public void NoteDamaged(IEnumerable<V1.DamagedRow> rows)
    {
        var listed = summary?.Archive.Damaged ?? [];
        foreach (var row in rows.ExceptBy(listed.Select(DamagedRows.Key), DamagedRows.Key))
        {
            if (listed.Count + reportedRows.Count < DamagedRows.ListedMax && reportedRows.TryAdd(row.Key(), row))
            {
                StepNow();
            }
        }
    }

    public void NoteAskedPeers()
    {
        lock (gapGate)
        {
            hasNewGap &= gaps.Reader.Count > 0;
        }
    }

    /// <summary>Waits briefly until the archive has an entry; false: it does not have it.</summary>
    public async Task<bool> SyncAsync(long index, CancellationToken stop)
    {
        Task? timeout = null;
        while (Volatile.Read(ref advanced).Task is var next && (summary is null || Index < index))
        {
            urgent.Writer.TryWrite(true);
            timeout ??= Task.Delay(SyncWithin, stop);
            if (Problem is not null || await Task.WhenAny(timeout, next) == timeout)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Lends out the archive. New entries wait in the ledger meanwhile.</summary>
    /// <returns>False: a file could not be read or written, which <see cref="Problem"/> then says.</returns>
    public Task<bool> UseAsync(Func<ArchiveFile, Task> use, CancellationToken stop) =>
        UseAsync(use, needsRoom: true, stop);

    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new Timer(_ => due.Writer.TryWrite(true), null, CheckSizeEvery, CheckSizeEvery);
        while (true)
        {
            await storm.WaitAsync(stop);
            due.Reader.TryRead(out _);
            var (hasMore, committed) = (false, Volatile.Read(ref commitIndex));
            var step = UseAsync(open => BlockingCall.StartAsync(() => hasMore = Step(open)), needsRoom: false, stop);
            if (!await step.WaitAsync(stop))
            {
                await Task.Delay(problem is null ? TimeSpan.Zero : RetryEvery, stop);
            }
            else if (!hasMore)
            {
                if (Index < committed && Interlocked.Exchange(ref flushedIndex, committed) != committed)
                {
                    // Not awaited: while the ledger's disk is full, pruning must go on.
                    _ = FlushLedgerAsync(stop);
                }

                await due.Reader.WaitToReadAsync(stop);
                await CollectAsync(stop);
            }
        }
    }

    public void Dispose()
    {
        // A write that is still running ends with the process, and the next start repeats it.
        if (gate.Wait(0))
        {
            file?.Dispose();
        }
    }

    private static Channel<bool> Signal() => Channel.CreateBounded<bool>(1);

    private static IOException NoRoom() => new($"under {FreeBytesMin >> 20} MiB are free");

    private static bool IsDue(long last, TimeSpan every) => last == 0 || Stopwatch.GetElapsedTime(last) >= every;

    private void StepNow()
    {
        urgent.Writer.TryWrite(true);
        due.Writer.TryWrite(true);
    }

    private void Follow(LogIndex committed)
    {
        Volatile.Write(ref commitIndex, committed.Value);
        due.Writer.TryWrite(true);
    }

    private async Task<bool> UseAsync(Func<ArchiveFile, Task> use, bool needsRoom, CancellationToken stop)
    {
        await gate.WaitAsync(stop);
        try
        {
            var open = await BlockingCall.StartAsync(() => Open(needsRoom));
            await use(open);
            (problem, wasSetAside) = (null, false);
            Publish(open);
            return true;
        }
        catch (Exception error) when (IsFileError(error))
        {
            await BlockingCall.StartAsync(() => Recover(error));
            return false;
        }
        finally
        {
            gate.Release();
        }
    }

    /// <summary>Has the ledger move its journal into the database, where the archive reads.</summary>
    private async Task FlushLedgerAsync(CancellationToken stop)
    {
        await (flushLedger?.Invoke(stop) ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        due.Writer.TryWrite(true);
    }

    private async Task CollectAsync(CancellationToken stop)
    {
        var startedAt = Stopwatch.GetTimestamp();
        bool isBusy;
        do
        {
            var before = Volatile.Read(ref commitIndex);
            using var quiet = CancellationTokenSource.CreateLinkedTokenSource(stop);
            quiet.CancelAfter(before - Index > BurstEntries ? QuietAfterBurstFor : QuietFor);
            Task asked = urgent.Reader.ReadAsync(quiet.Token).AsTask();
            await asked.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            isBusy = asked.IsCanceled && Volatile.Read(ref commitIndex) != before;
        } while (isBusy && Stopwatch.GetElapsedTime(startedAt) < CollectForMax && !stop.IsCancellationRequested);
    }

    private ArchiveFile Open(bool needsRoom)
    {
        if (file is null)
        {
            file = new(folder) { Warn = text => LogChanged(log, text) };
            Publish(file);
        }

        return needsRoom && FreeBytes() < FreeBytesMin ? throw NoRoom() : file;
    }

    // ramfs reports no size.
    private long FreeBytes() =>
        new DriveInfo(Path.GetFullPath(folder)) is { TotalSize: > 0 } drive ? drive.AvailableFreeSpace : long.MaxValue;

    /// <returns>True: more entries wait.</returns>
    private bool Step(ArchiveFile open)
    {
        Volatile.Write(ref busySince, Stopwatch.GetTimestamp());
        try
        {
            if (isSuspect)
            {
                isSuspect = false;
                open.Verify();
            }

            if (reportedRows.ToArray() is [_, ..] rows)
            {
                open.NoteDamaged(rows.Select(static row => row.Value));
                Publish(open);
                Array.ForEach(rows, row => reportedRows.TryRemove(row));
            }

            // Pruning is what may end a full disk, so it goes on while new entries wait in the ledger.
            if (FreeBytes() < FreeBytesMin)
            {
                PruneIfDue(open, FreeBytes);
                Publish(open);
                if (FreeBytes() < FreeBytesMin)
                {
                    throw NoRoom();
                }
            }

            var committed = Volatile.Read(ref commitIndex);
            open.ClosedMax = closedMax;
            if (open.CatchUp(committed, recent) && open.Summary.Archive.LogIndex < committed)
            {
                return true;
            }

            PruneIfDue(open, freeBytes: null);
            return false;
        }
        finally
        {
            Volatile.Write(ref busySince, 0);
        }
    }

    private void PruneIfDue(ArchiveFile open, Func<long>? freeBytes)
    {
        if (
            open.Summary.Archive.LogIndex > 0
            && core.State.BootstrapEntry?.Payload is EntryPayload.Bootstrapped bootstrapped
            && open.Summary.Cluster == $"{bootstrapped.Cluster.Value:x32}"
            && IsDue(prunedAt.Size, CheckSizeEvery / 2)
        )
        {
            var byAge = IsDue(prunedAt.Age, CheckAgeEvery);
            open.Prune(limits, byAge ? ClusterTime.UnixMs : null, core.State.Incidents.Keys, freeBytes);
            prunedAt = (Stopwatch.GetTimestamp(), byAge ? Stopwatch.GetTimestamp() : prunedAt.Age);
        }
    }

    private void Publish(ArchiveFile open)
    {
        var known = summary is { } before ? ArchiveGaps.Missed(before.Archive) : [];
        var isNewGap = ArchiveGaps.Missed(open.Summary.Archive).Except(known).Any();
        var listed = (summary?.Archive.Damaged ?? []).Select(DamagedRows.Key);
        var damaged = open.Summary.Archive.Damaged.ExceptBy(listed, DamagedRows.Key).ToList();
        lock (gapGate)
        {
            // The signal comes last: a copier that wakes and finds no gap in the summary waits for the next signal.
            hasNewGap |= isNewGap;
            summary = open.Summary;
            if (isNewGap)
            {
                gaps.Writer.TryWrite(true);
            }
        }

        if (damaged.Count > 0)
        {
            LogDamaged(log, DamagedRows.Describe(damaged));
            damage.Writer.TryWrite(true);
        }

        (progress.Index, progress.IsMigrated) = (Index, open.IsMigrated);
        Interlocked.Exchange(ref advanced, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    /// <summary>Closes the archive after an error. A damaged one is set aside, and the next use starts a new one.</summary>
    private void Recover(Exception error)
    {
        var isDamaged = (file is null || error is SqliteException) && ArchiveFile.IsDamage(error);
        file?.Dispose();
        file = null;
        var text = $"Cannot update {ArchiveFile.PathIn(folder)}: {error.Message}";
        try
        {
            if (isDamaged && !wasSetAside)
            {
                (progress.Index, summary, wasSetAside) = (0, null, true);
                LogChanged(
                    log,
                    $"The archive is damaged, and is now {ArchiveFile.SetAside(folder, "damaged")}: {error.Message}"
                );
                return;
            }
        }
        catch (Exception failure) when (IsFileError(failure))
        {
            text += $". {failure.Message}";
        }

        if (Interlocked.Exchange(ref problem, text) != text)
        {
            LogFailed(log, text);
        }
    }

    /// <summary group="Archive">This server cannot read or update its archive, so lists and statistics may be incomplete. Reports and
    /// acks are not affected.</summary>
    /// <remarks>Check the free space and permissions of the data directory. Other servers have their own archive.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "history.failed", Message = "{Problem}")]
    private static partial void LogFailed(ILogger log, string problem);

    /// <summary group="Archive">Some records of this server's archive cannot be decoded. Lists and backups leave them out until the
    /// server has repaired them from its ledger or from a peer.</summary>
    /// <remarks>Check this server's disk and memory.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "history.damaged", Message = "The archive has {Records}")]
    private static partial void LogDamaged(ILogger log, string records);

    /// <summary group="Archive">This server has set a file aside, or has removed incidents that a quorum recovery discarded.</summary>
    /// <remarks>Delete the file once you no longer need it.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "history.replaced", Message = "{Change}")]
    private static partial void LogChanged(ILogger log, string change);
}
