using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>
/// Sends notifications while this node is master. Each one is recorded as started in the log before it is sent, so that the next master
/// knows what may have been sent already (docs/internals/adr/0033-notifications.md).
/// </summary>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphore holds no handle: nobody asks it for one.")]
public sealed class NotificationDispatcher(
    IReadOnlyList<NotificationChannel> channels,
    NotificationDependencies dependencies,
    TimeProvider time
)
{
    private const int ManyPending = 100;

    // Wait briefly after a wake-up, so that one round handles a whole burst of entries.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(5);

    // A mute can outlast the longest timer, so long waits are split.
    private static readonly TimeSpan WaitMax = TimeSpan.FromHours(1);

    // Distinguishes this process's attempts from those of the process before a restart, which may already have been delivered.
    private readonly ulong process = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));

    private readonly ConcurrentQueue<IncidentId> opened = new();
    private readonly SemaphoreSlim news = new(0);
    private readonly SortedDictionary<IncidentId, long> pending = [];
    private readonly Dictionary<NotificationBatch, Task> running = [];
    private readonly ConcurrentQueue<NotificationBatch> ended = new();
    private readonly Dictionary<string, ChannelQueue> queues = channels.ToDictionary(
        static channel => channel.Name,
        channel => new ChannelQueue(channel, time)
    );
    private readonly FrameReader frames = new(dependencies.ReadFramesAsync, time);
    private readonly RecordedDelivery recorded = new(dependencies, time);
    private readonly AcksFirst acksFirst = new(dependencies.HasReportBacklog, time);
    private readonly Dictionary<string, DeliveryRetries> retries = channels.ToDictionary(
        static channel => channel.Name,
        channel => new DeliveryRetries(channel.Delivery, channel.Policy.GiveUpAfter, time)
    );
    private readonly Dictionary<string, AlertTracker> trackers = [];

    // The queues of channels that a reload removed. Their last attempts may still be running when a channel is added again.
    private readonly Dictionary<string, ChannelQueue> retiredQueues = [];
    private IReadOnlyList<NotificationChannel>? reloaded;
    private bool isLeader;
    private long? masterSince;
    private Term masterTerm;
    private volatile bool isMaster;
    private volatile ClusterState state = ClusterState.Empty;

    // The first incident or audit entry seen in the latest term. A channel's newly added topics apply from this entry on.
    private volatile Entry? firstOwed;

    /// <summary>See <see cref="NotificationPlan.AwaitsCasualties"/>.</summary>
    public bool AwaitsCasualties { get; init; }

    /// <summary>Called on the core's thread.</summary>
    public void Note(DiagnosticEvent diagnostic)
    {
        if (
            isLeader
            && diagnostic is DiagnosticEvent.EntryCommitted { Entry: var owed }
            && firstOwed?.Term != owed.Term
            && (owed.Payload is EntryPayload.Opened || AuditRecord.IsAudited(owed.Payload))
        )
        {
            firstOwed = owed;
        }

        switch (diagnostic)
        {
            case DiagnosticEvent.RoleChanged changed:
                isLeader = changed.Role == RaftRole.Leader;
                Wake();
                break;
            case not null when !isLeader:
                // Followers ignore entries, because a new master scans all incidents.
                break;
            case DiagnosticEvent.EntryCommitted { Entry: { Payload: EntryPayload.Opened } entry }:
                opened.Enqueue(new IncidentId(entry.Index));
                Wake();
                break;
            case DiagnosticEvent.EntryCommitted { Entry.Payload: EntryPayload.Reported reported }:
                // A report can escalate even an incident that was closed when it was opened.
                opened.Enqueue(reported.Incident);
                Wake();
                break;
            case DiagnosticEvent.EntryCommitted { Entry.Payload: EntryPayload.Noted noted }:
                opened.Enqueue(noted.Incident);
                Wake();
                break;
            case DiagnosticEvent.EntryCommitted { Entry.Payload: EntryPayload.Attached attached }:
                opened.Enqueue(attached.Incident);
                Wake();
                break;
            case DiagnosticEvent.EntryCommitted
            {
                Entry.Payload: EntryPayload.Ordered { Order: Order.Annotate { Incident: { } annotated } }
            }:
                opened.Enqueue(annotated);
                Wake();
                break;
            case DiagnosticEvent.EntryCommitted
            {
                Entry.Payload: EntryPayload.NoOp
                    or EntryPayload.Ordered { Order: Order.ChangeIssue { Issue: not null } }
                    or EntryPayload.AgentsRemoved
                    or EntryPayload.Joined
                    or EntryPayload.Closed
                    or EntryPayload.ConditionChanged { IsCleared: true }
                    or EntryPayload.Released
                    or EntryPayload.Notified
                    or EntryPayload.Muted
                    or EntryPayload.Unmuted
                    or EntryPayload.ChannelDeclared
                    or EntryPayload.FeatureLevelRaised
            }:
            case DiagnosticEvent.EntryCommitted committed when AuditRecord.IsAudited(committed.Entry.Payload):
            case DiagnosticEvent.HealthChanged:
                Wake();
                break;
            default:
                break;
        }
    }

    /// <summary>Replaces the channels; from any thread. Pass the same instance for one that has not changed.</summary>
    /// <remarks>A running attempt finishes. Unless it succeeds, the new channel of that name makes the next.</remarks>
    public void Use(IReadOnlyList<NotificationChannel> next)
    {
        Volatile.Write(ref reloaded, next);
        Wake();
    }

    /// <summary>Runs until stopped. Deliveries in progress are then cancelled, and the next master restarts them.</summary>
    /// <remarks>The declaration of every channel is requested before this returns its task.</remarks>
    public async Task RunAsync(CancellationToken stop)
    {
        foreach (var channel in channels)
        {
            TrackAlerts(channel);
        }

        // After a failure of the previous run, everything that is owed is planned again.
        masterSince = null;
        Wake();
        var declaring = channels.Select(channel => recorded.DeclareAsync(channel.Name, stop)).ToList();
        declaring.ForEach(dependencies.Observe);
        var coverage = new CoverageRecorder(channels, recorded, dependencies, Wake);
        var audit = new AuditSender(dependencies, time, () => isMaster, Wake);
        try
        {
            var next = Timeout.InfiniteTimeSpan;
            (NodeStatus Status, NotificationText Text, long EndedAt, TimeSpan Pause)? last = null;
            while (true)
            {
                await news.WaitAsync(next, stop);
                await Task.Delay(Pace, time, stop);
                while (news.Wait(0, stop)) { }

                // Do this before reading the state, so that the state includes these batches' outcomes.
                while (ended.TryDequeue(out var batch))
                {
                    running.Remove(batch);
                    (queues.GetValueOrDefault(batch.Channel.Name) ?? retiredQueues[batch.Channel.Name]).End(batch);
                }

                // This too must precede the read. An incident opened after it would be missing from the state, and be mistaken for an
                // evicted one.
                while (opened.TryDequeue(out var id))
                {
                    pending.TryAdd(id, time.GetTimestamp());
                }

                if (acksFirst.IsHolding)
                {
                    next = AcksFirst.CheckEvery;
                    continue;
                }

                if (last is { } round && round.Pause - time.GetElapsedTime(round.EndedAt) is { Ticks: > 0 } left)
                {
                    foreach (var batch in queues.Values.SelectMany(static queue => queue.Refill()))
                    {
                        Begin(round.Status, round.Text, batch, stop);
                    }

                    next = Sooner(Timeout.InfiniteTimeSpan, left);
                    continue;
                }

                var status = await dependencies.ReadAsync().WaitAsync(stop);
                if (Interlocked.Exchange(ref reloaded, null) is { } replacements)
                {
                    declaring.RemoveAll(static task => task.IsCompleted);
                    declaring.AddRange(Replace(replacements, status, stop));
                    coverage.Use(replacements, status.State, status.CommitIndex);
                }

                var (began, text) = (time.GetTimestamp(), new NotificationText(status, time.GetUtcNow()));
                next = Look(status, text, coverage, audit, stop);

                // With thousands of open incidents a round is slow, and must leave the processor to reports.
                last =
                    pending.Count < ManyPending
                        ? null
                        : (status, text, time.GetTimestamp(), time.GetElapsedTime(began) * 8);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The process is stopping.
        }

        await Task.WhenAll([
            .. declaring,
            coverage.Recording,
            audit.Sending,
            .. running.Values,
            .. trackers.Values.Select(tracker => tracker.Posting),
        ]);
    }

    private void Wake() => news.Release();

    private void TrackAlerts(NotificationChannel channel)
    {
        if (channel.Delivery is Webhook { Alerts: { } timing } webhook)
        {
            trackers[channel.Name] = new AlertTracker(channel, webhook, timing, process, time, frames);
        }
    }

    /// <returns>The declarations of the new and changed channels.</returns>
    private List<Task> Replace(IReadOnlyList<NotificationChannel> next, NodeStatus status, CancellationToken stop)
    {
        foreach (var name in channels.Except(next).Select(static channel => channel.Name))
        {
            retries[name].Retire();
            retiredQueues[name] = queues[name];
            retries.Remove(name);
            queues.Remove(name);
            trackers.Remove(name);
            dependencies.Backlog(name, 0, TimeSpan.Zero);
        }

        List<Task> declaring = [];
        foreach (var channel in next.Except(channels))
        {
            queues[channel.Name] = retiredQueues.Remove(channel.Name, out var queue) ? queue : new(channel, time);
            queues[channel.Name].Channel = channel;
            retries[channel.Name] = new(channel.Delivery, channel.Policy.GiveUpAfter, time);
            TrackAlerts(channel);
            declaring.Add(recorded.DeclareAsync(channel.Name, stop));
        }

        foreach (var id in status.State.Incidents.Keys)
        {
            pending.TryAdd(id, time.GetTimestamp());
        }

        channels = next;
        declaring.ForEach(dependencies.Observe);
        return declaring;
    }

    /// <summary>Plans and starts the notifications that are due.</summary>
    /// <returns>When to run again if nothing changes.</returns>
    private TimeSpan Look(
        NodeStatus status,
        NotificationText text,
        CoverageRecorder coverage,
        AuditSender audit,
        CancellationToken stop
    )
    {
        foreach (var (name, queue) in queues)
        {
            foreach (var id in queue.Waiting.Where(id => !status.State.Incidents.ContainsKey(id)))
            {
                dependencies.Forgotten(id, name);
            }
        }

        isMaster = status.IsReady;
        state = status.State;
        if (!status.IsReady)
        {
            masterSince = null;
            pending.Clear();
            foreach (var queue in queues.Values)
            {
                queue.Clear();
                dependencies.Backlog(queue.Channel.Name, 0, TimeSpan.Zero);
            }

            return Timeout.InfiniteTimeSpan;
        }

        var now = time.GetTimestamp();

        // Another master may have come and gone between two reads of the status.
        if (masterSince is null || masterTerm != status.Term)
        {
            masterSince = now;
            masterTerm = status.Term;
            var first = firstOwed is { } entry && entry.Term == status.Term ? entry.Index.Value : long.MaxValue;
            coverage.Reset(status.State, new LogIndex(Math.Min(first - 1, status.CommitIndex.Value)));
            foreach (var tracker in trackers.Values)
            {
                tracker.Reset();
            }

            foreach (var id in status.State.Incidents.Keys)
            {
                pending.TryAdd(id, now);
            }
        }

        audit.Update(status, channels, coverage.Coverage, retries, stop);
        var soonest = coverage.Update(status, stop);
        foreach (var tracker in trackers.Values)
        {
            tracker.Update(status);
        }

        var plan = new NotificationPlan(
            status,
            time.GetUtcNow().ToUnixTimeMilliseconds(),
            time.GetElapsedTime(masterSince.Value)
        )
        {
            AwaitsCasualties = AwaitsCasualties,
            Coverage = coverage.Coverage,
        };
        foreach (var (id, since) in pending.ToArray())
        {
            // An incident that is missing has been evicted from the state.
            if (
                !status.State.Incidents.TryGetValue(id, out var incident)
                || IsSettled(status, plan, incident, time.GetElapsedTime(since), ref soonest)
            )
            {
                pending.Remove(id);
            }
        }

        foreach (var queue in queues.Values)
        {
            // Notifications that cannot start now are planned again in the next round, because a mute or the master may change by then.
            var (batches, next) = queue.Take();
            batches.ForEach(batch => Begin(status, text, batch, stop));
            dependencies.Backlog(queue.Channel.Name, queue.Backlog.Count, queue.Backlog.Waited);
            soonest = next is { } wait ? Sooner(soonest, wait) : soonest;
        }

        return ResendAlerts(status, soonest, stop);
    }

    private TimeSpan ResendAlerts(NodeStatus status, TimeSpan soonest, CancellationToken stop)
    {
        foreach (var (name, tracker) in trackers)
        {
            bool IsResolving(IncidentId id) => queues[name].RunningOf(id) == NotificationMoment.Closed;
            var earlier = tracker.Posting;
            if (tracker.Resend(status, IsResolving, dependencies.Failed, Wake, stop) is { } wait)
            {
                soonest = Sooner(soonest, wait);
            }

            if (tracker.Posting != earlier)
            {
                dependencies.Observe(tracker.Posting);
            }
        }

        return soonest;
    }

    private bool IsSettled(
        NodeStatus status,
        NotificationPlan plan,
        Incident incident,
        TimeSpan age,
        ref TimeSpan soonest
    )
    {
        var isSettled = true;
        foreach (var (name, declaredAt) in status.State.NotificationRules.Channels)
        {
            if (incident.Id.Index.CompareTo(declaredAt) <= 0 || !queues.TryGetValue(name, out var queue))
            {
                continue;
            }

            if (queue.RunningOf(incident.Id) is not null)
            {
                isSettled = false;
                continue;
            }

            foreach (var moment in NotificationPlan.Moments)
            {
                var step = plan.Of(incident, queue.Channel, moment, age);
                if (
                    moment == NotificationMoment.Closed
                    && step is NotificationStep.Send
                    && trackers.TryGetValue(name, out var tracker)
                )
                {
                    step = tracker.BeforeResolving(incident.Id, step);
                }

                isSettled &= step is NotificationStep.Over;
                if (step is NotificationStep.Wait { For: { } wait })
                {
                    soonest = Sooner(soonest, wait);
                }
                else if (step is NotificationStep.Record or NotificationStep.Send)
                {
                    queue.Offer(new DueNotification(incident, moment, step));
                    break;
                }
            }
        }

        return isSettled;
    }

    private static TimeSpan Sooner(TimeSpan known, TimeSpan wait)
    {
        var whole = TimeSpan.FromMilliseconds(
            Math.Clamp(Math.Ceiling(wait.TotalMilliseconds), 1, WaitMax.TotalMilliseconds)
        );
        return known == Timeout.InfiniteTimeSpan || whole < known ? whole : known;
    }

    private void Begin(NodeStatus status, NotificationText text, NotificationBatch batch, CancellationToken stop)
    {
        var channel = batch.Channel;
        if (batch.Items is [{ Step: NotificationStep.Record record } only])
        {
            var attempt = only.Incident.FindNotification(channel.Name, only.Moment)?.Attempt ?? 0;
            Run(batch, () => recorded.RecordAsync(Entry(only, record.Stage, attempt, record.Detail), stop), stop);
            return;
        }

        acksFirst.NoteMessage();
        var (tracker, delivery) = (trackers.GetValueOrDefault(channel.Name), retries[channel.Name]);
        var shared = SharedLabels.Describe(
            status.Nodes,
            batch.Items.Select(static due => due.Incident.Victim).Distinct()
        );
        var members = batch.Items.ConvertAll(due =>
        {
            var what = text.Of(due.Incident, channel, due.Moment) with
            {
                Attempt = ((NotificationStep.Send)due.Step).Attempt,
                SharedLabel = shared,
            };
            var detail = SentContent.StartDetail(due.Incident, channel, what.IsLowered);
            (what, detail) = tracker?.Prepare(status, what, due.Incident, detail) ?? (what, detail);
            return (what, Entry(due, NotificationStage.Started, what.Attempt, detail));
        });
        Run(batch, () => recorded.SendAsync(delivery, members, frames, IsOpen, () => isMaster, stop), stop);

        bool IsOpen(IncidentId id) => state.Incidents.GetValueOrDefault(id)?.IsOngoing == true;

        EntryPayload.Notified Entry(DueNotification due, NotificationStage stage, int attempt, string detail) =>
            new(due.Incident.Id, channel.Name, due.Moment, stage, attempt, status.Node, process, FreeText.Clip(detail))
            {
                NoteCount = SentContent.NoteCountOf(due.Incident, channel.Name, due.Moment),
            };
    }

    /// <summary>Runs a batch in the background, and triggers another round when it ends.</summary>
    private void Run(NotificationBatch batch, Func<Task> work, CancellationToken stop)
    {
        dependencies.Observe(running[batch] = Task.Run(WorkAsync, CancellationToken.None));

        async Task WorkAsync()
        {
            try
            {
                await work();
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The next master resumes the delivery.
            }
            finally
            {
                ended.Enqueue(batch);
                Wake();
            }
        }
    }
}
