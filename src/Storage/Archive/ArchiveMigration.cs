using ClusterRas.Protocol;

namespace ClusterRas.Storage.Archive;

/// <summary>Archives the incidents that the core of a release up to 0.4.0 had dropped, from its incident tables and its history.</summary>
internal static class ArchiveMigration
{
    /// <summary>Call it before the snapshot is adopted, which has better versions of the incidents that it holds.</summary>
    public static void Run(ArchiveTransaction transaction, LedgerTail ledger, long upTo)
    {
        var (database, history) = (transaction.Database, new HistoryTables(transaction.Database));
        foreach (var entries in ledger.TabledIncidents())
        {
            var archived = ReplayableIncident.Of(entries);
            if (archived.Incident.Id.Index.Value is var id && id <= upTo)
            {
                transaction.Incidents.Put(
                    history.FindOutage(id) is { } outage ? Diagnosed(archived, outage) : archived
                );
            }
        }

        // A server that was replaced had copied the history, but not the tables.
        var others = database.Statement(
            "SELECT id FROM outages WHERE id <= ?1 AND id NOT IN (SELECT id FROM incidents)"
        );
        foreach (var id in others.Bind(1, upTo).Numbers())
        {
            var outage = history.FindOutage(id)!.Value;
            var boot = database
                .Statement("SELECT * FROM boots WHERE id = ?1")
                .Bind(1, outage.BootRowId)
                .First(HistoryTables.ReadBoot);
            transaction.Incidents.Put(Diagnosed(EntriesOf(outage, outage.IsOtherBoot ? default : boot.Boot), outage));
        }
    }

    private static ReplayableIncident EntriesOf(OutageRow outage, BootId boot)
    {
        var (kind, ending) = outage.Kind switch
        {
            OutageKind.Panic => (EventKind.Panic, CloseReason.Rebooted),
            OutageKind.Unresponsive => (EventKind.Silent, CloseReason.Rebooted),
            OutageKind.Planned => (EventKind.KernelReboot, CloseReason.Rebooted),
            OutageKind.Interruption => (EventKind.Silent, CloseReason.HeardAgain),
            _ => (EventKind.KernelReboot, CloseReason.Cancelled),
        };
        var index = new LogIndex(outage.Id);
        var opened = new EntryPayload.Opened(outage.Node, new(boot, 0), 0, kind, null, 0, null, []);
        return ReplayableIncident.Of([
            new(index, default, opened) { UnixMs = outage.StartUnixMs > 0 ? outage.StartUnixMs : null },
            new(index, default, new EntryPayload.Closed(new(index), ending, "")),
        ]);
    }

    /// <summary>The tables have no attachments, but the history has what they said.</summary>
    private static ReplayableIncident Diagnosed(ReplayableIncident archived, OutageRow outage)
    {
        var incident = archived.Incident;
        if (outage.Signature.Length == 0 && (outage.Cause.Length == 0 || outage.Cause == incident.Message))
        {
            return archived;
        }

        var type = outage.Signature.Length > 0 ? AttachmentTypes.StackTrace : AttachmentTypes.KernelLog;
        var summary = "The diagnosis of an earlier release, which did not keep the evidence";
        var diagnosis = new Attachment(type, AttachmentSources.History, outage.StartUnixMs, summary)
        {
            Cause = outage.Cause,
            Signature = outage.Signature,
            Collector = outage.Node,
        };
        return archived.After(
            new(archived.Changed, incident.OpenedIn, new EntryPayload.Attached(incident.Id, diagnosis, default))
        );
    }
}
