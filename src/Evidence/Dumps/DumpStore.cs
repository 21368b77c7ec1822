using System.Net;
using ClusterRas.Evidence.DumpAnalysis;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Dumps;

/// <summary>Watches a dump directory and attaches its dumps and kernel logs to their incidents.</summary>
/// <remarks>It polls, because inotify does not see other NFS clients.</remarks>
/// <param name="resolve">The addresses of a host of the topology; must not block.</param>
/// <param name="log">Called when a condition begins, not while it lasts.</param>
public sealed class DumpStore(
    DumpStoreOptions options,
    IEvidenceSink sink,
    KernelLogClassifier classifier,
    Func<string, IPAddress[]> resolve,
    Action<DumpEvent, string> log,
    TimeProvider clock
)
{
    private const long FreeBytesMin = 1L << 30;
    private static readonly TimeSpan PollEvery = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FullScanEvery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan HungAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan IncidentOpensWithin = TimeSpan.FromSeconds(30);

    private readonly string root = Path.GetFullPath(options.Directory + "/");
    private readonly DumpScanner scanner = new(options.Directory);
    private readonly long started = clock.GetTimestamp();
    private Dictionary<string, DumpProgress> dumps = [];
    private HashSet<(DumpEvent, string)> conditions = [];
    private HashSet<(DumpEvent, string)> earlierConditions = [];
    private TimeSpan fullScanDue;
    private TimeSpan busyUntil = FullScanEvery;

    /// <summary>Receives the complete dumps after each scan.</summary>
    public DumpAnalyzer? Analyzer { get; init; }

    private TimeSpan Now => clock.GetElapsedTime(started);

    /// <summary>Runs until cancelled, which also works while the mount hangs.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(PollEvery, clock);
        do
        {
            await PollAsync(stop);
        } while (await timer.WaitForNextTickAsync(stop));
    }

    internal async Task PollAsync(CancellationToken stop)
    {
        var status = await sink.ViewAsync(stop);
        if (status.State.Open.Values.SelectMany(ids => ids).Any(id => status.State.Incidents[id].Kind.IsFatal()))
        {
            busyUntil = Now + FullScanEvery;
        }

        var isFull = Now >= fullScanDue;
        if (isFull || Now < busyUntil)
        {
            fullScanDue = isFull ? Now + FullScanEvery : fullScanDue;
            (earlierConditions, conditions) = (conditions, []);
            await TryAsync(ScanAsync(status.Nodes, isFull, stop));
        }
    }

    private async Task ScanAsync(INodeDirectory topology, bool isFull, CancellationToken stop)
    {
        var scan = await OnOwnThreadAsync(
            () => scanner.Scan(name => topology.FindNode(name) is not null, isFull),
            stop
        );
        var now = Now;
        dumps = scan.Dumps.ToDictionary(
            dump => dump.Directory,
            dump => dumps.GetValueOrDefault(dump.Directory) ?? new(dump, now)
        );
        scan.Dumps.ForEach(dump => dumps[dump.Directory].Observe(dump, now));
        Report(DumpEvent.Watching, root);
        if (scan.Problems is [var problem, ..])
        {
            Report(DumpEvent.Unavailable, $"{root}: {problem}");
        }

        if (scan.FreeBytes < FreeBytesMin || scan.Dumps.Exists(dump => dump.Size > scan.FreeBytes / 2))
        {
            Report(DumpEvent.LowSpace, root, $" has only {scan.FreeBytes >> 20} MiB free");
        }

        var status = await sink.ViewAsync(stop);
        foreach (var group in dumps.Values.GroupBy(progress => DumpMatch.NodeOf(progress.Dump, status, resolve)))
        {
            if (group.Key is not { } node)
            {
                group.ToList().ForEach(progress => ReportUnmatched(progress, "its host is not in the topology"));
                continue;
            }

            var failures = IncidentMatch.Failures(status.State, node).ToList();
            foreach (var progress in group.Where(progress => !progress.IsRefused))
            {
                await TryAsync(
                    FollowAsync(
                        progress,
                        failures,
                        status.State.NodeBoots.GetValueOrDefault(node)?.Current.Id,
                        now,
                        stop
                    )
                );
            }

            await TryAsync(PruneAsync(group.Select(progress => progress.Dump), stop));
        }

        Analyzer?.Offer(
            root,
            [
                .. from progress in dumps.Values
                where progress is { Incident: not null, Dump.State: AttachmentStates.Complete }
                select new AnalysisJob(progress.Incident!.Value, progress.Dump),
            ]
        );
        if (scan.Problems.Count == 0)
        {
            await MarkDeletedAsync(status, stop);
        }
    }

    private async Task FollowAsync(
        DumpProgress progress,
        List<Incident> failures,
        BootId? currentBoot,
        TimeSpan now,
        CancellationToken stop
    )
    {
        var dump = progress.Dump;
        var allowSkew = now - progress.FirstSeen >= IncidentOpensWithin;
        if (DumpMatch.IncidentOf(dump, failures, currentBoot, progress.GrewAt == now, allowSkew) is not { } incident)
        {
            ReportUnmatched(progress, "its node has no incident at that time");
            return;
        }

        progress.Incident = incident.Id;
        var recorded = DumpMatch.Recorded(incident, AttachmentTypes.Dump, dump.Name);
        var nowUnixMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var state = progress.Update(recorded, incident.Closed == CloseReason.Rebooted, options.StallAfter, now);
        if (state is not null)
        {
            var attachment = DumpAttachments.Of(dump, state, incident, nowUnixMs);
            progress.IsRefused = await sink.AttachAsync(incident.Id, attachment, null, stop) is not null;
        }

        // kdump finishes the log before it starts the vmcore.
        var isLogFinal = dump.Core is not null || (state ?? recorded?.State) != AttachmentStates.Incomplete;
        if (
            dump.Log is { } path
            && isLogFinal
            && DumpMatch.Recorded(incident, AttachmentTypes.KernelLog, dump.Name) is null
        )
        {
            var text = await OnOwnThreadAsync(() => DumpScanner.ReadLog(path), stop);
            var attachment = DumpAttachments.LogOf(dump, incident, nowUnixMs);
            progress.IsRefused |=
                await sink.AttachLogAsync(incident.Id, attachment, text, classifier, stop) is not null;
        }
    }

    private async Task PruneAsync(IEnumerable<Dump> ofNode, CancellationToken stop)
    {
        var complete = ofNode
            .Where(dump => dump.State == AttachmentStates.Complete)
            .OrderByDescending(dump => dump.StartedUnixMs);
        foreach (var dump in complete.Skip(options.Keep ?? int.MaxValue))
        {
            log(
                DumpEvent.Deleted,
                await OnOwnThreadAsync(
                    () =>
                    {
                        scanner.DeleteCore(dump);
                        return dump.Core!;
                    },
                    stop
                )
            );
        }
    }

    /// <summary>Only for what this node has recorded: the same path is another directory elsewhere.</summary>
    private async Task MarkDeletedAsync(ClusterView status, CancellationToken stop)
    {
        var missing =
            from incident in status.State.Incidents.Values
            from attachment in incident.Attachments.Select(record => record.Attachment)
            where
                attachment
                    is {
                        Type: AttachmentTypes.Dump,
                        Source: AttachmentSources.Kdump,
                        State: not AttachmentStates.Deleted
                    }
            where
                attachment.Collector == status.Node && IsGone(attachment, status.Nodes.FindNode(incident.Victim)?.Name)
            select (
                incident.Id,
                attachment with
                {
                    State = AttachmentStates.Deleted,
                    Summary = DumpAttachments.SummaryOf(AttachmentStates.Deleted),
                }
            );
        foreach (var (incident, attachment) in missing)
        {
            await sink.AttachAsync(incident, attachment, null, stop);
        }
    }

    private bool IsGone(Attachment attachment, string? group) =>
        new[] { Path.Join(root, attachment.Name), Path.Join(root, group, attachment.Name) }.Any(directory =>
            attachment.Location.StartsWith(directory, StringComparison.Ordinal)
            && (!dumps.TryGetValue(directory, out var found) || (found.Dump.Core is null && attachment.Size > 0))
        );

    private void ReportUnmatched(DumpProgress progress, string reason)
    {
        var isRecent = progress.Dump.StartedUnixMs > clock.GetUtcNow().AddDays(-1).ToUnixTimeMilliseconds();
        if (isRecent && Now - progress.FirstSeen >= IncidentOpensWithin)
        {
            Report(DumpEvent.Unmatched, progress.Dump.Directory, $": {reason}");
        }
    }

    private void Report(DumpEvent kind, string subject, string detail = "")
    {
        if (conditions.Add((kind, subject)) && !earlierConditions.Contains((kind, subject)))
        {
            log(kind, subject + detail);
        }
    }

    private async Task TryAsync(Task step)
    {
        try
        {
            await step;
        }
        catch (Exception error) when (error is not (OperationCanceledException or OutOfMemoryException))
        {
            Report(DumpEvent.Unavailable, $"{root}: {error.Message}");
        }
    }

    /// <summary>A hung mount holds one background thread, and nothing more is started until it answers.</summary>
    private async Task<T> OnOwnThreadAsync<T>(Func<T> operation, CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        var task = BlockingCall.StartAsync(operation);
        try
        {
            return await task.WaitAsync(HungAfter, clock, stop);
        }
        catch (TimeoutException)
        {
            Report(DumpEvent.Unavailable, $"{root}: no answer for {HungAfter.TotalSeconds} seconds");
            earlierConditions.Remove((DumpEvent.Watching, root));
            return await task.WaitAsync(stop);
        }
    }
}
