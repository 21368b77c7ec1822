using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The known issues. Incidents are looked up here when they are read, so an issue covers earlier crashes too.</summary>
public sealed record KnownIssues
{
    public const int CountMax = 1000;

    public static readonly KnownIssues Empty = new();

    public ImmutableDictionary<string, KnownIssue> BySignature { get; private init; } = [];

    /// <summary>Some unfixed issue is lowered or muted, so it is worth waiting for a crash's signature before notifying.</summary>
    public bool HasQuiet { get; private init; }

    /// <summary>Some issue is marked as fixed, so a new crash may be a regression.</summary>
    public bool HasFixed { get; private init; }

    /// <summary>The entries that a snapshot must keep.</summary>
    /// <remarks>
    /// An entry that forgets an issue is not needed. A snapshot may keep the older entry that marked the issue, as part of the audit log.
    /// But then it also keeps all later audit entries, so a replay forgets the issue again.
    /// </remarks>
    internal IEnumerable<LogIndex> Retained => BySignature.Values.Select(static issue => issue.Index);

    /// <summary>The incident's known issue; null if it has no signature, or that signature is not marked.</summary>
    public KnownIssue? Of(Incident incident)
    {
        if (BySignature.IsEmpty)
        {
            return null;
        }

        // The signature normally comes from the attached evidence. A condition carries its own, which is known before that arrives.
        var signature = Diagnosis.Of(incident).Signature;
        return BySignature.GetValueOrDefault(
            signature.Length > 0 ? signature : incident.Condition?.Condition.Signature ?? ""
        );
    }

    /// <summary>The note of the incident's known issue, or else of a site rule that matches its kernel log (docs/guides/kernel-logs.md);
    /// empty if there is none.</summary>
    public string NoteOf(Incident incident) => Of(incident)?.Details.Note ?? Diagnosis.Of(incident).Note;

    public bool IsRegression(Incident incident) => !incident.IsDrill && Of(incident)?.IsRegression(incident.Id) == true;

    /// <summary>A drill and a regression are notified as usual, even if their issue is lowered or muted.</summary>
    public IssuePaging PagingOf(Incident incident) =>
        Of(incident) is { } issue && !incident.IsDrill && !issue.IsRegression(incident.Id)
            ? issue.Details.Paging
            : IssuePaging.Normal;

    internal KnownIssues Apply(LogIndex index, Order.ChangeIssue order, IssueDetails details)
    {
        var next =
            order.Change == IssueChange.Forget
                ? BySignature.Remove(details.Signature)
                : BySignature.SetItem(details.Signature, KnownIssue.Of(index, order, details));
        return new()
        {
            BySignature = next,
            HasFixed = next.Values.Any(static issue => issue.IsFixed),
            HasQuiet = next.Values.Any(static issue => !issue.IsFixed && issue.Details.Paging > IssuePaging.Normal),
        };
    }
}
