using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Replaces the rows that the archive lists as damaged, within one transaction.</summary>
internal sealed class ArchiveRepair(ArchiveTransaction transaction)
{
    private readonly V1.ArchiveExtent extent = transaction.Summary.Archive;
    private readonly HistoryTables history = new(transaction.Database);
    private readonly NodeTable nodes = new(transaction.Database);

    /// <summary>Rebuilds the recent rows, whose entries the ledger still has.</summary>
    /// <param name="state">As of the archive's last entry.</param>
    public void From(Snapshot state)
    {
        var damaged = extent.Damaged.Select(DamagedRows.Key).ToHashSet();
        foreach (var archived in ReplayableIncident.AllOf(ReplayableIncident.Replay(state.Entries), state.Entries))
        {
            var row = new V1.DamagedRow { Table = V1.ArchiveTable.Incidents, Id = archived.Incident.Id.Index.Value };
            if (damaged.Contains(row.Key()))
            {
                Put(archived, textsDropped: 0);
            }
            else if (extent.Damaged.FirstOrDefault(IsUnnamedIncident) is { } unnamed && !transaction.Damage.Exists(row))
            {
                // No limit drops an incident that the ledger has, so this is one that the restore skipped.
                Put(archived, textsDropped: 0);
                extent.Damaged.Remove(unnamed);
            }
        }

        foreach (var entry in state.Entries)
        {
            var node = (entry.Payload as EntryPayload.Joined)?.Node
                ?? (entry.Payload as EntryPayload.BootDescribed)?.Node;
            if (node is { } booted && damaged.Contains((V1.ArchiveTable.Nodes, booted.Value)))
            {
                nodes.Apply(entry);
            }
            else if (damaged.Contains((V1.ArchiveTable.Acts, entry.Index.Value)))
            {
                ArchiveRecorder.PutAuditEntry(transaction.Database, entry);
            }
        }

        DamageTracker.RemoveFrom(extent, transaction.Damage.IsSound);
    }

    /// <summary>Takes a peer's rows. One that has changed after this archive's last entry must wait, or that change would be applied twice.</summary>
    /// <param name="parts">From an archive that has reached this one's last entry.</param>
    public void From(IEnumerable<V1.HistoryPart> parts)
    {
        var damaged = extent.Damaged.Select(DamagedRows.Key).ToHashSet();
        foreach (var part in parts.Select(RowDecoder.Sift).Where(static part => part.Damaged.Count == 0))
        {
            foreach (var boot in part.Boots.Where(row => Takes(V1.ArchiveTable.Boots, row.Id, row.ChangedIndex)))
            {
                history.Put(HistoryMessages.Read(boot));
            }

            foreach (var outage in part.Outages.Where(row => Takes(V1.ArchiveTable.Outages, row.Id, row.ChangedIndex)))
            {
                history.Put(HistoryMessages.Read(outage));
            }

            foreach (var node in part.Nodes.Where(row => Takes(V1.ArchiveTable.Nodes, row.Node, row.ChangedIndex)))
            {
                nodes.Put(node);
            }

            foreach (var entry in part.Acts.Where(row => Takes(V1.ArchiveTable.Acts, row.Index, row.Index)))
            {
                ArchiveRecorder.PutAuditEntry(transaction.Database, HistoryMessages.Read(entry));
            }

            foreach (var row in part.Incidents)
            {
                if (
                    RowDecoder.Archived(row) is { } archived
                    && Takes(V1.ArchiveTable.Incidents, row.Id, archived.Changed.Value)
                )
                {
                    Put(archived, row.TextsDroppedIndex);
                }
            }
        }

        DamageTracker.RemoveFrom(extent, transaction.Damage.IsSound);

        bool Takes(V1.ArchiveTable table, long id, long changed) =>
            damaged.Contains((table, id)) && changed <= extent.LogIndex;
    }

    private static bool IsUnnamedIncident(V1.DamagedRow row) => row is { Table: V1.ArchiveTable.Incidents, Id: < 0 };

    private void Put(ReplayableIncident archived, long textsDropped)
    {
        transaction.Incidents.Put(archived, textsDropped);

        // The outage has missed the entries that came while its incident could not be read.
        if (history.FindOutage(archived.Incident.Id.Index.Value)?.Changed < archived.Changed.Value)
        {
            new HistoryRecorder(history, nodes).Record(
                archived.Incident,
                archived.Changed.Value,
                transaction.Summary.NewestUnixMs
            );
        }
    }
}
