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
    /// Those that forget an issue are not needed. If a snapshot keeps an old mark as an audit entry, it also keeps all later audit entries,
    /// including the one that forgets the issue.
    /// </remarks>
    internal IEnumerable<LogIndex> Retained => BySignature.Values.Select(static issue => issue.Index);

    /// <summary>The incident's known issue; null if it has no signature, or that signature is not marked.</summary>
    public KnownIssue? Of(Incident incident)
    {
        if (BySignature.IsEmpty)
        {
            return null;
        }

        // A condition has its signature before its stack trace is attached.
        var signature = Diagnosis.Of(incident).Signature;
        return BySignature.GetValueOrDefault(
            signature.Length > 0 ? signature : incident.Condition?.Condition.Signature ?? ""
        );
    }

    /// <summary>The note of its issue, or else of a site rule; empty: none.</summary>
    public string NoteOf(Incident incident) => Of(incident)?.Details.Note ?? Diagnosis.Of(incident).Note;

    public bool IsRegression(Incident incident) => !incident.IsDrill && Of(incident)?.IsRegression(incident.Id) == true;

    /// <summary>A drill and a regression page as usual.</summary>
    public IssuePaging PagingOf(Incident incident) =>
        Of(incident) is { } issue && !incident.IsDrill && !issue.IsRegression(incident.Id)
            ? issue.Details.Paging
            : IssuePaging.Normal;

    internal KnownIssues Apply(LogIndex index, Order order, IssueDetails details)
    {
        var next =
            order.Kind == OrderKind.ForgetIssue
                ? BySignature.Remove(details.Signature)
                : BySignature.SetItem(
                    details.Signature,
                    new(index, details, order.Kind == OrderKind.MarkFixed, order.Audit)
                );
        return new()
        {
            BySignature = next,
            HasFixed = next.Values.Any(static issue => issue.IsFixed),
            HasQuiet = next.Values.Any(static issue => !issue.IsFixed && issue.Details.Paging > IssuePaging.Normal),
        };
    }
}
