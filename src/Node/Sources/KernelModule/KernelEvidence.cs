using System.Numerics;
using ClusterRas.Evidence;
using ClusterRas.Evidence.Store;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Attaches what a kernel sends beside its report: its log, and why it does not wait. Reports and acks never wait for this.</summary>
internal sealed class KernelEvidence(
    Func<Task<NodeStatus>> readStatus,
    Func<IncidentId, IReadOnlyList<Attachment>, TextBundle?, CancellationToken, Task<string?>> attach,
    PanicLogReader reader,
    PanicReportingTracker tracker,
    EvidenceCounters counters,
    FeatureSupervisor supervisor,
    PanicLogSpool spool
)
{
    public const string Feature = "collector of panic logs";

    // These share commits and writes.
    private const int AttachedAtOnce = 192;

    // So many kernels that wait for an ack are a storm, in which parsing their logs would delay the acks.
    private const int UnackedMax = 256;

    // The bounds of the interval at which an event that is not due is checked again.
    private static readonly TimeSpan CheckNewAfter = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CheckOldAfter = TimeSpan.FromSeconds(1);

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

    private static readonly Attachment AnyLog = new(AttachmentTypes.KernelLog, AttachmentSources.KernelModule, 0, "");

    // By the time of their next check, in nanoseconds.
    private readonly PriorityQueue<SpooledEvent, long> members = new();
    private readonly PriorityQueue<SpooledEvent, long> agents = new();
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
        while (true)
        {
            await WaitForWorkAsync(stop);
            var now = MonotonicClock.Now;
            while (spool.Pending.TryRead(out var item))
            {
                (item.Id.Node.IsAgent ? agents : members).Enqueue(item, Instant.Min(item.ChangedAt, now).Nanoseconds);
            }

            var isStorm = IsAckingStorm(now);
            masterBusyAt = isStorm ? now : masterBusyAt;
            var hasChecks = NextCheck(members) <= now || (!isStorm && NextCheck(agents) <= now);
            if (!hasChecks || !await FinishDueAsync(stop))
            {
                await Task.Delay(CheckNewAfter, stop);
            }
        }
    }

    private static Instant NextCheck(PriorityQueue<SpooledEvent, long> queue) =>
        queue.TryPeek(out _, out var at) ? new(at) : Instant.Never;

    /// <summary>The interval grows with the wait. It is a power of two and ends at a multiple of itself, so that many events share a check.</summary>
    private static long CheckAgainAt(SpooledEvent item, Instant now)
    {
        var ticks = Math.Clamp((now - item.ChangedAt).Ticks / 2, CheckNewAfter.Ticks, CheckOldAfter.Ticks);
        var interval = (long)BitOperations.RoundUpToPowerOf2((ulong)(ticks * TimeSpan.NanosecondsPerTick));
        return ((now.Nanoseconds / interval) + 1) * interval;
    }

    private static Attachment? LogOf(Incident incident) => AttachmentRules.Current(incident, AnyLog)?.Attachment;

    private static Incident? IncidentOf(SpooledEvent item, ClusterState state) =>
        IncidentMatch.OfBoot(state, item.Id.Node, item.Id.Boot.Id);

    /// <summary>Waits for a new event, or until the next check.</summary>
    private async Task WaitForWorkAsync(CancellationToken stop)
    {
        var (now, next) = (MonotonicClock.Now, Instant.Min(NextCheck(members), NextCheck(agents)));
        if (next > now)
        {
            using var wait = CancellationTokenSource.CreateLinkedTokenSource(stop);
            wait.CancelAfter(next == Instant.Never ? Timeout.InfiniteTimeSpan : next - now);
            Task arrival = spool.Pending.WaitToReadAsync(wait.Token).AsTask();
            await arrival.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        stop.ThrowIfCancellationRequested();
    }

    /// <returns>False: no event was due.</returns>
    private async Task<bool> FinishDueAsync(CancellationToken stop)
    {
        var status = await readStatus().WaitAsync(stop);
        var due = TakeDue(status);

        // All are read before the first is stored, so that they share one file and its fsync.
        var allRead = new TaskCompletionSource();
        var finishing = due.ConvertAll(item => FinishAsync(item, status.State, allRead.Task, stop));
        allRead.SetResult();
        await Task.WhenAll(finishing);
        return due.Count > 0;
    }

    private List<SpooledEvent> TakeDue(NodeStatus status)
    {
        var now = MonotonicClock.Now;
        var due = new List<SpooledEvent>();
        TakeFrom(members);
        if (!IsAckingStorm(now))
        {
            TakeFrom(agents);
        }

        return due;

        void TakeFrom(PriorityQueue<SpooledEvent, long> queue)
        {
            while (due.Count < AttachedAtOnce && NextCheck(queue) <= now)
            {
                var item = queue.Dequeue();
                if (IsDueOrBroken(item))
                {
                    due.Add(item);
                }
                else
                {
                    queue.Enqueue(item, CheckAgainAt(item, now));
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
    private async Task FinishAsync(SpooledEvent item, ClusterState state, Task allRead, CancellationToken stop)
    {
        var arrivals = spool.ArrivalsOf(item);
        try
        {
            if (arrivals != item.AttachedArrivals && !await TryFinishAsync(item, arrivals, state, allRead, stop))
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
    private async Task<bool> TryFinishAsync(
        SpooledEvent item,
        int arrivals,
        ClusterState state,
        Task allRead,
        CancellationToken stop
    )
    {
        if (IncidentOf(item, state) is not { } incident)
        {
            Count("expired");
            return true;
        }

        var (attachments, texts) = reader.Read(item, needsLog: LogOf(incident) is not { State: "" });
        await allRead;
        if (attachments.Count == 0 || await attach(incident.Id, attachments, texts, stop) is null)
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

    private void Count(string what) => counters.Add(AttachmentSources.KernelModule, what);
}
