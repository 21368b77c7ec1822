using ClusterRas.Harness.History;
using ClusterRas.Node.Archive;
using ClusterRas.Node.Attachments;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Tests;

/// <summary>Rows that cannot be decoded, in lists, backups, restores and repairs.</summary>
public sealed class ArchiveDamageTests : IDisposable
{
    private const string OneRowOfEachTable = """
        UPDATE stories SET entries = x'ffffffff' WHERE id = (SELECT min(id) FROM stories);
        UPDATE acts SET payload = x'ffffffff' WHERE id = (SELECT min(id) FROM acts);
        UPDATE boots SET boot = 'not hex' WHERE id = (SELECT min(id) FROM boots);
        UPDATE outages SET kind = 77 WHERE id = (SELECT min(id) FROM outages);
        UPDATE nodes SET entries = x'ffffffff' WHERE id = (SELECT max(id) FROM nodes);
        """;

    private static readonly IReadOnlyList<Entry> Log = RandomLog.Of(1, 200);

    private readonly ArchivedLedger server = ArchiveTests.Whole(Log);

    private string Backup => Path.Combine(server.Folder, "backup.db");

    public void Dispose() => server.Dispose();

    [Fact]
    public void Lists_ShowEverySoundRow_AndNameTheDamagedOne()
    {
        server.Execute(OneRowOfEachTable);
        var state = ReplayableIncident.Replay(Log);
        var entries = Log.Where(entry => AuditRecord.IsAudited(entry.Payload)).ToList();
        using var reader = server.Read();
        var record = new ClusterRecord(new Known().Status() with { CommitIndex = Log[^1].Index }, reader);

        var incidents = record.Incidents(new(), 1000);
        var audit = record.Audit(long.MaxValue, new(1000));
        reader.History.Since(0).ShouldNotBeEmpty();

        incidents.Items.Select(one => one.Id).Reverse().ShouldBe(state.Incidents.Keys.Skip(1));
        incidents.Warnings.ShouldHaveSingleItem().ShouldContain($"(incident {state.Incidents.Keys.First()})");
        audit.Items.AsEnumerable().Reverse().ShouldBe(entries.Skip(1));
        audit.Warnings.ShouldHaveSingleItem().ShouldContain($"(audit entry {entries[0].Index})");
    }

    [Fact]
    public void Scan_FindsTheRowOfEachTable_AndAPeerRepairsThem()
    {
        using var peer = ArchiveTests.Whole(Log);
        server.Execute(OneRowOfEachTable);

        Scan().Select(row => row.Table).Order().ShouldBe(Enum.GetValues<V1.ArchiveTable>().Skip(1));
        RepairFrom(peer);

        ArchiveTests.Rows(server).ShouldBe(ArchiveTests.Rows(peer));
    }

    [Fact]
    public void Ledger_RepairsIncidentsActsAndNodes()
    {
        server.Execute(OneRowOfEachTable);
        Scan();

        server.Archive.RepairFromLedger();

        Scan().Select(row => row.Table).Order().ShouldBe([V1.ArchiveTable.Boots, V1.ArchiveTable.Outages]);
    }

    [Fact]
    public void DamagedRows_StopNoLaterEntry_AndAPeerThatIsAheadRepairsThemOnlyAfterThose()
    {
        var longer = RandomLog.Of(1, 260);
        using var peer = ArchiveTests.Whole(longer);
        server.Execute("UPDATE stories SET entries = x'ff'; UPDATE nodes SET entries = x'ff'");
        var count = Scan().Count;

        RepairFrom(peer);
        server.Archive.Summary.Archive.Damaged.Count.ShouldBeInRange(1, count - 1);
        server.Commit(longer);
        server.CatchUp();
        RepairFrom(peer);

        Scan().ShouldBeEmpty();
        using ArchiveReader ours = server.Read(),
            theirs = peer.Read();
        ours.Select(new()).ShouldBe(theirs.Select(new()));
        ours.Select(new())
            .ShouldAllBe(id => ours.Find(id)!.Incident.Notes.Count == theirs.Find(id)!.Incident.Notes.Count);
    }

    [Fact]
    public async Task Backup_NamesTheDamagedRows_AndARestoreKeepsAllOthers()
    {
        server.Execute(OneRowOfEachTable);
        using var reader = server.Read();
        await SaveAsync([.. reader.Export(0, 0).Select(part => part.ToByteArray())]);

        var missing = MissingData.OfBackup(Backup);
        using var restored = Restore();

        missing.ToString().ShouldStartWith("its archive has 5 damaged records (the boot in entry ");
        missing.IsWithin(new()).ShouldBeFalse();
        missing.IsWithin(missing).ShouldBeTrue();
        restored.Archive.Summary.Archive.IncidentCount.ShouldBe(reader.Summary.Archive.IncidentCount - 1);

        // The next backup must not pass for a complete one, and rotate out those that have the rows.
        var next = new MissingData();
        next.AddArchive(restored.Archive.Summary);
        next.Damaged.Count.ShouldBe(4);
    }

    [Fact]
    public async Task BackupOfRelease050_WithADamagedIncidentPartAndText_IsReportedAndRestored()
    {
        using var reader = server.Read();
        var parts = reader.Export(0, 0).ToList();
        var incidents = parts.SelectMany(part => part.Incidents).ToList();
        incidents.ForEach(incident => incident.Id = 0);
        incidents[^1].Entries = ByteString.CopyFrom(255, 255, 255, 255);
        await SaveAsync([.. parts.Select(part => part.ToByteArray()), [255]]);
        ArchivedLedger.Execute(Backup, "UPDATE backup_texts SET text = x'00'");

        var missing = MissingData.OfBackup(Backup);
        using var restored = Restore();
        restored.Commit(Log);
        restored.Archive.RepairFromLedger();

        missing
            .Describe()
            .ShouldBe([
                $"its archive has 2 damaged records (all of the backup's part {parts.Count + 1}, an incident)",
                $"1 of its attachment texts cannot be read (SHA-256 {missing.DamagedTexts.Single()})",
            ]);
        restored.Archive.Summary.Archive.IncidentCount.ShouldBe(incidents.Count);
        restored.Archive.Summary.Archive.Damaged.ShouldHaveSingleItem().Table.ShouldBe(V1.ArchiveTable.Unspecified);
    }

    [Fact]
    public async Task BackupWithADamagedSummary_IsRestoredWithItsRows()
    {
        using var reader = server.Read();
        await SaveAsync([
            [255],
            .. reader.Export(0, 0).Skip(1).Select(part => part.ToByteArray()),
        ]);

        using var restored = Restore();
        restored.Commit(Log);
        restored.CatchUp();

        using var after = restored.Read();
        after.Select(new()).ShouldBe(reader.Select(new()));
        after.AuditEntries(long.MaxValue).ShouldBe(reader.AuditEntries(long.MaxValue));
    }

    [Fact]
    public void Health_ShowsARowUntilItIsRepairedOrPruned_AndOneThatNoServerHasForAWeek()
    {
        const long Day = TimeSpan.MillisecondsPerDay;
        server.Execute("UPDATE acts SET payload = x'ff' WHERE id = (SELECT min(id) FROM acts)");
        var rows = Scan();
        Problem(100 * Day)!.Code.ShouldBe("archive_damaged");

        server.Archive.NoteLost(rows, 100 * Day);
        Problem(106 * Day)!.Message.ShouldContain("no server has a sound copy");
        Problem(107 * Day).ShouldBeNull();

        server.Archive.Prune(new(0, long.MaxValue), Log[^1].UnixMs);
        server.Archive.Summary.Archive.Damaged.ShouldBeEmpty();

        Fabric.HealthProblem? Problem(long now) =>
            ArchiveRepairer.ProblemOf("n1", server.Archive.Summary.Archive.Damaged, now);
    }

    [Fact]
    public void TextsDoNotExpire_WhileAPeerMayFillAGap()
    {
        using var replaced = new ArchivedLedger(closedMax: 10);
        replaced.Compact(Log);
        replaced.CatchUp();
        var now = Log[^1].UnixMs!.Value;

        MayGrow(now).ShouldBeTrue();
        MayGrow(now + (8 * TimeSpan.MillisecondsPerDay)).ShouldBeFalse();
        replaced.CopyFrom(server).ShouldBeTrue();
        MayGrow(now).ShouldBeFalse();

        bool MayGrow(long at) => KeptTexts.MayGetIncidents(replaced.Archive.Summary.Archive, at);
    }

    private List<V1.DamagedRow> Scan()
    {
        using var reader = server.Read();
        foreach (var table in Enum.GetValues<V1.ArchiveTable>())
        {
            for (long? last = long.MinValue; last is { } after; last = reader.Check(table, after)) { }
        }

        server.Archive.NoteDamaged(reader.Damaged);
        return [.. server.Archive.Summary.Archive.Damaged];
    }

    private void RepairFrom(ArchivedLedger peer)
    {
        using var reader = peer.Read();
        server.Archive.Repair([.. reader.Export(server.Archive.Summary.Archive.Damaged)]);
    }

    private async Task SaveAsync(List<byte[]> parts)
    {
        using var ledger = LedgerBackup.Create(server.Folder);
        await LedgerBackup.SaveAsync(Backup, overwrite: false, ledger.CopyToAsync, AddAsync, (_, _) => { });

        Task AddAsync(BackupExtras extras)
        {
            parts.ForEach(part => extras.AddHistory(part));
            extras.AddText("a kernel log"u8);
            return Task.CompletedTask;
        }
    }

    private ArchivedLedger Restore()
    {
        var restored = new ArchivedLedger();
        restored.Archive.Import(BackupExtras.Read(Backup, extras => extras.History().ToList())!);
        return restored;
    }
}
