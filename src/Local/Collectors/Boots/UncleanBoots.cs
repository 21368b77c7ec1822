using System.Diagnostics;
using ClusterRas.Evidence;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Collectors.Boots;

/// <summary>Notes on disk that this boot runs, and has the cluster record earlier boots that ended uncleanly without an incident.</summary>
/// <param name="readBoot">An agent knows its boot counter only when it has joined.</param>
/// <param name="lostPrevious">The data directory is volatile and was empty, so nothing shows how the previous boot ended.</param>
internal sealed partial class UncleanBoots(
    string path,
    Func<CancellationToken, Task<BootIdentity>> readBoot,
    bool lostPrevious,
    ILocalEvidenceSink sink,
    Func<Func<EntryPayload>, CancellationToken, Task<string>> ask,
    ILogger log
)
{
    private static readonly TimeSpan AliveEvery = TimeSpan.FromMinutes(1);

    /// <summary>For reports that witnesses have kept, which say more about the end.</summary>
    private static readonly TimeSpan LateReportsWait = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LastWriteTimeout = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource recorded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Stopwatch running = Stopwatch.StartNew();
    private List<UnfinishedBoot> earlier = [];
    private Task disk = Task.CompletedTask;
    private BootIdentity bootIdentity;
    private bool hasFailed;

    /// <summary>Completes when earlier boots have the incidents that they are going to get from here.</summary>
    public Task Recorded => recorded.Task;

    private static long NowUnixMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>Runs until cancelled, which counts as an orderly stop.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        bootIdentity = await readBoot(stop);
        try
        {
            await OnDisk(Load).WaitAsync(stop);
            var recording = RecordAllAsync([.. earlier], stop);
            while (true)
            {
                var tick = Task.Delay(AliveEvery, stop);
                var done = await Task.WhenAny(recording, tick);
                await done;
                var isRecorded = done == recording;
                recording = isRecorded ? Task.Delay(Timeout.Infinite, stop) : recording;
                await OnDisk(() =>
                    {
                        earlier = isRecorded ? [] : earlier;
                        Save(isRunning: true, sync: hasFailed);
                    })
                    .WaitAsync(stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await OnDisk(() => Save(isRunning: false, sync: true))
                .WaitAsync(LastWriteTimeout, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Load()
    {
        earlier = [.. BootFile.Read(path).Where(boot => boot.Boot.Id != bootIdentity.Id)];
        if (lostPrevious && earlier.Count == 0)
        {
            earlier.Add(new UnfinishedBoot(default, NowUnixMs));
        }

        Save(isRunning: true, sync: true);
    }

    private void Save(bool isRunning, bool sync)
    {
        BootFile.Write(path, isRunning ? earlier.Append(new UnfinishedBoot(bootIdentity, NowUnixMs)) : earlier, sync);
        hasFailed = false;
    }

    /// <summary>In order, and off the thread pool, because a disk can hang.</summary>
    private Task OnDisk(Action operation) => disk = RunAfterAsync(disk, operation);

    private async Task RunAfterAsync(Task previous, Action operation)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            await BlockingCall.StartAsync(operation);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (!hasFailed)
            {
                LogNotKept(log, path, error.Message.TrimEnd('.'));
            }

            hasFailed = true;
        }
    }

    private async Task RecordAllAsync(List<UnfinishedBoot> boots, CancellationToken stop)
    {
        if (boots.Count > 0)
        {
            var joined = await sink.WatchViewAsync(stop)
                .FirstAsync(
                    status => status.State.NodeBoots.GetValueOrDefault(status.Node)?.Current == bootIdentity,
                    stop
                );
            var nodeBoots = joined.State.NodeBoots[joined.Node];
            var (previous, resumedAt) = (nodeBoots.Previous, joined.History.ResumedAt.Value);

            // The boots between the log's previous one and this one may be in lost history.
            var followsLoss = nodeBoots.PreviousIndex?.Value < resumedAt && nodeBoots.CurrentIndex.Value >= resumedAt;

            // An agent notes a boot only once it has joined, so a file without its previous boot is from a copied disk.
            var isCopied =
                joined.Node.IsAgent
                && !followsLoss
                && !boots.Exists(boot => boot.Boot == default || boot.Boot.Id == previous?.Id);
            Task? lateReports = null;
            foreach (var boot in isCopied ? [] : boots)
            {
                if ((boot.Boot == default ? previous : boot.Boot) is not { } ended)
                {
                    continue;
                }

                // A restored master that misses the node blames the last boot that it knows.
                var blamed =
                    followsLoss && boot == boots[^1]
                        ? UncleanEnd.Find(joined.State, joined.Node, previous!.Value)
                        : null;
                if (
                    (
                        UncleanEnd.Find(joined.State, joined.Node, ended)
                        ?? (blamed?.Id.Index.Value >= resumedAt ? blamed : null)
                    )
                    is not { } known
                )
                {
                    await (lateReports ??= Task.Delay(LateReportsWait, stop));
                    await RecordAsync(joined.Node, boot, ended, stop);
                }
                else if (known.IsPresumedShutdown && boot.Boot != default)
                {
                    await AttachEvidenceAsync(known.Id, boot, boot.AliveUnixMs, stop);
                }
            }
        }

        recorded.TrySetResult();
    }

    private async Task RecordAsync(Fabric.NodeId node, UnfinishedBoot boot, BootIdentity ended, CancellationToken stop)
    {
        // The wall clock may be behind after a power cut.
        EntryPayload Request() =>
            UncleanEnd.Request(node, ended, Math.Max(NowUnixMs - boot.AliveUnixMs, running.ElapsedMilliseconds));

        var refusal = await ask(Request, stop);
        var state = (await sink.ViewAsync(stop)).State;
        if (refusal.Length > 0)
        {
            LogUnrecorded(log, ended.Id, refusal);
        }
        else if (UncleanEnd.Find(state, node, ended) is { IsFoundAtBoot: true } incident)
        {
            await AttachEvidenceAsync(incident.Id, boot, incident.OpenedUnixMs ?? boot.AliveUnixMs, stop);
        }
    }

    private async Task AttachEvidenceAsync(
        IncidentId incident,
        UnfinishedBoot boot,
        long unixMs,
        CancellationToken stop
    )
    {
        var summary =
            boot.Boot == default
                ? "The data directory is volatile, so it is not known when or how the boot ended"
                : "Last known to be running; rasd was never stopped in this boot";
        var attachment = new Attachment(AttachmentTypes.Boot, AttachmentSources.Host, unixMs, summary)
        {
            Name = UncleanEnd.Evidence,
        };
        await sink.AttachAsync(incident, attachment, null, stop);
    }

    /// <summary group="Disk and ledger">An earlier boot of this node ended uncleanly, and the master refused to record
    /// an incident for it.</summary>
    /// <remarks>Look for the cause in that boot's journal and in the dump directory.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "boot.end_unrecorded",
        Message = "Boot {Boot} ended without an orderly stop, but gets no incident: {Reason}"
    )]
    private static partial void LogUnrecorded(ILogger log, BootId boot, string reason);

    /// <summary group="Disk and ledger">rasd cannot note that this boot is running, which is how the next boot
    /// recognizes a crash. It retries every minute.</summary>
    /// <remarks>Free space in the data directory, or repair its disk.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "boot.not_kept",
        Message = "Cannot update {Path}: {Reason}; a crash of the whole cluster may get no incident for this node"
    )]
    private static partial void LogNotKept(ILogger log, string path, string reason);
}
