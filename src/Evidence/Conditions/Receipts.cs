namespace ClusterRas.Evidence.Conditions;

/// <summary>An incident in which a condition was seen, and how many of its occurrences that covered.</summary>
public readonly record struct Receipt(ConditionIncident Incident, long Count);

/// <summary>Tells an operator's clear from lost history, when a condition is no longer in the log.</summary>
/// <remarks>One receipt is not enough. Emptied servers get the condition again, and are then restored from a backup that has its clear.</remarks>
internal sealed class Receipts
{
    private const int CountMax = 8;

    // Oldest first.
    private readonly List<Receipt> all = [];

    public IReadOnlyList<Receipt> All => all;

    public void Add(ConditionIncident? incident, long count)
    {
        if (incident is { } known)
        {
            all.RemoveAll(one => one.Incident == known);
            all.Add(new(known, count));
            all.RemoveRange(0, Math.Max(0, all.Count - CountMax));
        }
    }

    /// <summary>How many occurrences a log that lacks the condition has cleared. The receipts for those are dropped.</summary>
    /// <param name="confirmed">See <see cref="TrackedCondition.Confirmed"/>.</param>
    public long TakeCleared(ConditionLog log, long confirmed)
    {
        var cleared = all switch
        {
            // Release 0.5.0 kept and gave no receipts.
            [] => log.History.ResumedAt == default ? confirmed : 0,
            [.., var last] when log.HasHad(last.Incident) => Math.Max(confirmed, last.Count),
            _ => all.Where(one => log.HasHad(one.Incident)).Select(static one => one.Count).DefaultIfEmpty().Max(),
        };
        if (cleared > 0)
        {
            all.Clear();
        }

        return cleared;
    }
}
