using System.Formats.Tar;
using System.IO.Compression;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Storage.Tests;

/// <summary>The incident tables in the ledgers that the releases wrote; see tests/fixtures/README.md.</summary>
public sealed class IncidentTablesReaderTests : IDisposable
{
    private const string FirstPanic = "(SELECT min(id) FROM incidents WHERE kind = 'Panic' AND NOT drill)";

    private readonly TestFolder folder = new();
    private string data = "";

    public static MatrixTheoryData<string, string> Ledgers =>
        new(["0.1.0", "0.2.0", "0.3.0", "0.4.0"], ["n1", "n2", "n3"]);

    [Theory]
    [MemberData(nameof(Ledgers))]
    public void Read_GivesEveryIncident_AsTheLogHasIt(string release, string node)
    {
        Unpack(release, node);
        var stored = LedgerExport.Read(data);
        var logged = Replay(
            (stored.Snapshot?.Entries ?? []).Concat(
                stored.Entries.Where(entry => entry.Index.Value <= stored.CommitIndex.Value)
            )
        );

        var read = Read();

        $"{read.Count}".ShouldBe(Query("SELECT count(*) FROM incidents"));
        logged.Incidents.Count.ShouldBeGreaterThan(10);
        foreach (var expected in logged.Incidents.Values)
        {
            var actual = read.Single(incident => incident.Id == expected.Id);
            Facts(actual).ShouldBe(Facts(expected));
            var written = actual.TimeOf(actual.Id.Index).ShouldNotBeNull();
            written.ShouldBe(expected.TimeOf(expected.Id.Index) ?? written);
        }
    }

    [Fact]
    public void Read_OfANewLedger_IsEmpty()
    {
        folder.Look();
        data = folder.Path;

        Read().ShouldBeEmpty();
        Query("SELECT group_concat(name) FROM sqlite_schema WHERE type = 'table'")
            .ShouldBe("meta,hard_state,entries,snapshot,snapshot_entries,outbox");
    }

    [Fact]
    public void Read_AnEndThatTheNodeMissed_IsAReboot()
    {
        var (before, after) = Change(
            $"UPDATE incidents SET state = 'closed', close_reason = 'WhileAway', closed_index = NULL WHERE id = {FirstPanic}"
        );

        after.Closed.ShouldBe(CloseReason.Rebooted);
        Facts(after with { Closed = before.Closed, ClosedAt = before.ClosedAt }).ShouldBe(Facts(before));
    }

    [Fact]
    public void Read_AKindWhoseReportWasNotStored_IsKept()
    {
        var (before, after) = Change(
            $"UPDATE incidents SET opened_kind = 'Silent' WHERE id = {FirstPanic}; DELETE FROM reports"
        );

        (after.Kind, after.FellSilent, after.Closed).ShouldBe((EventKind.Panic, true, before.Closed));
    }

    [Fact]
    public void Read_WithoutTheOtherTables_KeepsTheVerdictAndTheDrills()
    {
        var (before, after) = Change(
            "DROP TABLE reports; DROP TABLE answers; DROP TABLE handler_results; DROP TABLE releases; DROP TABLE handlers"
        );

        before.Handlers.ShouldNotBeEmpty();
        after.Handlers.Select(handler => handler.Name).ShouldBe(before.Handlers.Select(handler => handler.Name));
        (after.Verdict, after.Result, after.Closed).ShouldBe((before.Verdict, before.Result, before.Closed));
        Read().ShouldContain(incident => incident.IsDrill);
    }

    [Fact]
    public void Read_InvalidValues_CostNoRow()
    {
        var (before, after) = Change(
            """
            UPDATE incidents SET term = -1, boot = 'x', tag = 5000, claim = -1, opened_kind = 'None', verdict = '77',
                close_reason = '?', closed_by = hex(zeroblob(600)), written_utc = 'never', handlers = handlers || ',No Name';
            UPDATE reports SET witness = -4, door = '', id_high = 'zz', victim_eid = 'x', victim_cna = -1, victim_node = -1,
                tag = -1, waiter = 'x', window_ms = -1, age_ms = 1 << 62, detail = 'LinkChange { PortId = x, Cna = 1, Up = True }';
            UPDATE answers SET verdict = 'x';
            UPDATE handler_results SET outcome = 'x', message = hex(zeroblob(600));
            UPDATE releases SET kind = 'x', outcome = 'x', left_ms = -1;
            UPDATE handlers SET kinds = 'x', deadline_ms = -1
            """
        );

        (after.Victim, after.Kind, after.IsOpen).ShouldBe((before.Victim, before.Kind, before.IsOpen));
        (after.Reports.Count, after.Results.Count, after.Releases.Count).ShouldBe(
            (before.Reports.Count, before.Results.Count, before.Releases.Count)
        );
        after.Message.ShouldStartWith("LinkChange { PortId = x");
    }

    [Theory]
    [InlineData(false, "6")]
    [InlineData(true, "0")]
    public void Snapshot_DropsTheTables_OnceTheArchiveHasThem(bool isMigrated, string left)
    {
        Unpack("0.4.0", "n1");
        var options = new LedgerOptions
        {
            Folder = data,
            Archive = new() { IsMigrated = isMigrated },
        };
        var opening = Ledger.Open(options);
        using (opening.Ledger)
        {
            opening.Ledger.Enqueue(new(1), DiskWrite.Nothing with { Snapshot = opening.State.Snapshot });
            while (opening.Ledger.WriteWaiting(new LedgerEvents().Signals)) { }
        }

        LedgerExport.Read(data).ShouldBe(opening.State);
        Query(
                "SELECT count(*) FROM sqlite_schema WHERE name IN "
                    + "('incidents', 'reports', 'answers', 'handler_results', 'releases', 'handlers')"
            )
            .ShouldBe(left);
    }

    public void Dispose() => folder.Dispose();

    private static ClusterState Replay(IEnumerable<Entry> entries) =>
        entries.Aggregate(ClusterState.Empty, static (state, entry) => state.Apply(entry, Instant.Zero));

    /// <summary>All that the tables know.</summary>
    private static object?[] Facts(Incident incident) =>
        [
            (incident.Id, incident.OpenedIn, incident.Victim, incident.Boot, incident.SurvivedIncidents),
            (incident.Kind, incident.IsDrill, incident.FellSilent, incident.IsFoundAtBoot),
            (incident.IsAnswered, incident.Verdict, incident.Result, incident.Results),
            (incident.Closed, incident.ClosedAt, incident.ClosedBy),
            string.Join(',', incident.Handlers.Select(handler => handler.Name)),
            .. incident.Reports.Select(report => report with { Report = report.Report with { VictimBoot = default } }),
            .. incident.Releases,
        ];

    private void Unpack(string release, string node)
    {
        var path = Path.Combine(AppContext.BaseDirectory, "fixtures", release, "cluster.tar.gz");
        using var archive = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, folder.Path, overwriteFiles: true);
        data = Path.Combine(folder.Path, node, "data");
    }

    /// <returns>The first panic before and after.</returns>
    private (Incident Before, Incident After) Change(string sql)
    {
        Unpack("0.4.0", "n1");
        var before = Read();
        using (var ledger = Connect())
        {
            ledger.Execute(sql);
        }

        var after = Read();
        after.Select(incident => incident.Id).ShouldBe(before.Select(incident => incident.Id));
        var place = before.FindIndex(incident => incident is { Kind: EventKind.Panic, IsDrill: false });
        return (before[place], after[place]);
    }

    private List<Incident> Read()
    {
        using var ledger = Connect();
        List<Incident> incidents = [];
        foreach (var entries in IncidentTablesReader.Read(ledger))
        {
            entries.Select(entry => entry.Index.Value).ShouldBeInOrder();
            entries
                .Select(entry => LedgerCodec.Read(entry.Index, entry.Term, LedgerCodec.Write(entry)))
                .ShouldBe(entries);
            incidents.Add(Replay(entries).Incidents.Values.ShouldHaveSingleItem());
        }

        return incidents;
    }

    private string? Query(string sql)
    {
        using var ledger = Connect();
        return ledger.Text(sql);
    }

    private SqliteConnection Connect() =>
        SqliteConnection.Open(new LedgerFiles(data).Database, create: false, TimeSpan.Zero);
}
