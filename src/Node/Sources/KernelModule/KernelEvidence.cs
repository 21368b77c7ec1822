using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Attaches what a kernel sends beside its report: its log, and why it does not wait. Reports and acks never wait for this.</summary>
internal sealed class KernelEvidence(
    IEvidenceSink sink,
    KernelLogClassifier classifier,
    PanicReportingTracker tracker,
    EvidenceCounters counters
)
{
    // Members have room whatever the agents send.
    private const int AgentLogBytesMax = 64 << 20;
    private const int EventsPerNodeMax = 4;

    // These share commits and fsyncs.
    private const int AttachedAtOnce = 32;

    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CheckOldEvery = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PausePerEvent = TimeSpan.FromMicroseconds(100);

    // A kernel sends its log in one burst.
    private static readonly TimeSpan LostAfter = TimeSpan.FromMilliseconds(500);

    // Several servers get an agent's log. The others wait while the master makes progress.
    private static readonly TimeSpan MasterGoesFirstFor = TimeSpan.FromSeconds(5);

    // Without a quorum there is no incident yet.
    private static readonly TimeSpan IncidentWithin = TimeSpan.FromMinutes(30);

    private readonly Lock gate = new();
    private readonly Dictionary<KernelEventId, Pending> pending = [];
    private readonly Channel<bool> wake = Channel.CreateBounded<bool>(1);
    private readonly Dictionary<NodeId, int> eventsOfNode = [];
    private long logBytes;
    private long newestAttached;
    private Instant attachedElsewhereAt;

    /// <summary>Reports are waiting for the log, and go before agents' traces.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Takes a verified piece, without waiting.</summary>
    public void Add(LogPiece piece, byte[] bootKey) =>
        Change(
            piece.Event,
            piece.LogLength,
            item =>
                Count(
                    (item.Log ??= new(piece.Event.Nonce, piece.LogLength, bootKey)).Add(piece) ? "pieces" : "repeated"
                )
        );

    /// <summary>Takes the reason from a verified report, without waiting.</summary>
    public void Add(KernelEventId id, NoWaitReason reason) => Change(id, logLength: 0, item => item.Reason = reason);

    /// <summary>Attaches until cancelled. It has no timer while nothing is pending.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (await wake.Reader.ReadAsync(stop).ConfigureAwait(false))
        {
            for (TimeSpan? pause = TimeSpan.Zero; pause is { } delay; pause = NextPause())
            {
                await Task.Delay(delay, stop).ConfigureAwait(false);
                while (TakeReady(await sink.ReadAsync(stop).ConfigureAwait(false)) is [_, ..] ready)
                {
                    await Task.WhenAll(ready.Select(one => AttachAsync(one.Incident, one.Item, stop)))
                        .ConfigureAwait(false);
                }
            }
        }
    }

    private static Attachment? LogOf(Incident incident) =>
        AttachmentRules
            .Current(incident, new(AttachmentTypes.KernelLog, AttachmentSources.KernelModule, 0, ""))
            ?.Attachment;

    private void Count(string what) => counters.Add(AttachmentSources.KernelModule, what);

    private void Change(KernelEventId id, int logLength, Action<Pending> change)
    {
        lock (gate)
        {
            var item = pending.GetValueOrDefault(id);
            var added = item?.Log is null ? logLength : 0;
            if (
                (added > 0 && id.Node.IsAgent && logBytes + added > AgentLogBytesMax)
                || (item is null && eventsOfNode.GetValueOrDefault(id.Node) >= EventsPerNodeMax)
            )
            {
                Count("overflow");
                return;
            }

            if (item is null)
            {
                pending.Add(id, item = new());
                eventsOfNode[id.Node] = eventsOfNode.GetValueOrDefault(id.Node) + 1;
            }

            logBytes += added;
            item.ChangedAt = MonotonicClock.Now;
            change(item);
        }

        wake.Writer.TryWrite(true);
    }

    private TimeSpan? NextPause()
    {
        lock (gate)
        {
            return pending.Count == 0 ? null
                : pending.Values.Any(item => MonotonicClock.Now - item.ChangedAt < 2 * LostAfter)
                    ? CheckEvery + (PausePerEvent * pending.Count)
                : CheckOldEvery;
        }
    }

    private List<(Incident Incident, Pending Item)> TakeReady(NodeStatus status)
    {
        var (ready, now) = (new List<(Incident, Pending)>(), MonotonicClock.Now);
        lock (gate)
        {
            foreach (var (id, item) in pending)
            {
                if (id.Node.IsAgent && (IsPaused || ready.Count >= AttachedAtOnce))
                {
                    continue;
                }

                if (IncidentMatch.OfBoot(status.Book, id.Node, id.Boot.Boot) is not { } incident)
                {
                    if (
                        now - item.ChangedAt > IncidentWithin
                        || !ReplayCheck.IsCurrentBoot(id, status, tracker.LastBootOf(id.Node))
                    )
                    {
                        Remove(id, item);
                        Count("expired");
                    }
                }
                else if (IsReady(incident, item, id.Node.IsAgent && status.Master != status.Node, now))
                {
                    Remove(id, item);
                    ready.Add((incident, item));
                }
            }
        }

        return ready;
    }

    private bool IsReady(Incident incident, Pending item, bool masterGoesFirst, Instant now)
    {
        if (item.Log is { Missing: > 0 } && now - item.ChangedAt <= LostAfter)
        {
            return false;
        }

        if (masterGoesFirst && LogOf(incident) is not null)
        {
            // Only a new log is progress, so that replayed pieces hold nothing back.
            if (incident.Attachments[^1].Index.Value > newestAttached)
            {
                (newestAttached, attachedElsewhereAt) = (incident.Attachments[^1].Index.Value, now);
            }

            return true;
        }

        item.IncidentSeenAt ??= now;
        return !masterGoesFirst
            || now - Instant.Max(item.IncidentSeenAt.Value, attachedElsewhereAt) >= MasterGoesFirstFor;
    }

    private void Remove(KernelEventId id, Pending item)
    {
        pending.Remove(id);
        logBytes -= item.Log?.Length ?? 0;
        if (--eventsOfNode[id.Node] == 0)
        {
            eventsOfNode.Remove(id.Node);
        }
    }

    private async Task AttachAsync(Incident incident, Pending item, CancellationToken stop)
    {
        var log = new Attachment(AttachmentTypes.KernelLog, AttachmentSources.KernelModule, item.UnixMs, "");
        if (item.Log is { } pieces && LogOf(incident) is not { State: "" })
        {
            var (text, afterLastGap) = pieces.Read();
            var crash = classifier.Analyze(text);
            log = log with { Summary = "The end of the kernel log, sent during the panic" };
            if (pieces.Missing > 0)
            {
                log = log with
                {
                    Summary = $"{log.Summary}; {pieces.Missing} of {pieces.Count} pieces were lost",
                    State = AttachmentStates.Incomplete,
                };

                // With frames missing, one bug would get a second signature.
                crash =
                    crash.Signature == classifier.Analyze(afterLastGap).Signature
                        ? crash
                        : crash with
                        {
                            Signature = "",
                        };
            }

            await sink.AttachLogAsync(incident.Id, log, text, crash, stop).ConfigureAwait(false);
        }

        if (item.Reason != NoWaitReason.None)
        {
            var summary = $"The kernel did not wait for the ack, because {item.Reason.Explain()}";
            await sink.AttachAsync(
                    incident.Id,
                    new(AttachmentTypes.NoWait, log.Source, item.UnixMs, summary),
                    null,
                    stop
                )
                .ConfigureAwait(false);
        }
    }

    private sealed class Pending
    {
        public long UnixMs { get; } = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

        public Instant ChangedAt { get; set; }

        public Instant? IncidentSeenAt { get; set; }

        public PanicLog? Log { get; set; }

        public NoWaitReason Reason { get; set; }
    }
}
