using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Turns committed entries into rows, within one transaction. Its only state is in the database.</summary>
internal sealed class ArchiveRecorder
{
    private readonly SqliteConnection database;
    private readonly V1.HistorySummary summary;
    private readonly V1.ArchiveExtent extent;
    private readonly IncidentTable incidents;
    private readonly NodeTable nodes;
    private readonly HistoryRecorder history;
    private readonly PendingIncidents pending;

    // Boots and outages from release 0.4.0 can be ahead of the rest.
    private long historyIndex;

    public ArchiveRecorder(ArchiveTransaction transaction)
    {
        (database, summary, incidents) = (transaction.Database, transaction.Summary, transaction.Incidents);
        (extent, historyIndex) = (summary.Archive, summary.LogIndex);
        nodes = new(database);
        history = new(new(database), nodes);
        pending = new(incidents);
    }

    /// <summary>A recovery is appended without the master's time.</summary>
    public static long? TimeOf(Entry entry) => entry.UnixMs ?? (entry.Payload as EntryPayload.Recovered)?.Audit.UnixMs;

    public static void PutAuditEntry(SqliteConnection database, Entry entry) =>
        database
            .Statement("INSERT OR REPLACE INTO acts VALUES(?1, ?2, ?3, ?4)")
            .Bind(1, entry.Index.Value)
            .Bind(2, entry.Term.Value)
            .Bind(3, TimeOf(entry))
            .Bind(4, LedgerCodec.Write(entry))
            .Run();

    /// <param name="entries">Those that follow the archive's last one.</param>
    public void Apply(IEnumerable<Entry> entries)
    {
        foreach (var entry in entries)
        {
            // An outage is recorded against the maintenance that was in force when its incident opened.
            if (entry.Payload is EntryPayload.Muted { IsMaintenance: true } or EntryPayload.Unmuted)
            {
                Save();
            }

            Note(entry);
            if (entry.Payload is EntryPayload.Opened opened)
            {
                Open(entry, opened);
            }
            else if (nodes.Apply(entry))
            {
                pending.Add(entry, nodes);
            }
        }

        Save();
    }

    /// <summary>Takes over all that a snapshot holds, and ends the incidents that it no longer has.</summary>
    /// <returns>The snapshot's state.</returns>
    public ClusterState Adopt(Snapshot snapshot)
    {
        var (before, state) = (extent.LogIndex, ReplayableIncident.Replay(snapshot.Entries));
        nodes.Reset();
        foreach (var entry in snapshot.Entries)
        {
            nodes.Apply(entry);
            if (entry.Index.Value > before)
            {
                Note(entry);
            }
        }

        foreach (var archived in ReplayableIncident.AllOf(state, snapshot.Entries))
        {
            Put(archived);
        }

        Advance(snapshot.LastIndex, snapshot.LastTerm);
        foreach (var id in database.Statement("SELECT id FROM incidents WHERE ongoing").Numbers())
        {
            if (!state.Incidents.ContainsKey(new(new(id))) && incidents.Find(id) is { } archived)
            {
                Put(archived.After(new(snapshot.LastIndex, snapshot.LastTerm, Ending(archived.Incident, state))));
            }
        }

        return state;
    }

    /// <summary>Undoes this entry and all later ones, which a quorum recovery has discarded.</summary>
    public void Rewind(long index)
    {
        foreach (var id in database.Statement("SELECT id FROM incidents WHERE id >= ?1").Bind(1, index).Numbers())
        {
            incidents.Delete(id);
        }

        string[] undo =
        [
            "DELETE FROM acts WHERE id >= ?1",
            "DELETE FROM outages WHERE id >= ?1",
            "DELETE FROM boots WHERE id >= ?1 OR id <= -?1",
            "UPDATE boots SET removed_ms = NULL, changed = ?1 - 1 WHERE changed >= ?1",
            "UPDATE nodes SET changed = ?1 - 1 WHERE changed >= ?1",
        ];
        Array.ForEach(undo, sql => database.Statement(sql).Bind(1, index).Run());
        historyIndex = 0;
        foreach (var id in database.Statement("SELECT id FROM incidents WHERE changed >= ?1").Bind(1, index).Numbers())
        {
            if (incidents.Find(id) is { } archived)
            {
                Put(ReplayableIncident.Of([.. archived.Entries.Where(entry => entry.Index.Value < index)]));
            }
        }

        var gaps = extent.Gaps.Where(gap => gap.AfterIndex < index - 1).ToList();
        gaps.ForEach(gap => gap.LastIndex = Math.Min(gap.LastIndex, index - 1));
        extent.Gaps.Clear();
        extent.Gaps.Add(gaps);
        DamageTracker.RemoveFrom(extent, row =>
            row.Table is not (V1.ArchiveTable.Nodes or V1.ArchiveTable.Unspecified) && row.Id >= index
        );
        extent.LogIndex = Math.Min(extent.LogIndex, index - 1);
        historyIndex = summary.LogIndex = index - 1;
    }

    /// <summary>How an incident most likely ended while this server was away. A peer's copy replaces the guess.</summary>
    private static EntryPayload Ending(Incident incident, ClusterState now)
    {
        if (incident.Condition is { } record)
        {
            return new EntryPayload.ConditionChanged(incident.Id, record.Condition, IsCleared: true, "");
        }

        var isSameBoot = now.NodeBoots.GetValueOrDefault(incident.Victim)?.Current == incident.Boot;
        return new EntryPayload.Closed(incident.Id, isSameBoot ? CloseReason.HeardAgain : CloseReason.Rebooted, "");
    }

    /// <summary>Records what an entry means apart from incidents.</summary>
    private void Note(Entry entry)
    {
        if (entry.Payload is EntryPayload.Recovered { Audit.UnixMs: var recoveredAt })
        {
            var (index, lostFrom) = (entry.Index.Value, Math.Min(extent.LastUnixMs, recoveredAt));
            extent.Gaps.Add(
                new V1.ArchiveGap
                {
                    AfterIndex = index,
                    LastIndex = index,
                    FromUnixMs = lostFrom,
                    UntilUnixMs = recoveredAt,
                }
            );
        }
        else if (entry.Payload is EntryPayload.FeatureLevelRaised raised)
        {
            extent.FeatureLevel = Math.Max(extent.FeatureLevel, raised.Level);
        }

        if (AuditRecord.IsAudited(entry.Payload))
        {
            PutAuditEntry(database, entry);
        }

        Advance(entry.Index, entry.Term);
        summary.NewestUnixMs = Math.Max(summary.NewestUnixMs, TimeOf(entry) ?? 0);
        extent.LastUnixMs = TimeOf(entry) ?? extent.LastUnixMs;
        if (entry.Index.Value > historyIndex)
        {
            history.Record(entry, summary.NewestUnixMs);
        }
    }

    private void Advance(LogIndex index, Term term)
    {
        (extent.LogIndex, extent.Term) = (index.Value, term.Value);
        summary.LogIndex = Math.Max(summary.LogIndex, index.Value);
    }

    private void Open(Entry entry, EntryPayload.Opened opened)
    {
        Entry[] opening = [.. nodes.BootsOf(opened.Victim), entry];
        pending.Open(opened.Victim, opening);

        // The outage of an unregistered boot, or one without a usable time, depends on the rows and the time of this moment.
        if (
            !HistoryRecorder.IsPlausible(entry.UnixMs - opened.AgeMs)
            || !Array.Exists(opening, one => (one.Payload as EntryPayload.Joined)?.Boot == opened.Boot)
        )
        {
            RecordOutage(ReplayableIncident.Of(opening));
        }
    }

    private void Save()
    {
        foreach (var (stored, current) in pending.Drain())
        {
            Put(current, stored);
        }
    }

    private void Put(ReplayableIncident archived, Incident? stored = null)
    {
        incidents.Put(archived, stored: stored);
        RecordOutage(archived);
    }

    private void RecordOutage(ReplayableIncident archived)
    {
        if (archived.Changed.Value is var changed && changed > historyIndex)
        {
            history.Record(archived.Incident, changed, summary.NewestUnixMs);
        }
    }
}
