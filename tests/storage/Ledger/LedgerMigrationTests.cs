using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

/// <summary>Opens this build's ledger as a later release with additional migrations would.</summary>
public sealed class LedgerMigrationTests : IDisposable
{
    private const string AddTable =
        "CREATE TABLE extra(n INTEGER) STRICT; INSERT INTO extra SELECT log_index FROM entries";
    private const string AddColumn = "ALTER TABLE extra ADD COLUMN label TEXT";
    private const string Schema = "SELECT group_concat(sql) || (SELECT schema_version FROM meta) FROM sqlite_schema";
    private static readonly int Current = LedgerSchema.BaseVersion + LedgerSchema.Migrations.Count;

    private readonly TestFolder folder = new();
    private readonly TestFolder other = new();
    private readonly StoredState before;

    public LedgerMigrationTests()
    {
        folder.Keep(State(1, new Voter(new(2), new(5))), Append(Text(1, 1, "a"), Text(2, 1, "b")));
        before = folder.Look().State;
    }

    public static TheoryData<string, string> Failures =>
        new()
        {
            { "DELETE FROM entries; INSERT INTO missing VALUES(1)", "no such table: missing" },
            { "SELECT 1; INSERT INTO extra VALUES('text')", "cannot store TEXT" },
            { "PRAGMA max_page_count=1; CREATE TABLE big AS SELECT zeroblob(1000000)", "full" },
            { "UPDATE entries SET term = 9", "hash chain breaks" },
        };

    [Fact]
    public void Open_OlderSchema_MigratesToTheSchemaOfANewLedger()
    {
        var opened = Open(folder, AddTable, AddColumn);
        Open(other, AddTable, AddColumn).Condition.ShouldBe(LedgerCondition.Fresh);

        opened.State.ShouldBe(before);
        opened.Notes.ShouldHaveSingleItem().ShouldContain($"from schema {Current} to {Current + 2}");
        Query(folder, "SELECT group_concat(n) FROM extra").ShouldBe("1,2");
        Query(folder, Schema).ShouldBe(Query(other, Schema));
    }

    [Fact]
    public void Open_OneReleaseAtATime_RunsEachMigrationOnce()
    {
        Open(folder, AddTable);
        Open(folder, AddTable, AddColumn).State.ShouldBe(before);
        Open(folder, AddTable, AddColumn).Notes.ShouldBeEmpty();
    }

    [Theory]
    [MemberData(nameof(Failures))]
    public void Open_MigrationFailsMidway_ThePreviousReleaseStillOpensIt(string migration, string reason)
    {
        var schema = Query(folder, Schema);

        Should.Throw<LedgerException>(() => Open(folder, AddTable, migration)).Message.ShouldContain(reason);

        Query(folder, Schema).ShouldBe(schema);
        folder.Look().State.ShouldBe(before);
        Directory.GetDirectories(folder.Path).ShouldBeEmpty();
    }

    [Fact]
    public void Restore_OlderSchema_MigratesTheNewLedgerOnly()
    {
        Restore(AddTable).Entries.ShouldBe(before.Entries);

        Query(other, "SELECT group_concat(n) FROM extra").ShouldBe("1,2");
        Open(other, AddTable).Condition.ShouldBe(LedgerCondition.Sound);
        folder.Look().State.ShouldBe(before);
    }

    [Theory]
    [MemberData(nameof(Failures))]
    public void Restore_MigrationFailsMidway_LeavesNoDatabase(string migration, string reason)
    {
        Should.Throw<LedgerException>(() => Restore(AddTable, migration)).Message.ShouldContain(reason);

        Directory.GetFiles(other.Path, "ledger.db*").ShouldBeEmpty();
    }

    [Theory]
    [InlineData(1, "oldest supported schema is 2")]
    [InlineData(long.MaxValue, "use the release that wrote it, or a newer one")]
    public void OpenAndRestore_UnsupportedSchema_AreRefused(long version, string advice)
    {
        Query(folder, $"UPDATE meta SET schema_version = {version}");

        Should.Throw<LedgerException>(() => Open(folder)).Message.ShouldContain(advice);
        Should.Throw<LedgerException>(() => Restore()).Message.ShouldContain(advice);

        Directory.GetFiles(other.Path, "ledger.db*").ShouldBeEmpty();
        Query(folder, $"UPDATE meta SET schema_version = {Current}");
        folder.Look().State.ShouldBe(before);
    }

    public void Dispose()
    {
        folder.Dispose();
        other.Dispose();
    }

    private static LedgerOptions With(TestFolder at, string[] added) =>
        at.Options with
        {
            Migrations = [.. LedgerSchema.Migrations, .. added],
        };

    private static LedgerOpening Open(TestFolder at, params string[] added)
    {
        var opening = Ledger.Open(With(at, added));
        opening.Ledger.Dispose();
        return opening;
    }

    private static string? Query(TestFolder at, string sql)
    {
        using var connection = SqliteConnection.Open(at.Database, create: false, TimeSpan.Zero);
        return connection.Text(sql);
    }

    private StoredState Restore(params string[] added) => LedgerRestore.Run(folder.Database, With(other, added));
}
