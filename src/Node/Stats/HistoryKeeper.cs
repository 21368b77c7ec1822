using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Protocol;
using ClusterRas.Storage.History;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Node.Stats;

/// <summary>Keeps the history current and saves it. The core only queues entries here, and no failure here stops the daemon.</summary>
internal sealed partial class HistoryKeeper(string folder, ILogger log) : IDisposable
{
    /// <summary>More than a whole history takes: the rest of a disk belongs to the ledger.</summary>
    public const long FreeBytesMin = 128 << 20;

    /// <summary>Boots and outages that are kept.</summary>
    private const int RowsMax = 400_000;

    private static readonly TimeSpan ApplyAfter = TimeSpan.FromSeconds(1);

    // What a crash loses is replayed from the log.
    private static readonly TimeSpan SaveEvery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LastSaveWithin = TimeSpan.FromSeconds(2);

    private readonly Channel<Action<HistoryRecorder>> queue = Channel.CreateBounded<Action<HistoryRecorder>>(1 << 20);
    private readonly Channel<bool> snapshots = Channel.CreateBounded<bool>(1);
    private readonly SemaphoreSlim gate = new(0);
    private readonly HistoryFile file = new(folder);
    private SiteHistory history = new();
    private HistoryRecorder? recorder;
    private volatile bool maySave = true;
    private volatile bool isPaused;
    private volatile bool isFromSnapshot;
    private volatile bool awaitsCopy;
    private volatile string? problem;

    /// <summary>Why the history is incomplete or not saved; null: it is in order.</summary>
    public string? Problem => problem;

    /// <summary>Has an item after the history has met a snapshot, so that it may lack rows.</summary>
    public ChannelReader<bool> Snapshots => snapshots.Reader;

    /// <summary>In this process, the history began with a snapshot or skipped to the master's, and has not been replaced since.</summary>
    public bool IsFromSnapshot => isFromSnapshot;

    /// <summary>The master has sent a snapshot, and the peers have not been asked for their history since.</summary>
    public bool AwaitsCopy
    {
        get => awaitsCopy;
        set => awaitsCopy = value;
    }

    /// <inheritdoc cref="HistoryRecorder.Recoveries"/>
    /// <remarks>Read it within <see cref="UseAsync"/>.</remarks>
    public IEnumerable<(long From, long Until)> Recoveries => recorder?.Recoveries ?? [];

    /// <inheritdoc cref="HistoryRecorder.IsAheadOfLog"/>
    /// <remarks>Read it within <see cref="UseAsync"/>.</remarks>
    public bool IsAheadOfLog => recorder?.IsAheadOfLog ?? true;

    /// <summary>Takes what a starting core has committed already.</summary>
    public void Follow(StoredState stored, ProtocolOptions options) =>
        Post(to =>
        {
            to.ClosedMax = options.ClosedIncidentsMax;
            if (stored.Snapshot is { } snapshot)
            {
                Restore(to, snapshot, skipsEntries: history.Extent.Index == 0);
            }

            to.Apply(stored.Entries.Where(entry => entry.Index.Value <= stored.CommitIndex.Value));
        });

    public void Follow(Effect.Committed committed) => Post(to => to.Apply(committed.Entries));

    public void Follow(Effect.Restored restored)
    {
        awaitsCopy = true;
        Post(to => Restore(to, restored.Snapshot, skipsEntries: true));
    }

    /// <summary>Runs a function on the up-to-date history. One runs at a time, so queries never take more than one core.</summary>
    public async Task<T> UseAsync<T>(Func<SiteHistory, T> use, CancellationToken stop)
    {
        await gate.WaitAsync(stop).ConfigureAwait(false);
        try
        {
            return await BlockingCall
                .StartAsync(() =>
                {
                    ApplyQueued();
                    return use(history);
                })
                .ConfigureAwait(false);
        }
        finally
        {
            gate.Release();
        }
    }

    /// <summary>Replaces the history with another that covers it. New entries wait meanwhile, so that none is lost in between.</summary>
    /// <param name="fetch">Gets a history that includes the given entry.</param>
    public async Task<bool> TryReplaceAsync(Func<long, Task<SiteHistory>> fetch, CancellationToken stop)
    {
        try
        {
            var index = await UseAsync(Pause, stop).ConfigureAwait(false);
            var other = await fetch(index).ConfigureAwait(false);
            return await UseAsync(all => TryReplace(all, other), stop).ConfigureAwait(false);
        }
        finally
        {
            isPaused = false;
        }

        long Pause(SiteHistory all)
        {
            isPaused = true;
            return all.Extent.Index;
        }

        bool TryReplace(SiteHistory all, SiteHistory other)
        {
            if (!HistoryChoice.Covers(other, all))
            {
                return false;
            }

            all.ReplaceWith(other);
            isFromSnapshot = false;
            return true;
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        // After a restart of the worker, the file lacks what has been applied since the last save.
        if (recorder is null)
        {
            await BlockingCall.StartAsync(Load).WaitAsync(stop).ConfigureAwait(false);
            recorder = new(history);
            gate.Release();
        }

        var saving = KeepSavingAsync(stop);
        try
        {
            await Loops.AllAsync(saving, KeepApplyingAsync(stop)).WaitAsync(stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await Task.WhenAny(saving, Task.Delay(LastSaveWithin, CancellationToken.None))
                .Unwrap()
                .ConfigureAwait(false);
        }
    }

    public void Dispose() => gate.Dispose();

    private static bool IsFileError(Exception error) =>
        error is SqliteException or IOException or UnauthorizedAccessException;

    private void Restore(HistoryRecorder to, Snapshot snapshot, bool skipsEntries)
    {
        to.Restore(snapshot);
        isFromSnapshot |= skipsEntries;
        snapshots.Writer.TryWrite(true);
    }

    private void Post(Action<HistoryRecorder> work)
    {
        if (!queue.Writer.TryWrite(work))
        {
            StopRecording("it fell too far behind the log");
        }
    }

    private void StopRecording(string reason)
    {
        maySave = false;
        if (queue.Writer.TryComplete())
        {
            Report($"The history is not updated until rasd restarts: {reason}");
        }
    }

    private void ApplyQueued()
    {
        try
        {
            for (var left = isPaused ? 0 : queue.Reader.Count; left > 0 && queue.Reader.TryRead(out var work); left--)
            {
                work(recorder!);
            }
        }
        catch (Exception error)
        {
            StopRecording(error.Message);
        }
    }

    private void Load()
    {
        try
        {
            history = new(file.Read());
        }
        catch (Exception error)
        {
            // Only a file that was set aside may be replaced.
            maySave = error is InvalidDataException;
            Report($"Cannot read {file.Path}, so the history has only what the log holds: {error.Message}");
        }
    }

    private async Task KeepApplyingAsync(CancellationToken stop)
    {
        while (await queue.Reader.WaitToReadAsync(stop).ConfigureAwait(false))
        {
            await Task.Delay(ApplyAfter, stop).ConfigureAwait(false);
            await UseAsync(static _ => true, stop).ConfigureAwait(false);
        }
    }

    private async Task KeepSavingAsync(CancellationToken stop)
    {
        // The first save comes early: the core may soon compact the log that was just replayed.
        var delay = TimeSpan.FromSeconds(5);
        do
        {
            await Task.Delay(delay, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            delay = SaveEvery;
            var isSaved = false;
            try
            {
                isSaved =
                    await UseAsync(TakeUnsaved, CancellationToken.None).ConfigureAwait(false) is not var (rows, isAll)
                    || await BlockingCall.StartAsync(() => TrySave(rows, isAll)).ConfigureAwait(false);
            }
            finally
            {
                if (!isSaved)
                {
                    await UseAsync(static all => all.NeedsRewrite = true, CancellationToken.None).ConfigureAwait(false);
                }
            }
        } while (!stop.IsCancellationRequested);
    }

    private (HistoryRows Rows, bool IsAll)? TakeUnsaved(SiteHistory all)
    {
        all.Trim(RowsMax);
        return maySave ? all.TakeUnsaved() : null;
    }

    private bool TrySave(HistoryRows rows, bool isAll)
    {
        try
        {
            // ramfs reports no size.
            if (new DriveInfo(Path.GetFullPath(folder)) is { TotalSize: > 0, AvailableFreeSpace: < FreeBytesMin })
            {
                throw new IOException($"under {FreeBytesMin >> 20} MiB are free");
            }

            Action<HistoryRows> write = isAll ? file.Replace : file.Update;
            write(rows);
            problem = maySave ? null : problem;
            return true;
        }
        catch (Exception error) when (IsFileError(error))
        {
            Report($"Cannot save {file.Path}: {error.Message}");
            return false;
        }
    }

    private void Report(string text)
    {
        if (Interlocked.Exchange(ref problem, text) != text)
        {
            LogFailed(log, text);
        }
    }

    /// <summary group="Statistics">This server cannot read, update or save the history behind rasctl stats. Reports and
    /// acks are not affected.</summary>
    /// <remarks>Check the free space and permissions of the data directory. Other servers have their own history.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "history.failed", Message = "{Problem}")]
    private static partial void LogFailed(ILogger log, string problem);
}
