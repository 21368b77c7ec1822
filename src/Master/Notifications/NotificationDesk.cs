using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>What the desk needs of its process.</summary>
public sealed record NotificationDoors
{
    /// <summary>The state now.</summary>
    public required Func<Task<NodeStatus>> ReadAsync { get; init; }

    /// <summary>Has an entry committed; the refusal, empty if it is.</summary>
    public required Func<EntryPayload, CancellationToken, Task<string>> RecordAsync { get; init; }

    /// <summary>Told of tries that failed.</summary>
    public Action<FailedTry> Failed { get; init; } = static _ => { };

    /// <summary>Told of an incident that is due to a channel that this node does not have.</summary>
    public Action<IncidentId, string> NoChannel { get; init; } = static (_, _) => { };

    /// <summary>Told of an incident that has waited for a place of that channel until the book kept it no more.</summary>
    public Action<IncidentId, string> Forgotten { get; init; } = static (_, _) => { };

    /// <summary>The top functions of the stack trace with this digest; null: its text is unavailable.</summary>
    public Func<string, CancellationToken, Task<IReadOnlyList<string>?>> ReadFramesAsync { get; init; } =
        static (_, _) => Task.FromResult<IReadOnlyList<string>?>(null);

    /// <summary>Whether kernels' reports are waiting for room in the log.</summary>
    public Func<bool> HasReportBacklog { get; init; } = static () => false;

    /// <summary>Gets each delivery and declaration, to report its exception. The other channels keep working.</summary>
    public Action<Task> Observe { get; init; } = static _ => { };
}

/// <summary>Tells people, on the master: each notification is started by an entry of the log before it is sent, so that the
/// next master knows what may have been sent already (docs/internals/adr/0033-notifications.md).</summary>
[SuppressMessage("Reliability", "CA1001", Justification = "The semaphore holds no handle: nobody asks it for one.")]
public sealed class NotificationDesk(
    IReadOnlyList<NotificationChannel> channels,
    NotificationDoors doors,
    TimeProvider time
)
{
    private const int ManyPending = 100;

    // Of a burst of entries one look takes all.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(5);

    // A mute may last longer than a timer can; then it is looked at in between.
    private static readonly TimeSpan WaitMax = TimeSpan.FromHours(1);

    // Whoever restarts must not take what the process before it began for its own: that may have been sent.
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
    private readonly FrameReader frames = new(doors.ReadFramesAsync, time);
    private readonly RecordedDelivery recorded = new(doors, time);
    private readonly AcksFirst acksFirst = new(doors.HasReportBacklog, time);
    private readonly HashSet<(IncidentId Incident, string Channel)> missed = [];
    private readonly Dictionary<string, AlertTracker> trackers = [];
    private bool isLeader;
    private long? masterSince;
    private Term masterTerm;
    private volatile bool isMaster;

    /// <summary>See <see cref="NotificationPlan.AwaitsCasualties"/>.</summary>
    public bool AwaitsCasualties { get; init; }

    /// <summary>A fact of the core; on its thread.</summary>
    public void Note(Fact fact)
    {
        switch (fact)
        {
            case Fact.RoleChanged changed:
                isLeader = changed.Role == RaftRole.Leader;
                Wake();
                break;
            case not null when !isLeader:
                // All there is will be looked at once this node is master.
                break;
            case Fact.EntryCommitted { Entry: { Payload: EntryPayload.Opened } entry }:
                opened.Enqueue(new IncidentId(entry.Index));
                Wake();
                break;
            case Fact.EntryCommitted { Entry.Payload: EntryPayload.Reported reported }:
                // It can escalate an incident that was closed from the start.
                opened.Enqueue(reported.Incident);
                Wake();
                break;
            case Fact.EntryCommitted { Entry.Payload: EntryPayload.Attached attached }:
                opened.Enqueue(attached.Incident);
                Wake();
                break;
            case Fact.EntryCommitted
            {
                Entry.Payload: EntryPayload.NoOp
                    or EntryPayload.AgentsRemoved
                    or EntryPayload.Joined
                    or EntryPayload.Closed
                    or EntryPayload.ConditionChanged { IsCleared: true }
                    or EntryPayload.Released
                    or EntryPayload.Notified
                    or EntryPayload.Muted
                    or EntryPayload.Unmuted
                    or EntryPayload.ChannelDeclared
            }:
            case Fact.HealthChanged:
                Wake();
                break;
            default:
                break;
        }
    }

    /// <summary>Until it is stopped. What is being sent then is cut off, and begun again by the next master.</summary>
    /// <remarks>The declaration of every channel is requested before this returns its task.</remarks>
    public async Task RunAsync(CancellationToken stop)
    {
        foreach (var channel in channels)
        {
            if (channel.Delivery is Webhook { Alerts: { } timing } webhook)
            {
                trackers[channel.Name] = new AlertTracker(channel, webhook, timing, process, time, frames);
            }
        }

        // After a failure of the previous run, everything that is owed is planned again.
        masterSince = null;
        Wake();
        var declaring = channels.Select(channel => recorded.DeclareAsync(channel.Name, stop)).ToList();
        declaring.ForEach(doors.Observe);
        try
        {
            var next = Timeout.InfiniteTimeSpan;
            (NodeStatus Status, NotificationText Text, long EndedAt, TimeSpan Pause)? last = null;
            while (true)
            {
                await news.WaitAsync(next, stop).ConfigureAwait(false);
                await Task.Delay(Pace, time, stop).ConfigureAwait(false);
                while (news.Wait(0, stop)) { }

                // Before the book is read, so that it has their outcomes.
                while (ended.TryDequeue(out var batch))
                {
                    running.Remove(batch);
                    queues[batch.Channel.Name].End(batch);
                }

                // Before that, too: what is opened after that is not in it, and would be taken for forgotten.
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

                var status = await doors.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
                var (began, text) = (time.GetTimestamp(), new NotificationText(status, time.GetUtcNow()));
                next = Look(status, text, stop);

                // With thousands of open incidents a round is slow, and must leave the processor to reports.
                last =
                    pending.Count < ManyPending
                        ? null
                        : (status, text, time.GetTimestamp(), time.GetElapsedTime(began) * 8);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The end of the process.
        }

        await Task.WhenAll([.. declaring, .. running.Values, .. trackers.Values.Select(tracker => tracker.Posting)])
            .ConfigureAwait(false);
    }

    private void Wake() => news.Release();

    /// <returns>When to look again without news.</returns>
    private TimeSpan Look(NodeStatus status, NotificationText text, CancellationToken stop)
    {
        foreach (var (name, queue) in queues)
        {
            foreach (var id in queue.Waiting.Where(id => !status.Book.Incidents.ContainsKey(id)))
            {
                doors.Forgotten(id, name);
            }
        }

        isMaster = status.IsReady;
        if (!status.IsReady)
        {
            masterSince = null;
            pending.Clear();
            foreach (var queue in queues.Values)
            {
                queue.Clear();
            }

            return Timeout.InfiniteTimeSpan;
        }

        var now = time.GetTimestamp();

        // Another master may have come and gone between two reads of the status.
        if (masterSince is null || masterTerm != status.Term)
        {
            masterSince = now;
            masterTerm = status.Term;
            foreach (var tracker in trackers.Values)
            {
                tracker.Reset();
            }

            foreach (var id in status.Book.Incidents.Keys)
            {
                pending.TryAdd(id, now);
            }
        }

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
        };
        var soonest = Timeout.InfiniteTimeSpan;
        foreach (var (id, since) in pending.ToArray())
        {
            // Not there: it was so long ago that it is not kept.
            if (
                !status.Book.Incidents.TryGetValue(id, out var incident)
                || IsSettled(status, plan, incident, time.GetElapsedTime(since), ref soonest)
            )
            {
                pending.Remove(id);
            }
        }

        foreach (var queue in queues.Values)
        {
            // What has to wait is planned again in the next round: by then it may be muted, or another master's.
            var (batches, next) = queue.Take();
            batches.ForEach(batch => Begin(status, text, batch, stop));
            soonest = next is { } wait ? Sooner(soonest, wait) : soonest;
        }

        missed.RemoveWhere(one => !status.Book.Incidents.ContainsKey(one.Incident));
        return ResendAlerts(status, soonest, stop);
    }

    private TimeSpan ResendAlerts(NodeStatus status, TimeSpan soonest, CancellationToken stop)
    {
        foreach (var (name, tracker) in trackers)
        {
            bool IsResolving(IncidentId id) => queues[name].RunningOf(id) == NoticeMoment.Closed;
            var earlier = tracker.Posting;
            if (tracker.Resend(status, IsResolving, doors.Failed, Wake, stop) is { } wait)
            {
                soonest = Sooner(soonest, wait);
            }

            if (tracker.Posting != earlier)
            {
                doors.Observe(tracker.Posting);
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
        foreach (var (name, declaredAt) in status.Book.NoticeRules.Channels)
        {
            if (incident.Id.Index.CompareTo(declaredAt) <= 0)
            {
                continue;
            }

            if (!queues.TryGetValue(name, out var queue))
            {
                if (incident.FindNotice(name, NoticeMoment.Opened) is null && missed.Add((incident.Id, name)))
                {
                    doors.NoChannel(incident.Id, name);
                }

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
                    moment == NoticeMoment.Closed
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
            var attempt = only.Incident.FindNotice(channel.Name, only.Moment)?.Attempt ?? 0;
            Run(batch, () => recorded.RecordAsync(Entry(only, record.Stage, attempt, record.Detail), stop), stop);
            return;
        }

        acksFirst.NoteMessage();
        var tracker = trackers.GetValueOrDefault(channel.Name);
        var members = batch.Items.ConvertAll(due =>
        {
            var what = text.Of(due.Incident, channel, due.Moment) with
            {
                Attempt = ((NotificationStep.Send)due.Step).Attempt,
            };
            var detail = SentContent.StartDetail(due.Incident, channel);
            return (
                tracker?.Prepare(what, due.Incident) ?? what,
                Entry(due, NoticeStage.Started, what.Attempt, detail)
            );
        });
        Run(batch, () => recorded.SendAsync(channel.Delivery, members, frames, () => isMaster, stop), stop);

        EntryPayload.Notified Entry(DueNotification due, NoticeStage stage, int attempt, string detail) =>
            new(due.Incident.Id, channel.Name, due.Moment, stage, attempt, status.Node, process, FreeText.Clip(detail));
    }

    /// <summary>It is looked at again when it has ended.</summary>
    private void Run(NotificationBatch batch, Func<Task> work, CancellationToken stop)
    {
        doors.Observe(running[batch] = Task.Run(WorkAsync, CancellationToken.None));

        async Task WorkAsync()
        {
            try
            {
                await work().ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                // The next master goes on.
            }
            finally
            {
                ended.Enqueue(batch);
                Wake();
            }
        }
    }
}
