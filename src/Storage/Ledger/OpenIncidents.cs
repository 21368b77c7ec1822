using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>The core's own book, without what has ended: by it the tables know what an entry does to an incident.</summary>
/// <remarks>Immutable, so that it is rolled back with its transaction. Its instants mean nothing.</remarks>
/// <param name="At">The last entry that it has.</param>
internal sealed record OpenIncidents(IncidentBook Book, LogIndex At)
{
    /// <summary>Of an empty log.</summary>
    internal static readonly OpenIncidents None = new(IncidentBook.Empty, default);

    /// <summary>After one more entry.</summary>
    /// <param name="touched">The incidents whose life, kind or end it may have changed, as they are now.</param>
    internal OpenIncidents Apply(Entry entry, out IReadOnlyList<Incident> touched)
    {
        var next = Book.Apply(entry, Instant.Zero);
        var closed = next.ClosedBy(entry, Book).ToArray();
        IEnumerable<IncidentId> open = entry.Payload switch
        {
            EntryPayload.Joined joined => next.Open.GetValueOrDefault(joined.Node) ?? [],
            EntryPayload.Reported reported => [reported.Incident],
            _ => [],
        };
        touched = [.. closed, .. open.Select(next.Incidents.GetValueOrDefault).OfType<Incident>()];
        return new OpenIncidents(next.Without(closed.Select(incident => incident.Id)), entry.Index);
    }
}
