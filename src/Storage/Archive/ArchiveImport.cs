using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Takes over the rows of a peer or a backup that changed after an entry, all or none. Calls block.</summary>
/// <remarks>Damaged rows are skipped, and listed in the summary so that another server is asked for them.</remarks>
public sealed class ArchiveImport : IDisposable
{
    private readonly ArchiveTransaction transaction;
    private readonly long after;
    private readonly HashSet<long> earlierGapEnds = [];
    private readonly Action<V1.HistorySummary> committed;
    private bool hasSummary;

    internal ArchiveImport(SqliteConnection database, long after, Action<V1.HistorySummary> committed) =>
        (transaction, this.after, this.committed) = (new(database), after, committed);

    /// <exception cref="FormatException">The first part has no summary.</exception>
    public void Add(V1.HistoryPart part)
    {
        if (!hasSummary)
        {
            Begin(part.Summary ?? throw new FormatException("The summary is missing."));
        }

        foreach (var row in RowDecoder.Sift(part).Damaged)
        {
            transaction.Damage.NoteSkipped(row);
        }

        var database = transaction.Database;
        var (history, nodes) = (new HistoryTables(database), new NodeTable(database));
        foreach (var boot in part.Boots)
        {
            history.Put(HistoryMessages.Read(boot));
        }

        foreach (var outage in part.Outages)
        {
            history.Put(HistoryMessages.Read(outage));
        }

        foreach (var node in part.Nodes)
        {
            nodes.Put(node);
        }

        foreach (var incident in part.Incidents)
        {
            var archived = ReplayableIncident.Of(HistoryMessages.Decode(incident.Entries.Span));

            // An old incident can change at any time, also during an earlier gap of the source.
            var id = archived.Incident.Id.Index.Value;
            if (id <= after && transaction.Incidents.Find(id) is { } ours)
            {
                archived = archived.WithChangesOf(ours, after, earlierGapEnds);
            }

            transaction.Incidents.Put(archived, incident.TextsDroppedIndex);
        }

        foreach (var entry in part.Acts.Select(HistoryMessages.Read))
        {
            ArchiveRecorder.PutAuditEntry(database, entry);
            nodes.ApplyMaintenance(entry);
            AddNote(entry);
        }
    }

    public void Commit()
    {
        DamageTracker.RemoveFrom(transaction.Summary.Archive, transaction.Damage.IsSound);
        committed(transaction.Commit());
    }

    public void Dispose() => transaction.Dispose();

    /// <summary>The source has a note only as an audit entry if it lacks the incident.</summary>
    private void AddNote(Entry auditEntry)
    {
        if (
            auditEntry.Payload is EntryPayload.Ordered
            && ReplayableIncident.NamedBy(auditEntry) is [var id]
            && transaction.Incidents.Find(id.Index.Value)?.Entries.ToList() is { } entries
            && !entries.Exists(entry => entry.Index == auditEntry.Index)
        )
        {
            transaction.Incidents.Put(
                ReplayableIncident.Of([.. entries.Append(auditEntry).OrderBy(static one => one.Index.Value)])
            );
        }
    }

    private void Begin(V1.HistorySummary source)
    {
        hasSummary = true;

        // A snapshot may name a boot in a later entry than the log did, so rows that came from one are not replaced by id.
        foreach (var table in (ReadOnlySpan<string>)["boots", "outages"])
        {
            transaction
                .Database.Statement($"DELETE FROM {table} WHERE (id > ?1 OR id < -?1) AND start_ms >= ?2")
                .Bind(1, after)
                .Bind(2, source.CompleteFromUnixMs)
                .Run();
        }

        var (summary, ours) = (transaction.Summary, transaction.Summary.Archive);
        var theirs = source.Archive ?? OfRelease040(source);
        (summary.Cluster, summary.LogIndex) = (source.Cluster, source.LogIndex);
        summary.NewestUnixMs = Math.Max(summary.NewestUnixMs, source.NewestUnixMs);
        summary.CompleteFromUnixMs = after == 0 ? source.CompleteFromUnixMs : summary.CompleteFromUnixMs;
        ours.AuditFromUnixMs = after == 0 ? theirs.AuditFromUnixMs : ours.AuditFromUnixMs;
        (ours.LogIndex, ours.Term, ours.LastUnixMs) = (theirs.LogIndex, theirs.Term, theirs.LastUnixMs);
        ours.FeatureLevel = theirs.FeatureLevel;
        ours.KeptFromUnixMs = Math.Max(ours.KeptFromUnixMs, theirs.KeptFromUnixMs);
        ours.DroppedActIndex = Math.Max(ours.DroppedActIndex, theirs.DroppedActIndex);
        foreach (var row in theirs.Damaged)
        {
            transaction.Damage.NoteSkipped(row);
        }

        if (theirs.DroppedCount > 0)
        {
            var more = Math.Max(0, theirs.DroppedCount - ours.DroppedCount);
            ArchivePruner.NoteDropped(ours, more, theirs.DroppedFromUnixMs, theirs.DroppedUntilUnixMs);
        }

        earlierGapEnds.UnionWith(theirs.Gaps.Select(static gap => gap.LastIndex).Where(index => index <= after));
        var earlier = ours.Gaps.Where(gap => gap.LastIndex <= after).ToList();
        ours.Gaps.Clear();
        ours.Gaps.Add(earlier.Concat(theirs.Gaps.Where(gap => gap.LastIndex > after)));
    }

    /// <summary>That release knew only the times of a gap.</summary>
    private static V1.ArchiveExtent OfRelease040(V1.HistorySummary source)
    {
        var gap = new V1.ArchiveGap
        {
            LastIndex = source.LogIndex,
            FromUnixMs = source.GapFromUnixMs,
            UntilUnixMs = source.GapUntilUnixMs,
        };
        return gap.UntilUnixMs > 0 ? new() { Gaps = { gap } } : new();
    }
}
