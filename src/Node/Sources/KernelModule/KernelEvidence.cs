using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Local;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Attaches what a kernel sends beside its report: its log, and why it does not wait. Reports and acks never wait for this.</summary>
internal sealed class KernelEvidence(
    Func<Task<NodeStatus>> readStatus,
    IEvidenceSink sink,
    KernelLogClassifier classifier,
    PanicReportingTracker tracker,
    EvidenceCounters counters,
    FeatureSupervisor supervisor,
    PanicLogSpool spool
)
{
    public const string Feature = "collector of panic logs";

    // These share commits and writes.
    private const int AttachedAtOnce = 192;

    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CheckOldEvery = TimeSpan.FromMilliseconds(200);

    // A kernel sends its log in one burst.
    private static readonly TimeSpan LostAfter = TimeSpan.FromMilliseconds(500);

    // A flood that never ends must not keep incomplete logs from their incidents.
    private static readonly TimeSpan UnreadAwaitedFor = TimeSpan.FromSeconds(30);

    // Several servers get an agent's log. The others wait while the master makes progress.
    private static readonly TimeSpan MasterGoesFirstFor = TimeSpan.FromSeconds(5);

    // Without a quorum there is no incident yet.
    private static readonly TimeSpan IncidentWithin = TimeSpan.FromMinutes(30);

    private readonly Channel<bool> wake = Channel.CreateBounded<bool>(1);
    private long unreadSinceNs = Instant.Never.Nanoseconds;
    private long newestAttached;
    private Instant masterBusyAt;

    /// <summary>Reports are waiting for the log, and go before agents' traces.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Pieces that have arrived since then may still be in a socket; never: all have been read.</summary>
    public Instant UnreadSince
    {
        get => new(Volatile.Read(ref unreadSinceNs));
        set => Volatile.Write(ref unreadSinceNs, value.Nanoseconds);
    }

    /// <summary>Takes a verified piece, without waiting.</summary>
    public void Add(LogPiece piece, byte[] bootKey, Instant at)
    {
        if (spool.Add(piece, bootKey, at))
        {
            wake.Writer.TryWrite(true);
        }
    }

    /// <summary>Takes the reason from a verified report, without waiting.</summary>
    public void Add(KernelEventId id, NoWaitReason reason)
    {
        spool.Add(id, reason, MonotonicClock.Now);
        wake.Writer.TryWrite(true);
    }

    /// <summary>Attaches until cancelled. It has no timer while nothing is pending.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        do
        {
            while (spool.ChangedAt is { } changedAt)
            {
                var status = await readStatus().WaitAsync(stop).ConfigureAwait(false);
                var due = TakeDue(status);
                var isRecent = MonotonicClock.Now - changedAt < 2 * LostAfter;
                await (
                    due.Count > 0
                        ? Task.WhenAll(due.Select(item => FinishAsync(item, status.Book, stop)))
                        : Task.Delay(isRecent ? CheckEvery : CheckOldEvery, stop)
                ).ConfigureAwait(false);
            }
        } while (await wake.Reader.ReadAsync(stop).ConfigureAwait(false));
    }

    private static Attachment? LogOf(Incident incident) =>
        AttachmentRules
            .Current(incident, new(AttachmentTypes.KernelLog, AttachmentSources.KernelModule, 0, ""))
            ?.Attachment;

    private static Incident? IncidentOf(PanicLogSpool.Item item, IncidentBook book) =>
        IncidentMatch.OfBoot(book, item.Event.Node, item.Event.Boot.Boot);

    private static string Loss(PanicLog log) =>
        log.Dropped > 0
            ? $"its first {log.Dropped} KiB were dropped, because the server was overloaded"
            : $"{log.Missing} of {log.Count} pieces were lost";

    private List<PanicLogSpool.Item> TakeDue(NodeStatus status)
    {
        var now = MonotonicClock.Now;
        var isPaused = IsPaused;
        masterBusyAt = isPaused ? now : masterBusyAt;
        return spool.Take(isPaused ? 0 : AttachedAtOnce, IsDueOrBroken);

        bool IsDueOrBroken(PanicLogSpool.Item item)
        {
            try
            {
                return IsDue(item, status, now);
            }
            catch (Exception error) when (supervisor.Contain(Feature, error))
            {
                return true;
            }
        }
    }

    private bool IsDue(PanicLogSpool.Item item, NodeStatus status, Instant now)
    {
        var id = item.Event;
        if (IncidentOf(item, status.Book) is not { } incident)
        {
            return now - item.ChangedAt > IncidentWithin
                || !ReplayCheck.IsCurrentBoot(id, status, tracker.LastBootOf(id.Node));
        }

        if (item.Log is { } log && log.Missing > log.Dropped && MayGetMore(item, now))
        {
            return false;
        }

        if (!id.Node.IsAgent || status.Master == status.Node)
        {
            return true;
        }

        if (LogOf(incident) is not null)
        {
            // Only a new log is progress, so that replayed pieces hold nothing back.
            if (incident.Attachments[^1].Index.Value > newestAttached)
            {
                (newestAttached, masterBusyAt) = (incident.Attachments[^1].Index.Value, now);
            }

            return true;
        }

        item.IncidentSeenAt ??= now;
        return now - Instant.Max(item.IncidentSeenAt.Value, masterBusyAt) >= MasterGoesFirstFor;
    }

    private bool MayGetMore(PanicLogSpool.Item item, Instant now)
    {
        var readUntil = item.Event.Node.IsAgent ? Instant.Min(now, UnreadSince) : now;
        return Instant.Max(readUntil, now - UnreadAwaitedFor) - item.ChangedAt <= LostAfter;
    }

    /// <summary>One log that cannot be handled costs no other.</summary>
    private async Task FinishAsync(PanicLogSpool.Item item, IncidentBook book, CancellationToken stop)
    {
        try
        {
            if (IncidentOf(item, book) is not { } incident)
            {
                counters.Add(AttachmentSources.KernelModule, "expired");
                return;
            }

            if (item.Log is { } log && LogOf(incident) is not { State: "" })
            {
                await AttachLogAsync(incident, log, item.UnixMs, stop).ConfigureAwait(false);
            }

            if (item.Reason != NoWaitReason.None)
            {
                var summary = $"The kernel did not wait for the ack, because {item.Reason.Explain()}";
                var noWait = new Attachment(
                    AttachmentTypes.NoWait,
                    AttachmentSources.KernelModule,
                    item.UnixMs,
                    summary
                );
                await sink.AttachAsync(incident.Id, noWait, null, stop).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (!stop.IsCancellationRequested && supervisor.Contain(Feature, error))
        {
            counters.Add(AttachmentSources.KernelModule, "failed");
        }
        finally
        {
            item.Log?.Dispose();
        }
    }

    private Task<string?> AttachLogAsync(Incident incident, PanicLog pieces, long unixMs, CancellationToken stop)
    {
        var (text, afterLastGap) = pieces.Read();
        var (logged, task) = RunningTask.Split(text);
        var crash = classifier.Analyze(logged);
        var log = new Attachment(
            AttachmentTypes.KernelLog,
            AttachmentSources.KernelModule,
            unixMs,
            "The end of the kernel log, sent during the panic"
        )
        {
            Task = task,
        };
        if (pieces.Missing > 0)
        {
            log = log with { Summary = $"{log.Summary}; {Loss(pieces)}", State = AttachmentStates.Incomplete };

            // With frames missing, one bug would get a second signature.
            if (crash.Signature != classifier.Analyze(RunningTask.Split(afterLastGap).Log).Signature)
            {
                crash = crash with { Signature = "" };
            }
        }

        return sink.AttachLogAsync(incident.Id, log, text, crash, stop);
    }
}
