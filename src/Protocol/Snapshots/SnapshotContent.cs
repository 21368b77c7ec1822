namespace ClusterRas.Protocol;

/// <summary>Selects the entries that a snapshot keeps.</summary>
public static class SnapshotContent
{
    /// <param name="entries">All entries that were applied to <paramref name="state"/>.</param>
    /// <param name="closedMax">See <see cref="ClusterState.Retain"/>.</param>
    /// <returns>The snapshot, and the incidents that it leaves out.</returns>
    public static (Snapshot Snapshot, IncidentId[] Dropped) Of(
        ClusterState state,
        IEnumerable<Entry> entries,
        int closedMax
    )
    {
        var (kept, retained) = state.Retain(closedMax);
        var keptIds = kept.Incidents.Keys.ToHashSet();
        var last = entries.Last();
        return (
            new Snapshot(last.Index, last.Term, [.. entries.Select(Needed).OfType<Entry>()]),
            [.. state.Incidents.Keys.Where(id => !keptIds.Contains(id))]
        );

        Entry? Needed(Entry entry)
        {
            if (entry.Payload is not EntryPayload.Batch)
            {
                return IsOfKept(entry) || retained.Contains(entry.Index) ? entry : null;
            }

            EquatableArray<EntryPayload> parts = [.. entry.Parts.Where(IsOfKept).Select(static part => part.Payload)];
            return parts.Count == 0 ? null : entry with { Payload = new EntryPayload.Batch(parts) };
        }

        bool IsOfKept(Entry entry) => ClusterState.IncidentOf(entry) is { } id && keptIds.Contains(id);
    }
}
