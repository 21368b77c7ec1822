namespace ClusterRas.Protocol;

/// <summary>The master's decision on a note, a change of owner, or a change of a known issue. These need no entry besides the decision.</summary>
internal static class TriageRules
{
    /// <summary>Decides a note or a change of owner.</summary>
    /// <remarks>The incident may exist only in the archive, which the core cannot read. The request therefore carries its owner and note
    /// count as of one entry, and the master adds the notes that it has decided since.</remarks>
    /// <param name="after">The entry as of which the request gives the owner and the count. The caller has checked that the master still
    /// remembers every later decision.</param>
    public static EntryPayload.Ordered Decide(ClusterState state, Order.Annotate order, LogIndex after)
    {
        if (order.Incident is not { } incident)
        {
            return new(order, OrderRefusal.None);
        }

        // A note on an outage is not among the decisions, but its incident is always in the state.
        var ofOutage = state.Incidents.GetValueOrDefault(incident)?.Notes ?? [];
        var since = state
            .Orders.NotesAfter(incident, after)
            .Concat(ofOutage.Where(note => note.Order != default && note.Index.Value > after.Value))
            .OrderBy(static note => note.Index.Value)
            .ToList();
        var (count, owner) = (order.NoteCount + since.Count, IncidentNote.OwnerAfter(since, order.Owner));
        var wantedOwner = order.Kind == NoteKind.Take ? order.Audit.By : "";
        var overridesOwner = order.IsForced && owner == order.Owner;
        order = order with { NoteCount = count, Owner = owner };
        if (order.Kind != NoteKind.Note && owner == wantedOwner)
        {
            // The owner is already as requested. An accepted order without an incident changes nothing and is not audited.
            return new(order with { Incident = null }, OrderRefusal.None);
        }

        if (order.Kind != NoteKind.Note && owner.Length > 0 && owner != order.Audit.By && !overridesOwner)
        {
            return new(order, OrderRefusal.Taken);
        }

        // A change of owner counts as a note, but an owner can give up the incident even at the limit.
        var isFull = count >= IncidentNote.CountMax && order.Kind != NoteKind.Untake;
        return new(order, isFull ? OrderRefusal.TooManyNotes : OrderRefusal.None);
    }

    /// <summary>Decides a change of a known issue.</summary>
    /// <returns>An entry with the whole issue, so that a snapshot needs only the latest. It has no issue if nothing would
    /// change.</returns>
    public static EntryPayload.Ordered Decide(ClusterState state, Order.ChangeIssue order)
    {
        if (order.Issue is not { } request)
        {
            return new(order, OrderRefusal.None);
        }

        var issues = state.KnownIssues;
        var current = issues.BySignature.GetValueOrDefault(request.Signature);
        // Only is the version that the caller read, if it gave one. Do not overwrite a change that was made since.
        if (order.Only != default && order.Only != (current?.Index ?? KnownIssue.Absent))
        {
            return new(order, OrderRefusal.Replaced);
        }

        // Only MarkKnown creates an issue, and a new issue needs a note.
        if (current is null && (order.Change != IssueChange.MarkKnown || request.Note.Length == 0))
        {
            return new(order, OrderRefusal.NoSuchIssue);
        }

        if (current is null && issues.BySignature.Count >= KnownIssues.CountMax)
        {
            return new(order, OrderRefusal.TooManyIssues);
        }

        // Fields that the request leaves out keep their values. A new issue starts with normal paging.
        var next = (current?.Details ?? request with { Paging = IssuePaging.Normal }).With(request);
        var isSame = order.Change == IssueChange.MarkKnown && current is { IsFixed: false } && current.Details == next;
        var transitions = state.FeatureLevel >= FeatureLevels.LastingRegressions ? current?.Transitions ?? [] : [];
        return new(
            order with
            {
                Issue = isSame ? null : next,
                Transitions = [.. transitions.Skip(transitions.Count < KnownIssue.TransitionsMax ? 0 : 2)],
            },
            OrderRefusal.None
        );
    }
}
