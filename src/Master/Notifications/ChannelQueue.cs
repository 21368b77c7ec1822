using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>A notification whose next step is to be sent or recorded.</summary>
internal sealed record DueNotification(Incident Incident, NotificationMoment Moment, NotificationStep Step)
{
    public bool IsPanic => Step is NotificationStep.Send && ChannelQueue.IsPanic(Incident.Kind, Moment);

    public bool IsCritical =>
        IsPanic
        || Moment == NotificationMoment.Overdue
        || (Moment == NotificationMoment.Opened && Incident.Kind == EventKind.Silent);
}

/// <summary>One message, or one outcome that is only recorded. Compared by reference.</summary>
internal sealed class NotificationBatch(NotificationChannel channel, List<DueNotification> items)
{
    public NotificationChannel Channel => channel;

    public List<DueNotification> Items => items;
}

/// <summary>Decides which of a channel's due notifications start now, and which go together. Not thread-safe.</summary>
/// <remarks>It holds only timers. What is due comes from the ledger in every round, so a failover loses nothing.</remarks>
internal sealed class ChannelQueue(NotificationChannel channel, TimeProvider time)
{
    private const int GroupMax = 1024;

    // In group waits: the longest that a group collects, and the spacing of messages once a burst is used up.
    private const int CollectMax = 5;
    private const int CriticalSpacing = 5;
    private const int OtherSpacing = 15;
    private const int Burst = 3;

    // A panic that the receiver keeps refusing must not silence the channel.
    private static readonly TimeSpan YieldMax = TimeSpan.FromSeconds(30);

    private readonly long origin = time.GetTimestamp();
    private readonly List<DueNotification> offered = [];

    // Apart, so that a slow receiver's backlog never holds up a panic.
    private readonly DeliverySlots panics = new();
    private readonly DeliverySlots others = new();

    // What only lacked a slot in the last round, most urgent first.
    private readonly Queue<DueNotification> readyPanics = new();
    private readonly Queue<DueNotification> readyOthers = new();
    private readonly Dictionary<IncidentId, NotificationMoment> running = [];
    private readonly Dictionary<GroupKey, TimeSpan> spacedUntil = [];
    private Dictionary<(IncidentId Incident, NotificationMoment Moment, EventKind Kind), TimeSpan> dueSince = [];

    /// <summary>A reload replaces it. What is running stays known, so it is not started twice.</summary>
    public NotificationChannel Channel
    {
        get => channel;
        set => channel = value;
    }

    /// <summary>The notifications that lacked only a slot in the last round, and how long the oldest had then.</summary>
    public (int Count, TimeSpan Waited) Backlog { get; private set; }

    /// <summary>The incidents that were due in the last round and did not start.</summary>
    public IEnumerable<IncidentId> Waiting => dueSince.Keys.Select(static key => key.Incident);

    public static bool IsPanic(EventKind kind, NotificationMoment moment) =>
        kind == EventKind.Panic && moment is NotificationMoment.Opened or NotificationMoment.Escalated;

    /// <summary>Null: nothing of this incident is in progress.</summary>
    public NotificationMoment? RunningOf(IncidentId id) => running.TryGetValue(id, out var moment) ? moment : null;

    /// <summary>Call for everything that is due, oldest first, before each <see cref="Take"/>.</summary>
    public void Offer(DueNotification due) => offered.Add(due);

    /// <summary>Call when this node is no longer master.</summary>
    public void Clear()
    {
        Backlog = default;
        dueSince.Clear();
        readyPanics.Clear();
        readyOthers.Clear();
    }

    /// <summary>Ends a round. Call <see cref="End"/> for each batch.</summary>
    /// <returns>What starts now, and when a timer lets more start; null: none is set.</returns>
    public (List<NotificationBatch> Batches, TimeSpan? Next) Take()
    {
        var now = time.GetElapsedTime(origin);
        dueSince = offered.ToDictionary(KeyOf, due => dueSince.GetValueOrDefault(KeyOf(due), now));
        var batches = new List<NotificationBatch>();
        TimeSpan? next = null;
        var isPanicWaiting = false;
        Backlog = default;
        readyPanics.Clear();
        readyOthers.Clear();
        foreach (var items in Candidates())
        {
            var isPanic = items[0].IsPanic;
            var startsAt = StartsAt(items);
            if (!isPanic && items[0].Step is NotificationStep.Send && (isPanicWaiting || panics.HasFresh(now)))
            {
                startsAt = Later(startsAt, items.Min(SinceOf) + YieldMax);
            }

            var slots = SlotsOf(items[0]);
            if (startsAt > now || !slots.IsFree(now))
            {
                if (startsAt <= now)
                {
                    Backlog = (Backlog.Count + items.Count, Later(Backlog.Waited, now - startsAt));
                    if (GroupOf(items[0]) is null)
                    {
                        (isPanic ? readyPanics : readyOthers).Enqueue(items[0]);
                    }
                }

                isPanicWaiting |= isPanic;
                var wait = (startsAt > now ? startsAt : slots.FreeAt) - now;
                next = next is null || wait < next ? wait : next;
                continue;
            }

            batches.Add(Start([.. items.Where(due => HeldUntil(due) <= now).Take(GroupMax)], now));
            if (batches[^1].Items.Count < items.Count)
            {
                (isPanicWaiting, next) = (isPanicWaiting || isPanic, TimeSpan.Zero);
            }
        }

        offered.Clear();
        return (batches, next);
    }

    /// <summary>Between two rounds, fills the free slots by the last round's plan. A round over thousands of incidents is slow.</summary>
    public List<NotificationBatch> Refill()
    {
        var (batches, now) = (new List<NotificationBatch>(), time.GetElapsedTime(origin));
        while (panics.IsFree(now) && readyPanics.TryDequeue(out var panic))
        {
            batches.Add(Start([panic], now));
        }

        while (others.IsFree(now) && readyOthers.TryDequeue(out var other))
        {
            batches.Add(Start([other], now));
        }

        return batches;
    }

    public void End(NotificationBatch batch)
    {
        batch.Items.ForEach(due => running.Remove(due.Incident.Id));
        SlotsOf(batch.Items[0]).Release(batch);
    }

    private static (IncidentId, NotificationMoment, EventKind) KeyOf(DueNotification due) =>
        (due.Incident.Id, due.Moment, due.Incident.Kind);

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private DeliverySlots SlotsOf(DueNotification due) => due.IsPanic ? panics : others;

    private TimeSpan SinceOf(DueNotification due) => dueSince[KeyOf(due)];

    private TimeSpan HeldUntil(DueNotification due) =>
        SinceOf(due) + ((due.Step as NotificationStep.Send)?.Hold ?? default);

    /// <summary>Null: it goes alone.</summary>
    private GroupKey? GroupOf(DueNotification due) =>
        channel.Policy.GroupWait is null
        || due.Moment == NotificationMoment.Annotated
        || due.Step is not NotificationStep.Send send
            ? null
            : new GroupKey(
                due.Moment,
                due.Incident.Kind,
                Shutdowns.KindOf(due.Incident),
                due.Incident.IsDrill,
                due.Incident.IsFoundAtBoot,
                due.Moment == NotificationMoment.Closed ? due.Incident.Closed : null,
                due.Incident.FindNotification(channel.Name, NotificationMoment.Closed) is not null,
                send.Attempt > 1,
                send.IsLowered,
                send.IsRegression,
                due.Incident.Condition?.Condition is { } condition ? (condition.Type, condition.Severity) : null
            );

    /// <summary>The possible batches, most urgent first.</summary>
    private IEnumerable<List<DueNotification>> Candidates() =>
        offered
            .GroupBy(due => GroupOf(due) is { } key ? (key, default) : (default(GroupKey), due.Incident.Id))
            .Select(static same => same.ToList())
            .OrderBy(static items => (!items[0].IsPanic, !items[0].IsCritical, items[0].Incident.Kind.IsOnlyNoted()));

    private TimeSpan StartsAt(List<DueNotification> items)
    {
        var held = items.Min(HeldUntil);
        if (GroupOf(items[0]) is not { } key)
        {
            return held;
        }

        // A full group has nothing to wait for. A flood of events that nodes survive keeps its spacing.
        if (!key.Kind.IsOnlyNoted() && items.Count >= GroupMax)
        {
            return items.Select(HeldUntil).Order().ElementAt(GroupMax - 1);
        }

        var wait = channel.Policy.GroupWait!.Value / (items[0].IsPanic ? 2 : 1);
        var (quiet, full) = (items.Max(SinceOf) + wait, items.Min(SinceOf) + (wait * CollectMax));
        var spaced = spacedUntil.GetValueOrDefault(key) - (SpacingOf(items[0]) * (Burst - 1));
        return Later(Later(held, spaced), quiet < full ? quiet : full);
    }

    private TimeSpan SpacingOf(DueNotification due) =>
        channel.Policy.GroupWait!.Value * (due.IsCritical ? CriticalSpacing : OtherSpacing);

    private NotificationBatch Start(List<DueNotification> items, TimeSpan now)
    {
        if (GroupOf(items[0]) is { } key && (items.Count < GroupMax || key.Kind.IsOnlyNoted()))
        {
            spacedUntil[key] = Later(spacedUntil.GetValueOrDefault(key), now) + SpacingOf(items[0]);
        }

        foreach (var due in items)
        {
            running.Add(due.Incident.Id, due.Moment);
            dueSince.Remove(KeyOf(due));
        }

        var batch = new NotificationBatch(channel, items);
        SlotsOf(items[0]).Take(batch, now);
        return batch;
    }

    /// <summary>Everything that a summary says of all members. Repeats stay apart, so that a repeated group keeps its key.</summary>
    private readonly record struct GroupKey(
        NotificationMoment Moment,
        EventKind Kind,
        ShutdownKind Shutdown,
        bool IsDrill,
        bool IsFoundAtBoot,
        CloseReason? Ended,
        bool FollowsEnd,
        bool IsRepeat,
        bool IsLowered,
        bool IsRegression,
        (string Type, ConditionSeverity Severity)? Condition
    );
}
