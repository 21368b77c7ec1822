namespace ClusterRas.Protocol;

/// <summary>A crash signature that an operator has marked.</summary>
/// <param name="Index">The entry that changed it last. If it is fixed, later incidents are regressions.</param>
public sealed record KnownIssue(LogIndex Index, IssueDetails Details, bool IsFixed, AuditDetails Audit)
{
    /// <summary>As <see cref="Order.Only"/>: the caller has seen no issue. The log's first entry is never one.</summary>
    public static readonly LogIndex Absent = new(1);

    /// <param name="crash">An incident with its signature.</param>
    public bool IsRegression(IncidentId crash) => IsFixed && crash.Index.Value > Index.Value;
}
