using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage;

/// <summary>The reports, answers, releases and handlers of one incident, for <see cref="IncidentTablesReader"/>.</summary>
/// <param name="present">The tables that the ledger has.</param>
internal sealed class IncidentDetailTables(SqliteConnection ledger, HashSet<string> present)
{
    private const string ReportColumns = "witness, witness_boot, door, kind, id_high, id_low";

    /// <param name="origin">Stands for one that is unreadable.</param>
    public List<(long Index, EntryPayload.Reported Payload)> Reports(
        IncidentId id,
        EventKind kind,
        ReportOrigin origin
    ) =>
        Rows(
            "reports",
            $"{ReportColumns}, victim_eid, victim_cna, victim_node, tag, waiter, window_ms, age_ms, left_ms, detail",
            id,
            row => new EntryPayload.Reported(
                id,
                EventReportOf(row, kind, origin),
                row.DurationMs(13) ?? 0,
                row.DurationMs(14)
            )
        );

    /// <summary>The incident's own verdict and result stand in for an answer that has no row.</summary>
    public IEnumerable<(long Index, EntryPayload Payload)> Answers(IncidentId id, Verdict verdict, ulong result)
    {
        var results = Rows("handler_results", "handler, outcome, result, message", id, ResultOf);
        var answers = Rows("answers", "verdict, result", id, row => new EntryPayload.Answered(
            id,
            row.Choice(1, verdict),
            row.Unsigned(2),
            []
        ));
        if (answers.Count == 0 && (results.Count > 0 || verdict != Verdict.Recorded || result != 0))
        {
            answers.Add((results.Count > 0 ? results[0].Index : id.Index.Value, new(id, verdict, result, [])));
        }

        foreach (var (index, answer) in answers)
        {
            var own = results.Where(one => one.Index == index && DnsLabel.IsValid(one.Payload.Handler));
            yield return (
                index,
                answer with
                {
                    Results = [.. own.Select(static one => one.Payload).Take(HandlerDeclaration.CountMax)],
                }
            );
        }
    }

    public List<(long Index, EntryPayload.Released Payload)> Releases(IncidentId id, EventKind kind) =>
        Rows("releases", $"{ReportColumns}, verdict, outcome, left_ms", id, row => new EntryPayload.Released(
            id,
            ReportOf(row, kind, ReportOrigin.Said),
            row.Choice(7, Verdict.Recorded),
            row.Choice(8, ReleaseOutcome.Failed),
            row.DurationMs(9)
        ));

    /// <summary>Of a handler that was dropped or declared again since, only the name is known.</summary>
    public EquatableArray<HandlerDeclaration> Handlers(IncidentId id, string[] names, EventKind kind) =>
        [
            .. names
                .Where(static name => DnsLabel.IsValid(name))
                .Take(HandlerDeclaration.CountMax)
                .Select(name => DeclaredBefore(id, name) ?? new(name, [kind], TimeSpan.Zero, false, false, false)),
        ];

    private static ReportId ReportOf(SqliteStatement row, EventKind kind, ReportOrigin origin) =>
        new(row.Node(1), row.Boot(2), row.Choice(3, origin), row.Choice(4, kind), (ulong)row.Hex(5), (ulong)row.Hex(6));

    private static EventReport EventReportOf(SqliteStatement row, EventKind kind, ReportOrigin origin) =>
        new(
            ReportOf(row, kind, origin),
            Eid.TryParse(row.Text(7), out var eid) ? eid : null,
            row.Cna(8),
            row.IsNull(9) ? null : row.Node(9),
            VictimBoot: default,
            row.BootCounter(10),
            row.Choice(11, Waiter.Nobody),
            row.DurationMs(12),
            row.TextOrNull(15) is { } detail ? PrintedDetail.Parse(detail) : null
        );

    private static HandlerResult ResultOf(SqliteStatement row) =>
        new(row.Text(1), row.Choice(2, HandlerOutcome.Unknown), row.Unsigned(3), FreeText.Clip(row.Text(4)));

    private HandlerDeclaration? DeclaredBefore(IncidentId id, string name)
    {
        if (!present.Contains("handlers"))
        {
            return null;
        }

        var row = ledger
            .Statement(
                "SELECT kinds, deadline_ms, required, idempotent, needs_silence FROM handlers WHERE name = ?1 AND declared_index < ?2"
            )
            .Bind(1, name)
            .Bind(2, id.Index.Value);
        if (!row.Step())
        {
            return null;
        }

        var kinds = row.Text(0).Split(',').Select(static kind => LenientColumns.Choice(kind, EventKind.None));
        var declared = new HandlerDeclaration(
            name,
            [.. kinds.Where(static kind => kind != EventKind.None).Distinct()],
            TimeSpan.FromMilliseconds(row.DurationMs(1) ?? 0),
            row.Long(2) != 0,
            row.Long(3) != 0,
            row.Long(4) != 0
        );
        row.Clear();
        return declared;
    }

    /// <summary>The columns count from 1, after the log index.</summary>
    private List<(long Index, T Payload)> Rows<T>(
        string table,
        string columns,
        IncidentId id,
        Func<SqliteStatement, T> read
    )
    {
        List<(long, T)> rows = [];
        if (present.Contains(table))
        {
            var row = ledger
                .Statement($"SELECT log_index, {columns} FROM {table} WHERE incident = ?1 ORDER BY rowid")
                .Bind(1, id.Index.Value);
            while (row.Step())
            {
                rows.Add((row.Long(0), read(row)));
            }
        }

        return rows;
    }
}
