using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Conditions;

/// <summary>One condition as this node knows it, and when the cluster is next due to hear of it. Times are monotonic milliseconds.</summary>
internal sealed class TrackedCondition(Fault fault, ConditionPolicy policy, long seenAt)
{
    public const long Never = long.MaxValue;
    public const long Minute = 60_000;
    public const long Hour = 60 * Minute;

    private const long RecoveryHold = 5000;

    private long countAtRead;
    private int rankAtWrite;
    private long writtenAt;
    private long confirmedAt;
    private int writes;
    private int confirmations;

    public Fault Fault { get; private set; } = fault;

    public (string Type, string Subject) Key => (Fault.Type, Fault.Subject);

    public ConditionSeverity Severity { get; set; } = policy.Severity;

    public long Count { get; set; } = 1;

    /// <summary>The occurrences after which the condition was seen in the log. If it is gone and no history is lost, an operator has cleared those.</summary>
    public long Confirmed { get; set; }

    public Receipts Receipts { get; } = new();

    public long SeenAt { get; private set; } = seenAt;

    /// <summary>The last occurrence with the present severity.</summary>
    public long PeakAt { get; set; } = seenAt;

    /// <summary>How often it has come back shortly after it ended.</summary>
    public int Flaps { get; set; }

    /// <summary>The last run of its check succeeded.</summary>
    public bool HasPassed { get; set; }

    /// <summary>The faults that no recovery has ended.</summary>
    public OpenFaults Open { get; } = new();

    /// <summary>When the last of them ended; null: some are open.</summary>
    public long? RecoveredAt { get; set; }

    /// <summary>The rank of the reason in the log.</summary>
    public int ShownRank { get; set; }

    /// <summary>What the log holds; null: nothing.</summary>
    public Condition? Published { get; private set; }

    /// <summary>Its next write opens an incident.</summary>
    public bool IsNew => Severity != Published?.Severity;

    /// <summary>No write before this, because the last was refused.</summary>
    public long RetryAt { get; set; }

    /// <summary>How much longer a flapping condition has to stay away.</summary>
    public long Penalty => Flaps == 0 ? 0 : Math.Min(policy.PeriodMs << Flaps, Hour);

    public long EndsAt =>
        Clearing switch
        {
            ConditionClearing.QuietTime => Math.Min(SeenAt + policy.PeriodMs + Penalty, RecoveryEndsAt),
            ConditionClearing.Check when HasPassed => SeenAt + Penalty,
            ConditionClearing.Reboot => RecoveryEndsAt,
            _ => Never,
        };

    /// <summary>A repeat must set the condition again if an operator has cleared it, and only a read shows that.</summary>
    public long ConfirmAt =>
        Published is not null && Count > Confirmed ? confirmedAt + (1000L << Math.Min(confirmations, 5)) : Never;

    /// <summary>A new severity or a worse reason is written at once. A count is written after 2 s, 8 s, 32 s and so on, then hourly.</summary>
    public long UpdateAt
    {
        get
        {
            if (Published is not { } published)
            {
                return Never;
            }

            if (Severity != published.Severity || Clearing != published.Clearing || HasWorseReason)
            {
                return RetryAt;
            }

            var longest = ShowsLatest && !IsWordedLike(published.Reason) ? 5 * Minute : Hour;
            var due = writtenAt + Math.Min(500L << (2 * Math.Min(writes, 8)), longest);
            return Count == published.Count ? Never : Math.Max(RetryAt, HasPassed ? due : Math.Min(due, EndsAt));
        }
    }

    /// <summary>A flapping condition has to stay recovered for a while, which bounds the writes.</summary>
    private long RecoveryEndsAt => RecoveredAt + (Flaps == 0 ? 0 : RecoveryHold << Flaps) ?? Never;

    private bool HasWorseReason => Fault.Rank > ShownRank;

    /// <summary>Of kernel faults of one rank the first is shown, because later ones tend to be its consequences.</summary>
    private bool ShowsLatest => Fault.Type is Fault.Check or Fault.ProcessCrash;

    private ConditionClearing Clearing =>
        Published?.Clearing == ConditionClearing.Operator ? ConditionClearing.Operator : policy.Clearing;

    /// <summary>Its rule or check has been reloaded. The next run of a check decides its severity.</summary>
    public void Use(ConditionPolicy next)
    {
        if (next.Severity != policy.Severity && Fault.Type != Fault.Check)
        {
            Severity = Fault.Severity ?? next.Severity;
        }

        policy = next;
    }

    /// <summary>What to write next.</summary>
    public Condition OnWriting()
    {
        rankAtWrite = Published is null ? Fault.Rank : Math.Max(Fault.Rank, ShownRank);
        return Published is { } first && !ShowsLatest && !HasWorseReason
            ? first with
            {
                Severity = Severity,
                Clearing = Clearing,
                Count = Count,
            }
            : new(Fault.Type, Fault.Subject, Severity, Fault.Reason, Clearing)
            {
                Count = Count,
                Signature = Fault.Signature,
                Location = Fault.Location,
            };
    }

    public void Repeat(Fault repeat, long at)
    {
        var isShown = Count == Confirmed && !HasWorseReason;
        Fault = ShowsLatest || isShown || repeat.Rank > Fault.Rank ? repeat : Fault;
        RecoveredAt = null;
        confirmations = at - SeenAt > Minute ? 0 : confirmations;
        (Count, SeenAt, HasPassed) = (Count + 1, Math.Max(SeenAt, at), false);
    }

    public void OnWritten(Condition condition, ConditionIncident? incident, long now)
    {
        (Published, Confirmed, ShownRank) = (condition, condition.Count, rankAtWrite);
        (writtenAt, confirmedAt, writes) = (now, now, writes + 1);
        Receipts.Add(incident, Confirmed);
    }

    public void OnReading() => countAtRead = Count;

    public void OnFound(Condition condition, ConditionIncident? incident, long now)
    {
        // A check that has no result after a restart keeps its last one.
        if (Published is null && Fault is { Type: Fault.Check, Severity: null } && condition.Severity > Severity)
        {
            Severity = condition.Severity;
        }

        // A node cannot weaken what only an operator may clear.
        if (condition.Clearing == ConditionClearing.Operator && condition.Severity > Severity)
        {
            Severity = condition.Severity;
        }

        confirmations += Count > Confirmed ? 1 : 0;
        (Published, Count) = (condition, Math.Max(Count, condition.Count));
        (Confirmed, confirmedAt) = (Math.Max(countAtRead, condition.Count), now);
        Receipts.Add(incident, Confirmed);
    }

    /// <summary>The log does not have it. Only the occurrences that no operator can have cleared remain.</summary>
    public void OnMissing(ConditionLog log)
    {
        Count -= Receipts.TakeCleared(log, Confirmed);
        (Published, Confirmed, writes, confirmations) = (null, 0, 0, 0);
    }

    private bool IsWordedLike(string reason) =>
        Fault.Reason.Where(char.IsLetter).Take(64).SequenceEqual(reason.Where(char.IsLetter).Take(64));
}
