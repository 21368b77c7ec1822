using ClusterRas.Protocol;
using static ClusterRas.Evidence.Conditions.TrackedCondition;
using Key = (string Type, string Subject);

namespace ClusterRas.Evidence.Conditions;

/// <summary>What to ask of the cluster next.</summary>
public abstract record ConditionStep
{
    /// <param name="Incidents">The numbers for <see cref="ConditionLog.Lost"/>.</param>
    public sealed record Read(IReadOnlyList<long> Incidents) : ConditionStep;

    public sealed record Write(Condition Condition, string? Trace) : ConditionStep
    {
        /// <summary>It opens an incident, because the log does not have the condition with this severity.</summary>
        public bool IsNew { get; init; }
    }

    public sealed record Clear(string Type, string Subject) : ConditionStep;

    public sealed record Wait(long Until) : ConditionStep;
}

/// <summary>Turns faults into as few log writes as possible. It has no clock and does no I/O. Not thread-safe.</summary>
public sealed class ConditionTable(ConditionPolicies policies)
{
    public const int SubjectsMax = 8;
    public const string OtherSubjects = "others";

    private const int FlapsMax = 5;
    private const int EndedMax = 256;

    private readonly Dictionary<Key, TrackedCondition> tracked = [];
    private readonly Dictionary<string, long> positions = [];
    private readonly OrderedDictionary<Key, (int Flaps, long At)> ended = [];
    private readonly HashSet<string> passedChecks = [];
    private readonly Queue<Key> obsolete = [];
    private readonly RepeatWindows repeats = new();

    /// <summary>Recoveries of conditions that this table does not have, but the cluster's log may still.</summary>
    private readonly OrderedDictionary<Key, long> untrackedRecoveries = [];

    /// <summary>Conditions in the log that only an operator can remove, and that no rule of this node explains.</summary>
    private int foreign;
    private long readAt;
    private long lastReadAt;
    private bool hasJustRead;
    private bool hasNewPolicies;
    private HistoryId readHistory;
    private HistoryId? announcedHistory;

    /// <summary>The critical conditions that have no incident yet.</summary>
    public IEnumerable<Key> NewCritical =>
        tracked
            .Values.Where(one => one is { Severity: ConditionSeverity.Critical, IsNew: true })
            .Select(one => one.Key);

    /// <summary>Replaces the rules and checks. Active conditions stay as they are, unless their own rule has changed or is gone.</summary>
    public void Use(ConditionPolicies next)
    {
        policies = next;
        passedChecks.RemoveWhere(check => next.Find(Fault.Check, check) is null);
        foreach (var (key, one) in tracked)
        {
            if (next.Find(key.Type, key.Subject) is { } policy)
            {
                one.Use(policy);
            }
            else
            {
                tracked.Remove(key);
            }
        }

        // The read finds what no rule explains any more.
        hasNewPolicies = true;
    }

    /// <returns>Whether the next step may be due earlier now.</returns>
    public bool Add(Fault fault, long? position, long at, long now)
    {
        if (policies.Find(fault.Type, fault.Subject) is not { } policy)
        {
            return false;
        }

        // A log that is read again also fills the windows again.
        untrackedRecoveries.Remove((fault.Type, fault.Subject));
        if (!repeats.Add((fault.Type, fault.Subject), at, policy) || !Advance(fault.Type, position))
        {
            return false;
        }

        if (policy.Clearing == ConditionClearing.QuietTime && at + policy.PeriodMs <= now)
        {
            return false;
        }

        var origin = OpenFaults.NameOf(fault.Subject, fault.Part);
        if (fault.Type == Fault.Check)
        {
            passedChecks.Remove(fault.Subject);
        }
        else if (
            !tracked.ContainsKey((fault.Type, fault.Subject))
            && tracked.Keys.Count(key => key.Type == fault.Type) >= SubjectsMax
        )
        {
            fault = fault with { Subject = OtherSubjects };
        }

        var severity = fault.Severity ?? policy.Severity;
        if (!tracked.TryGetValue((fault.Type, fault.Subject), out var one))
        {
            one = new(fault, policy, at) { Severity = severity, Count = policy.Count };
            one.Open.Add(origin, position);
            one.Flaps = FlapsOnReturn(one, at);
            tracked.Add(one.Key, one);
            return true;
        }

        var isUrgent = one.Count == one.Confirmed || fault.Rank > one.Fault.Rank || one.RecoveredAt is not null;
        one.Repeat(fault, at);
        one.Open.Add(origin, position);
        return (fault.Type == Fault.Check && Regrade(one, severity, at)) || isUrgent;
    }

    /// <returns>Whether a condition has changed.</returns>
    public bool Recover(Recovery recovery, long position, long now)
    {
        var key = (recovery.Type, recovery.Subject);
        if (policies.Find(key.Type, key.Subject) is null or { Clearing: ConditionClearing.Operator })
        {
            return false;
        }

        if (recovery.Part is null && !tracked.ContainsKey(key))
        {
            RememberRecovery(key, now);
        }

        var origin = OpenFaults.NameOf(recovery.Subject, recovery.Part);
        var isChanged = false;
        foreach (var holder in (Key[])[key, (key.Type, OtherSubjects)])
        {
            if (tracked.TryGetValue(holder, out var one) && one.Open.Remove(origin, position))
            {
                one.RecoveredAt = one.Open.IsEmpty ? now : null;
                isChanged = true;
            }
        }

        return isChanged;
    }

    /// <returns>Whether the check had not passed before.</returns>
    public bool Pass(string check)
    {
        tracked.GetValueOrDefault((Fault.Check, check))?.HasPassed = true;
        return passedChecks.Add(check);
    }

    /// <summary>If the last read was of another history, the log may lack active conditions, or have ended ones again.</summary>
    public void OnHistory(HistoryId history) => announcedHistory = history;

    /// <summary>The caller completes each step, and reports its result, before it asks for the next.</summary>
    public ConditionStep Next(long now)
    {
        // As after a start, a second read follows, in case a server that is behind answers the first.
        readAt = (announcedHistory ?? readHistory) == readHistory ? readAt : 0;
        announcedHistory = null;
        if (now >= readAt || hasNewPolicies)
        {
            return StartRead();
        }

        if (obsolete.TryDequeue(out var key))
        {
            return new ConditionStep.Clear(key.Type, key.Subject);
        }

        var (until, isCurrent) = (readAt, hasJustRead);
        hasJustRead = false;
        foreach (
            var one in tracked.Values.OrderByDescending(one => one.Severity).ThenBy(one => one.Published is not null)
        )
        {
            if (one.Published is null && now >= one.EndsAt)
            {
                tracked.Remove(one.Key);
            }
            else if (one.Published is null)
            {
                // Only a read shows that an operator has made room.
                var hasRoom = HasRoom(one);
                if (IsDue(hasRoom ? one.RetryAt : lastReadAt + Minute))
                {
                    return hasRoom ? Write(one) : StartRead();
                }
            }
            else if (IsDue(one.UpdateAt))
            {
                // A late count must not bring back what an operator has cleared.
                return isCurrent ? Write(one) : StartRead();
            }
            else if (IsDue(one.EndsAt))
            {
                tracked.Remove(one.Key);
                RememberEnd(one, now);
                if (one.RecoveredAt is not null)
                {
                    RememberRecovery(one.Key, now);
                }

                return new ConditionStep.Clear(one.Key.Type, one.Key.Subject);
            }
        }

        return tracked.Values.Any(one => IsDue(one.ConfirmAt)) ? StartRead() : new ConditionStep.Wait(until);

        bool IsDue(long at)
        {
            until = Math.Min(until, at);
            return at <= now;
        }
    }

    public void OnRead(ConditionLog log, long now)
    {
        // A member that has just started may not have caught up with the log.
        readAt =
            readAt == 0 ? now + Minute
            : readAt > now ? readAt
            : Never;
        (lastReadAt, hasJustRead, foreign) = (now, true, 0);
        obsolete.Clear();
        var missing = tracked.Values.ToHashSet();
        if (log.History != readHistory)
        {
            // What a lost cluster has refused need not wait.
            readHistory = log.History;
            tracked.Values.ToList().ForEach(static one => one.RetryAt = 0);
        }

        foreach (var (condition, incident) in log.Active)
        {
            var key = (condition.Type, condition.Subject);
            var policy = policies.Find(condition.Type, condition.Subject);
            var isOver =
                policy is null
                || (
                    condition.Boot != log.Boot
                    && (policy.EndsWithBoot || condition.Clearing == ConditionClearing.Reboot)
                );
            if (isOver && condition.Clearing != ConditionClearing.Operator)
            {
                obsolete.Enqueue(key);
            }
            else if (policy is null)
            {
                foreign++;
            }
            else
            {
                var one = tracked.GetValueOrDefault(key) ?? (tracked[key] = Adopt(condition, policy, now));
                one.OnFound(condition, incident, now);
                missing.Remove(one);
            }
        }

        foreach (var one in missing)
        {
            one.OnMissing(log);
            if (one.Count <= 0 || one.HasPassed || one.RecoveredAt is not null)
            {
                tracked.Remove(one.Key);
            }
        }
    }

    public void OnWritten(Condition condition, ConditionIncident? incident, long now) =>
        tracked.GetValueOrDefault((condition.Type, condition.Subject))?.OnWritten(condition, incident, now);

    public void OnRefused(string type, string subject, long now)
    {
        readAt = Math.Min(readAt, now + Minute);
        tracked.GetValueOrDefault((type, subject))?.RetryAt = now + Minute;
    }

    /// <summary>What a restart needs. Checks are left out: they run again.</summary>
    public SavedConditions Save(BootId boot) =>
        new(
            boot.Value,
            new(positions),
            [
                .. from one in tracked.Values
                where one.Fault.Type != Fault.Check
                let fault = one.Count > one.Confirmed ? one.Fault : one.Fault with { Trace = null }
                select new SavedCondition(fault, one.Count, one.Confirmed, one.SeenAt)
                {
                    Open = one.Open.Save(),
                    ShownRank = one.ShownRank,
                    Receipts = [.. one.Receipts.All],
                },
            ]
        );

    public void Restore(SavedConditions saved, BootId boot, long now)
    {
        var isSameBoot = saved.Boot == boot.Value;
        foreach (var (type, position) in isSameBoot ? saved.Positions : [])
        {
            positions[type] = position;
        }

        foreach (var condition in saved.Conditions)
        {
            var (fault, count, confirmed, seenAt) = condition;
            if (policies.Find(fault.Type, fault.Subject) is { } policy && (isSameBoot || !policy.EndsWithBoot))
            {
                var one = new TrackedCondition(fault, policy, isSameBoot ? Math.Min(seenAt, now) : now)
                {
                    Count = count,

                    // An operator who cleared it while the node was off meant all that the last boot had logged.
                    Confirmed = isSameBoot || confirmed == 0 ? confirmed : count,
                    ShownRank = condition.ShownRank,
                };

                foreach (var receipt in condition.Receipts ?? [])
                {
                    one.Receipts.Add(receipt.Incident, receipt.Count);
                }

                // Release 0.3.0 saved only the position of the type.
                foreach (var (origin, position) in condition.Open ?? new() { [fault.Subject] = PositionOf(fault.Type) })
                {
                    one.Open.Add(origin, isSameBoot ? position : -1);
                }

                one.RecoveredAt = one.Open.IsEmpty ? now : null;
                tracked[one.Key] = one;
            }
        }
    }

    private static ConditionStep.Write Write(TrackedCondition one) =>
        new(one.OnWriting(), one.IsNew ? one.Fault.Trace : null) { IsNew = one.IsNew };

    /// <summary>The number of active conditions at which one of this severity has to wait. The last place is for quarantine.</summary>
    private static int LimitOf(ConditionSeverity severity) =>
        Condition.PerNodeMax
        - severity switch
        {
            ConditionSeverity.Info => 20,
            ConditionSeverity.Warning => 10,
            _ => 1,
        };

    // Further subjects of one type leave four places to other types, and the worst condition never waits.
    private bool HasRoom(TrackedCondition one)
    {
        var published = tracked.Values.Where(other => other.Published is not null).ToList();
        var isFurther = one.Key.Type != Fault.Check && published.Exists(other => other.Key.Type == one.Key.Type);
        return foreign + published.Count + (isFurther ? 4 : 0) < LimitOf(one.Severity)
            || published.TrueForAll(other => other.Severity < one.Severity);
    }

    private long PositionOf(string type) => positions.GetValueOrDefault(type, -1);

    private bool Advance(string type, long? position)
    {
        if (position is null || position <= PositionOf(type))
        {
            return position is null;
        }

        positions[type] = position.Value;
        return true;
    }

    /// <summary>A check gets worse at once. It gets better only by a real result, and not while it flaps.</summary>
    private bool Regrade(TrackedCondition one, ConditionSeverity severity, long at)
    {
        var before = one.Severity;
        if (severity > before)
        {
            one.Flaps = Math.Max(one.Flaps, FlapsOnReturn(one, at));
        }
        else if (severity < before)
        {
            if (one.Fault.Severity is null || at < one.PeakAt + one.Penalty)
            {
                return false;
            }

            RememberEnd(one, at);
        }

        (one.Severity, one.PeakAt) = (severity, at);
        return severity != before;
    }

    private TrackedCondition Adopt(Condition condition, ConditionPolicy policy, long now)
    {
        var fault = new Fault(condition.Type, condition.Subject, condition.Reason, Location: condition.Location);
        var one = new TrackedCondition(fault, policy, now)
        {
            Severity = condition.Type == Fault.Check ? condition.Severity : policy.Severity,
            HasPassed = condition.Type == Fault.Check && passedChecks.Contains(condition.Subject),
        };
        if (untrackedRecoveries.TryGetValue(condition.Key, out var at))
        {
            one.RecoveredAt = at;
        }
        else
        {
            one.Open.Add(condition.Subject, PositionOf(condition.Type));
        }

        return one;
    }

    private ConditionStep.Read StartRead()
    {
        hasNewPolicies = false;
        foreach (var one in tracked.Values)
        {
            one.OnReading();
        }

        return new([.. tracked.Values.SelectMany(one => one.Receipts.All, (_, receipt) => receipt.Incident.Number)]);
    }

    private int FlapsOnReturn(TrackedCondition one, long at) =>
        ended.Remove(one.Key, out var last) && at - last.At < Hour ? Math.Min(last.Flaps + 1, FlapsMax) : 0;

    private void RememberRecovery(Key key, long now)
    {
        untrackedRecoveries[key] = now;
        if (untrackedRecoveries.Count > EndedMax)
        {
            untrackedRecoveries.RemoveAt(0);
        }
    }

    private void RememberEnd(TrackedCondition one, long now)
    {
        ended[one.Key] = (one.Flaps, now);
        if (ended.Count > EndedMax)
        {
            ended.RemoveAt(0);
        }
    }
}
