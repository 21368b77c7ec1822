namespace ClusterRas.Protocol;

/// <summary>A crash signature that an operator has marked.</summary>
/// <param name="Index">The entry that changed it last. If it is fixed, later incidents are regressions.</param>
public sealed record KnownIssue(LogIndex Index, IssueDetails Details, bool IsFixed, AuditDetails Audit)
{
    /// <summary>The value of <see cref="Order.Only"/> that means "only if the issue does not exist yet". Index 1 is the bootstrap entry, so
    /// no issue has it.</summary>
    public static readonly LogIndex Absent = new(1);

    /// <param name="crash">An incident that has this issue's signature.</param>
    public bool IsRegression(IncidentId crash) => IsFixed && crash.Index.Value > Index.Value;
}
