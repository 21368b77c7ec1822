using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>Reads the incident tables that releases up to 0.4.0 kept in the ledger.</summary>
/// <remarks>The tables lack attachments, notifications, holds, what a condition was, and all times but the first.</remarks>
internal static class IncidentTablesReader
{
    private static readonly string[] Tables =
    [
        "incidents",
        "reports",
        "answers",
        "handler_results",
        "releases",
        "handlers",
    ];

    /// <summary>Returns each incident, in id order, as the log entries that recreate it when applied to an empty state.</summary>
    /// <remarks>Entries share an index where the tables store none. No transaction stays open between two incidents.</remarks>
    public static IEnumerable<List<Entry>> Read(SqliteConnection ledger)
    {
        if (!ledger.HasTable("incidents"))
        {
            yield break;
        }

        var details = new IncidentDetailTables(ledger, [.. Tables.Where(ledger.HasTable)]);
        for (var row = RowAfter(ledger, default); row is not null; row = RowAfter(ledger, row.Id))
        {
            yield return EntriesOf(row, details);
        }
    }

    /// <summary>Drops the tables, inside the caller's transaction.</summary>
    public static void Drop(SqliteConnection ledger)
    {
        if (!Tables.Any(ledger.HasTable))
        {
            return;
        }

        // Some builds of SQLite would overwrite every freed page, while acks wait.
        var overwrites = ledger.Number("PRAGMA secure_delete") == 1;
        ledger.Execute("PRAGMA secure_delete=OFF");
        ledger.Execute(string.Concat(Tables.Select(static table => $"DROP TABLE IF EXISTS {table};")));
        if (overwrites)
        {
            ledger.Execute("PRAGMA secure_delete=ON");
        }
    }

    private static Row? RowAfter(SqliteConnection ledger, IncidentId after)
    {
        var row = ledger
            .Statement(
                "SELECT id, term, victim, boot, tag, claim, kind, opened_kind, drill, state, verdict, result, left_ms, "
                    + "handlers, fell_silent_index, closed_index, close_reason, closed_by, written_utc "
                    + "FROM incidents WHERE id > ?1 ORDER BY id LIMIT 1"
            )
            .Bind(1, after.Index.Value);
        if (!row.Step())
        {
            return null;
        }

        var kind = row.Choice(6, row.Choice(7, EventKind.Silent));

        // "WhileAway" stands for an end that this node missed.
        var missedEnd = kind.IsFatal() ? CloseReason.Rebooted : CloseReason.Noted;
        var found = new Row(
            Id: new(new(row.Long(0))),
            Term: new(Math.Max(0, row.Long(1))),
            Victim: row.Node(2),
            Boot: new(row.Boot(3), row.BootCounter(4)),
            SurvivedIncidents: (int)Math.Clamp(row.Long(5), 0, int.MaxValue),
            Kind: kind,
            OpenedKind: row.Choice(7, kind),
            IsDrill: row.Long(8) != 0,
            Verdict: row.Choice(10, Verdict.Recorded),
            Result: row.Unsigned(11),
            LeftMs: row.DurationMs(12),
            Handlers: row.Text(13).Split(','),
            FellSilentAt: row.LongOrNull(14),
            Closed: row.Text(9) == "open" ? null : row.Choice(16, missedEnd),
            ClosedAt: row.LongOrNull(15),
            ClosedBy: FreeText.Clip(row.Text(17)),
            UnixMs: row.UnixMs(18)
        );
        row.Clear();
        return found;
    }

    private static List<Entry> EntriesOf(Row row, IncidentDetailTables details)
    {
        var id = row.Id.Index.Value;
        var reports = details.Reports(row.Id, row.Kind, row.IsDrill ? ReportOrigin.Drill : ReportOrigin.Said);
        var opened = OpenedOf(row, reports, details);
        List<(long Index, EntryPayload Payload)> later =
        [
            .. reports.Where(report => report.Index != id),
            .. details.Answers(row.Id, row.Verdict, row.Result),
            .. details.Releases(row.Id, row.Kind),
        ];
        var lacksItsSilence =
            row.OpenedKind == EventKind.Silent && opened is { Kind: not EventKind.Silent, IsFoundAtBoot: false };
        if (row.FellSilentAt is not null || lacksItsSilence)
        {
            later.Add((row.FellSilentAt ?? id, new EntryPayload.FellSilent(row.Id, row.Boot)));
        }

        if (row.Closed is { } reason && !opened.IsFoundAtBoot && !opened.Kind.IsOnlyNoted())
        {
            var last = later.Select(static one => one.Index).Append(id).Max();
            later.Add((row.ClosedAt ?? last, new EntryPayload.Closed(row.Id, reason, row.ClosedBy)));
        }

        return
        [
            new(row.Id.Index, row.Term, opened) { UnixMs = row.UnixMs },
            .. later
                .OrderBy(static one => one.Index)
                .Select(one => new Entry(new(Math.Max(id, one.Index)), row.Term, one.Payload)),
        ];
    }

    private static EntryPayload.Opened OpenedOf(
        Row row,
        List<(long Index, EntryPayload.Reported Payload)> reports,
        IncidentDetailTables details
    )
    {
        var id = row.Id.Index.Value;
        var isFoundAtBoot = row.OpenedKind == EventKind.Silent && row.ClosedAt == id;

        // The report that raised the kind is missing if it came after the 64 that were stored.
        var growsUntil = isFoundAtBoot ? long.MaxValue : row.ClosedAt ?? long.MaxValue;
        var grows =
            row.OpenedKind.MayBecome(row.Kind)
            && reports.Exists(one => one.Payload.Report.Kind == row.Kind && one.Index > id && one.Index < growsUntil);
        var first = reports.Find(report => report.Index == id).Payload;
        return new(
            row.Victim,
            row.Boot,
            row.SurvivedIncidents,
            grows ? row.OpenedKind : row.Kind,
            first?.Report ?? (row.IsDrill ? DrillOf(row) : null),
            first?.AgeMs ?? 0,
            first is null ? row.LeftMs : first.LeftMs,
            details.Handlers(row.Id, row.Handlers, row.Kind)
        )
        {
            IsFoundAtBoot = isFoundAtBoot,
        };
    }

    /// <summary>Only its first report marks an incident as a drill, so one that lacks it gets this.</summary>
    private static EventReport DrillOf(Row row) =>
        new(
            new(row.Victim, default, ReportOrigin.Drill, row.Kind, 0, 0),
            null,
            null,
            row.Victim,
            default,
            0,
            Waiter.Nobody,
            null,
            null
        );

    private sealed record Row(
        IncidentId Id,
        Term Term,
        NodeId Victim,
        BootIdentity Boot,
        int SurvivedIncidents,
        EventKind Kind,
        EventKind OpenedKind,
        bool IsDrill,
        Verdict Verdict,
        ulong Result,
        long? LeftMs,
        string[] Handlers,
        long? FellSilentAt,
        CloseReason? Closed,
        long? ClosedAt,
        string ClosedBy,
        long? UnixMs
    );
}
