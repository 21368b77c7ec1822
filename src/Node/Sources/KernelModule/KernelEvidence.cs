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
    private const int CheckedAtOnce = 2048;

    // So many kernels that wait for an ack are a storm, in which parsing their logs would delay the acks.
    private const int UnackedMax = 256;

    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CheckOldEvery = TimeSpan.FromMilliseconds(200);

    // A kernel sends its log in one burst.
    private static readonly TimeSpan LostAfter = TimeSpan.FromMilliseconds(500);

    // A kernel or this server can stall in the burst, and a further copy follows a late ack.
    private static readonly TimeSpan RestAwaitedFor = TimeSpan.FromMinutes(1);

    // A flood that never ends must not keep incomplete logs from their incidents.
    private static readonly TimeSpan UnreadAwaitedFor = TimeSpan.FromSeconds(30);

    // Several servers get an agent's log. The others wait while the master makes progress.
    private static readonly TimeSpan MasterGoesFirstFor = TimeSpan.FromSeconds(5);

    // Without a quorum there is no incident yet.
    private static readonly TimeSpan IncidentWithin = TimeSpan.FromMinutes(30);

    // After a refusal. The interval then doubles.
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(5);

    private readonly Queue<SpooledEvent> members = new();
    private readonly Queue<SpooledEvent> agents = new();
    private long unreadSinceNs = Instant.Never.Nanoseconds;
    private long newestAttached;
    private Instant masterBusyAt;

    /// <summary>Reports are waiting for the log, and go before agents' traces.</summary>
    public bool IsPaused { get; set; }

    public UnackedKernels Unacked { get; } = new();

    /// <summary>Work that can wait should leave the processors to the acks.</summary>
    public bool IsAckingStorm(Instant now) => IsPaused || Unacked.Count(now) > UnackedMax;

    /// <summary>Pieces that have arrived since then may still be in a socket; never: all have been read.</summary>
    public Instant UnreadSince
    {
        get => new(Volatile.Read(ref unreadSinceNs));
        set => Volatile.Write(ref unreadSinceNs, value.Nanoseconds);
    }

    /// <inheritdoc cref="PanicLogSpool.Add"/>
    public void Add(ReadOnlySpan<byte> datagram, byte[] bootKey, Instant at) => spool.Add(datagram, bootKey, at);

    /// <summary>The event's whole log is in the spool, or is attached already. It never waits for the disk.</summary>
    public bool HasLog(KernelEventId id, ClusterState state) =>
        spool.HasWholeLog(id)
        || (IncidentMatch.OfBoot(state, id.Node, id.Boot.Id) is { } incident && LogOf(incident) is { State: "" });

    /// <summary>Attaches until cancelled. It has no timer while nothing is pending.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (members.Count + agents.Count > 0 || await spool.Pending.WaitToReadAsync(stop))
        {
            while (spool.Pending.TryRead(out var item))
            {
                (item.Id.Node.IsAgent ? agents : members).Enqueue(item);
            }

            var status = await readStatus().WaitAsync(stop);
            var due = TakeDue(status);
            var isRecent = MonotonicClock.Now - spool.ChangedAt < 2 * LostAfter;
            await (
                due.Count > 0
                    ? Task.WhenAll(due.Select(item => FinishAsync(item, status.State, stop)))
                    : Task.Delay(isRecent ? CheckEvery : CheckOldEvery, stop)
            );
        }
    }

    private static Attachment? LogOf(Incident incident) =>
        AttachmentRules
            .Current(incident, new(AttachmentTypes.KernelLog, AttachmentSources.KernelModule, 0, ""))
            ?.Attachment;

    private static Incident? IncidentOf(SpooledEvent item, ClusterState state) =>
        IncidentMatch.OfBoot(state, item.Id.Node, item.Id.Boot.Id);

    private List<SpooledEvent> TakeDue(NodeStatus status)
    {
        var now = MonotonicClock.Now;
        var due = new List<SpooledEvent>();
        TakeFrom(members);
        if (IsAckingStorm(now))
        {
            masterBusyAt = now;
        }
        else
        {
            TakeFrom(agents);
        }

        return due;

        void TakeFrom(Queue<SpooledEvent> queue)
        {
            for (var left = Math.Min(queue.Count, CheckedAtOnce); left > 0 && due.Count < AttachedAtOnce; left--)
            {
                var item = queue.Dequeue();
                if (IsDueOrBroken(item))
                {
                    due.Add(item);
                }
                else
                {
                    queue.Enqueue(item);
                }
            }
        }

        bool IsDueOrBroken(SpooledEvent item)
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

    private bool IsDue(SpooledEvent item, NodeStatus status, Instant now)
    {
        if (item.Arrivals == item.AttachedArrivals)
        {
            return now - item.ChangedAt > RestAwaitedFor;
        }

        var id = item.Id;
        if (IncidentOf(item, status.State) is not { } incident)
        {
            return now - item.ChangedAt > IncidentWithin || IsOfOldBoot(id, status);
        }

        if (now < item.RetryAt || (item.Missing > 0 && MayGetMore(item, now)))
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

    /// <summary>A server that has just started cannot tell. The incident of a boot may also be recorded after the next boot.</summary>
    private bool IsOfOldBoot(KernelEventId id, NodeStatus status) =>
        status.CopyAge is not null
        && status.State.NodeBoots.GetValueOrDefault(id.Node)?.Previous?.Id != id.Boot.Id
        && !ReplayCheck.IsCurrentBoot(id, status, tracker.LastBootOf(id.Node));

    private bool MayGetMore(SpooledEvent item, Instant now)
    {
        if (item.IsRestored && !spool.IsLoaded)
        {
            return true;
        }

        var readUntil = item.Id.Node.IsAgent ? Instant.Min(now, UnreadSince) : now;
        return Instant.Max(readUntil, now - UnreadAwaitedFor) - item.ChangedAt <= LostAfter;
    }

    /// <summary>One log that cannot be handled costs no other.</summary>
    private async Task FinishAsync(SpooledEvent item, ClusterState state, CancellationToken stop)
    {
        var arrivals = spool.ArrivalsOf(item);
        try
        {
            if (arrivals != item.AttachedArrivals && !await TryFinishAsync(item, arrivals, state, stop))
            {
                spool.PutBack(item);
                return;
            }
        }
        catch (Exception error) when (!stop.IsCancellationRequested && supervisor.Contain(Feature, error))
        {
            Count("failed");
        }

        spool.Finish(item, arrivals);
    }

    /// <returns>False: the spool keeps the event, for another attempt or for its missing pieces.</returns>
    private async Task<bool> TryFinishAsync(SpooledEvent item, int arrivals, ClusterState state, CancellationToken stop)
    {
        if (IncidentOf(item, state) is not { } incident)
        {
            Count("expired");
            return true;
        }

        if (await AttachAsync(item, incident, stop) is null)
        {
            item.AttachedArrivals = arrivals;
            return item is not { Missing: > 0, LossReason: "" } || LogOf(incident) is { State: "" };
        }

        var now = MonotonicClock.Now;
        var waited = now - (item.RefusedAt ??= now);
        if (waited < IncidentWithin)
        {
            item.RetryAt = now + waited + RetryAfter;
            return false;
        }

        Count("failed");
        return true;
    }

    /// <returns>Why an attachment was refused; null: none was.</returns>
    private async Task<string?> AttachAsync(SpooledEvent item, Incident incident, CancellationToken stop)
    {
        var refusal =
            item.LogLength > 0 && LogOf(incident) is not { State: "" }
                ? await AttachLogAsync(item, incident.Id, stop)
                : null;
        if (item.Reason == NoWaitReason.None)
        {
            return refusal;
        }

        var summary = $"The kernel did not wait for the ack, because {item.Reason.Explain()}";
        var noWait = new Attachment(AttachmentTypes.NoWait, AttachmentSources.KernelModule, item.UnixMs, summary);
        return await sink.AttachAsync(incident.Id, noWait, null, stop) ?? refusal;
    }

    private Task<string?> AttachLogAsync(SpooledEvent item, IncidentId incident, CancellationToken stop)
    {
        using var pieces = spool.Read(item);
        var (text, afterLastGap) = pieces.Read();
        var (logged, task) = RunningTask.Split(text);
        var crash = classifier.Analyze(logged);
        var log = new Attachment(
            AttachmentTypes.KernelLog,
            AttachmentSources.KernelModule,
            item.UnixMs,
            "The end of the kernel log, sent during the panic"
        )
        {
            Task = task,
        };
        if (pieces.Missing > 0)
        {
            Count("incomplete");
            var loss = $"{pieces.Missing} of {pieces.Count} pieces were lost{item.LossReason}";
            log = log with { Summary = $"{log.Summary}; {loss}", State = AttachmentStates.Incomplete };

            // With frames missing, one bug would get a second signature.
            if (crash.Signature != classifier.Analyze(RunningTask.Split(afterLastGap).Log).Signature)
            {
                crash = crash with { Signature = "" };
            }
        }

        return sink.AttachLogAsync(incident, log, text, crash, stop);
    }

    private void Count(string what) => counters.Add(AttachmentSources.KernelModule, what);
}
