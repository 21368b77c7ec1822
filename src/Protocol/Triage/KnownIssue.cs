namespace ClusterRas.Protocol;

public enum IssueChange
{
    /// <summary>Adds, edits or reopens an issue.</summary>
    MarkKnown,
    MarkFixed,
    Forget,
}

/// <summary>A crash signature that an operator has marked.</summary>
/// <param name="Index">The entry that changed it last.</param>
/// <param name="Transitions">The entries that marked it as fixed and reopened it, in turn, oldest first.</param>
public sealed record KnownIssue(
    LogIndex Index,
    IssueDetails Details,
    EquatableArray<LogIndex> Transitions,
    AuditDetails Audit
)
{
    /// <summary>The most transitions that an issue keeps. Beyond that, it forgets its oldest fix.</summary>
    public const int TransitionsMax = 64;

    /// <summary>The value of <see cref="Order.ChangeIssue.Only"/> that means "only if the issue does not exist yet". Index 1 is the
    /// bootstrap entry, so no issue has it.</summary>
    public static readonly LogIndex Absent = new(1);

    public bool IsFixed => int.IsOddInteger(Transitions.Count);

    /// <summary>The issue as an accepted order leaves it.</summary>
    public static KnownIssue Of(LogIndex index, Order.ChangeIssue order, IssueDetails details)
    {
        var issue = new KnownIssue(index, details, order.Transitions, order.Audit);
        return issue.IsFixed == (order.Change == IssueChange.MarkFixed)
            ? issue
            : issue with
            {
                Transitions = [.. order.Transitions, index],
            };
    }

    /// <summary>Whether the issue was marked as fixed when a crash with its signature happened.</summary>
    public bool IsRegression(IncidentId crash) =>
        int.IsOddInteger(Transitions.Count(transition => transition.Value < crash.Index.Value));

    /// <summary>Whether the issue is marked as fixed now, and its newest crash came after that fix.</summary>
    public bool HasRegressed(IncidentId newest) => IsFixed && newest.Index.Value > Transitions[^1].Value;
}
