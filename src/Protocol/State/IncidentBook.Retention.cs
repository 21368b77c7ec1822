using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>What a snapshot keeps of the book (S12).</summary>
public sealed partial record IncidentBook
{
    /// <summary>The entries that a snapshot must keep so that replaying them gives this book again.</summary>
    /// <param name="closedMax">Closed incidents to keep. As many panics outlast them.</param>
    public (IncidentBook Book, ImmutableHashSet<LogIndex> Retained) Retain(int closedMax)
    {
        var book = Without(Surplus(closedMax)).WithoutUnusedRecords();
        var retained = ImmutableHashSet.CreateBuilder<LogIndex>();
        retained.UnionWith(book.Agents.Retained);
        if (Founding is not null)
        {
            retained.Add(Founding.Index);
        }

        foreach (var lives in book.Lives.Values)
        {
            retained.Add(lives.CurrentIndex);
            LogIndex?[] others = [lives.PreviousIndex, lives.LeftAt, lives.ReturnedAt, lives.JoinedUnder];
            retained.UnionWith(others.OfType<LogIndex>());
        }

        retained.UnionWith(book.Incidents.Values.SelectMany(incident => IncidentStory.Dependencies(this, incident)));
        retained.UnionWith(book.Proofs.Retained);
        retained.UnionWith(book.Boots.Retained);
        retained.UnionWith(book.FeatureLevelEntries);
        retained.UnionWith(book.Orders.Retained);
        retained.UnionWith(book.KnownIssues.Retained);
        retained.UnionWith(book.Group.Retained);
        retained.UnionWith(book.LostHistory.Retained);
        if (book.Map.Newest is { } map)
        {
            retained.Add(map.Index);
        }

        retained.UnionWith(book.Audit.Acts.Select(act => act.Index));
        retained.UnionWith(book.Handlers.Values.Select(handler => handler.Index));
        retained.UnionWith(book.NoticeRules.Retained);
        retained.UnionWith(book.Revocations.Retained);
        retained.UnionWith(book.Revocations.Sessions.Retained);
        retained.UnionWith(book.RefusedJoins.Retained);
        return (book, retained.ToImmutable());
    }

    /// <summary>Without the removed agents, boots and proofs that no incident or node needs.</summary>
    internal IncidentBook WithoutUnusedRecords()
    {
        var agents = Agents.Trimmed(
            Audit.Acts.Select(static act => act.Index),
            Incidents.Values.Select(static incident => incident.Victim)
        );
        var gone = Lives.Keys.Where(node =>
            node.IsAgent && !agents.Active.ContainsKey(node) && !agents.Former.ContainsKey(node)
        );
        var book = this with { Agents = agents, Lives = Lives.RemoveRange(gone) };
        return book with { Boots = Boots.RetainedBy(book), Proofs = Proofs.RetainedBy(book) };
    }

    /// <summary>The closed ones that <see cref="RetentionRule"/> drops.</summary>
    /// <remarks>Beside them, of each node the last silence that an operator has closed in its present life: else a machine that stays off would be
    /// called silent, and fenced, once more (S6).</remarks>
    internal IEnumerable<IncidentId> Surplus(int closedMax)
    {
        var noted = new List<Incident>();
        var deaths = new List<Incident>();
        foreach (var incident in Incidents.Values)
        {
            if (!incident.IsOngoing && !IsLastQuarantine(incident))
            {
                (incident.Closed == CloseReason.Noted ? noted : deaths).Add(incident);
            }
        }

        var dismissed = deaths
            .Where(static incident => incident is { FellSilent: true, Closed: CloseReason.Operator })
            .Where(incident => Lives.GetValueOrDefault(incident.Victim)?.CurrentIndex.Value < incident.ClosedAt?.Value)
            .GroupBy(
                static incident => incident.Victim,
                static (_, all) => all.MaxBy(static one => one.ClosedAt?.Value)!
            );
        var panics = RetentionRule.KeptPanics(this, deaths.FindAll(IsPanic), closedMax);
        return RetentionRule
            .Surplus(this, deaths, noted, closedMax)
            .Select(static incident => incident.Id)
            .Except(dismissed.Concat(panics).Select(static incident => incident.Id));
    }

    /// <summary>Without it, the failures before the release would count again.</summary>
    private bool IsLastQuarantine(Incident incident) =>
        incident.Condition is { Condition.Type: Condition.Quarantine } record
        && Lives.ContainsKey(record.Node)
        && Conditions.LastQuarantineOf(record.Node) == record;

    /// <summary>Reported as one, or shown to be one by its dump or stack trace. Only other panics evict it.</summary>
    private static bool IsPanic(Incident incident) =>
        !incident.IsDrill
        && (
            incident.Kind == EventKind.Panic
            || incident.Attachments.Any(static record =>
                record.Attachment.Type is AttachmentTypes.Dump or AttachmentTypes.StackTrace
            )
        );
}
