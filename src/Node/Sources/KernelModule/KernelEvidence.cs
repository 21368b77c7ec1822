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
    // At most 64 MiB of logs. Members have room whatever the agents send.
    private const int EventsMax = 1024;
    private const int AgentEventsMax = EventsMax - (Limits.NodeCountMax * EventsPerNodeMax);
    private const int EventsPerNodeMax = 4;

    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CheckOldEvery = TimeSpan.FromMilliseconds(500);

    // A kernel sends its log in one burst.
    private static readonly TimeSpan LostAfter = TimeSpan.FromMilliseconds(500);

    // Every server gets an agent's log. One copy is enough.
    private static readonly TimeSpan MasterGoesFirstFor = TimeSpan.FromSeconds(5);

    // Without a quorum there is no incident yet.
    private static readonly TimeSpan IncidentWithin = TimeSpan.FromMinutes(30);

    private readonly Lock gate = new();
    private readonly Dictionary<KernelEventId, Pending> pending = [];
    private readonly Channel<bool> wake = Channel.CreateBounded<bool>(1);

    /// <summary>Reports are waiting for the log, and go before traces.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Takes a verified piece, without waiting.</summary>
    public void Add(LogPiece piece, byte[] bootKey) =>
        Change(
            piece.Event,
            item =>
                Count(
                    (item.Log ??= new(piece.Event.Nonce, piece.LogLength, bootKey)).Add(piece) ? "pieces" : "repeated"
                )
        );

    /// <summary>Takes the reason from a verified report, without waiting.</summary>
    public void Add(KernelEventId id, NoWaitReason reason) => Change(id, item => item.Reason = reason);

    /// <summary>Attaches until cancelled. It has no timer while nothing is pending.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (await wake.Reader.ReadAsync(stop).ConfigureAwait(false))
        {
            for (TimeSpan? pause = TimeSpan.Zero; pause is { } delay; pause = NextPause())
            {
                await Task.Delay(delay, stop).ConfigureAwait(false);
                var status = await sink.ReadAsync(stop).ConfigureAwait(false);
                while (!IsPaused && TakeReady(status) is var (incident, item))
                {
                    await AttachAsync(incident, item, stop).ConfigureAwait(false);
                }
            }
        }
    }

    private void Count(string what) => counters.Add(AttachmentSources.KernelModule, what);

    private void Change(KernelEventId id, Action<Pending> change)
    {
        lock (gate)
        {
            if (!pending.TryGetValue(id, out var item))
            {
                if (
                    pending.Count >= (id.Node.IsAgent ? AgentEventsMax : EventsMax)
                    || pending.Keys.Count(known => known.Node == id.Node) >= EventsPerNodeMax
                )
                {
                    Count("overflow");
                    return;
                }

                pending.Add(id, item = new());
            }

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
                : pending.Values.Any(item => MonotonicClock.Now - item.ChangedAt < 2 * LostAfter) ? CheckEvery
                : CheckOldEvery;
        }
    }

    private (Incident, Pending)? TakeReady(NodeStatus status)
    {
        lock (gate)
        {
            foreach (var (id, item) in pending)
            {
                var age = MonotonicClock.Now - item.ChangedAt;
                if (IncidentMatch.OfBoot(status.Book, id.Node, id.Boot.Boot) is { } incident)
                {
                    var isMastersTurn = id.Node.IsAgent && status.Master != status.Node && age < MasterGoesFirstFor;
                    if (!isMastersTurn && (item.Log is not { Missing: > 0 } || age > LostAfter))
                    {
                        pending.Remove(id);
                        return (incident, item);
                    }
                }
                else if (age > IncidentWithin || !ReplayCheck.IsCurrentBoot(id, status, tracker.LastBootOf(id.Node)))
                {
                    pending.Remove(id);
                    Count("expired");
                }
            }

            return null;
        }
    }

    private async Task AttachAsync(Incident incident, Pending item, CancellationToken stop)
    {
        var log = new Attachment(AttachmentTypes.KernelLog, AttachmentSources.KernelModule, item.UnixMs, "");
        if (item.Log is { } pieces && AttachmentRules.Current(incident, log) is not { Attachment.State: "" })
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

        public PanicLog? Log { get; set; }

        public NoWaitReason Reason { get; set; }
    }
}
