using ClusterRas.Protocol;
using static ClusterRas.Storage.Tests.Samples;

namespace ClusterRas.Storage.Tests;

public sealed class LedgerBackupTests : IDisposable
{
    private readonly TestFolder source = new();
    private readonly string directory = Directory.CreateTempSubdirectory("backup-").FullName;

    public LedgerBackupTests() => source.Keep(State(1), Append(Text(1, 1, "a"), Text(2, 1, "b")));

    private string Backup => Path.Combine(directory, "ras.db");

    public void Dispose()
    {
        source.Dispose();
        Directory.Delete(directory, recursive: true);
    }

    [Fact]
    public async Task Backup_DuringWrites_HoldsEverythingPersistedBeforeIt()
    {
        using var ledger = source.Open().Ledger;
        var events = new LedgerEvents();
        ledger.Start(events.Signals);
        for (var index = 3; index <= 100; index++)
        {
            ledger.Enqueue(new(index), Append(Text(index, 1, "c")));
            if (index % 20 == 0)
            {
                events.WaitForPersisted(index);
            }
            else if (index % 20 == 19)
            {
                (await SaveAsync()).LastIndex.ShouldBeInRange(index - 19, index);
                Damage(source.Options.Folder).ShouldBeNull();
            }
        }

        Directory.GetFiles(directory).ShouldBe([Backup]);
        Directory.GetFiles(source.Options.Folder, "*backup*").ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backup_AfterAFlush_HoldsTheBatchedWrites(bool isCopy)
    {
        var options = source.Options with { ShowWithin = TimeSpan.FromHours(1), IsCopy = isCopy };
        using var ledger = Ledger.Open(options).Ledger;
        ledger.Start(new LedgerEvents().Signals);
        var opened = new Entry(new(3), new(1), Opened(new(2), EventKind.Panic, 1));
        ledger.Enqueue(new(1), Append(opened));
        ledger.Enqueue(new Effect.Committed([Text(1, 1, "a"), Text(2, 1, "b")], new(2)));
        ledger.Enqueue(new Effect.Committed([opened], new(3)));

        var stop = TestContext.Current.CancellationToken;
        (await ledger.FlushAsync(stop).WaitAsync(LedgerEvents.Patience, stop)).ShouldBeTrue();

        var saved = await SaveAsync();
        (saved.CommitIndex, saved.LastIndex).ShouldBe((3, 3));
    }

    [Fact]
    public async Task Verify_FindsAnyFlippedBitOrTruncation()
    {
        await SaveAsync();
        var intact = File.ReadAllBytes(Backup);
        var random = new Random(71);
        for (var round = 0; round < 50; round++)
        {
            var bytes = intact.ToArray();
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            File.WriteAllBytes(Backup, bytes);
            Damage(Backup).ShouldBe("the backup's SHA-256 checksum does not match");
        }

        for (var length = 0; length < intact.Length - 32; length += 2048)
        {
            File.WriteAllBytes(Backup, intact[..length]);
            Damage(Backup).ShouldNotBeNull($"cut to {length} bytes");
        }
    }

    [Fact]
    public async Task Save_OfAnIncompleteBackup_KeepsThePreviousOne()
    {
        await SaveAsync();
        var intact = File.ReadAllBytes(Backup);

        await Should.ThrowAsync<LedgerException>(() =>
            LedgerBackup.SaveAsync(Backup, overwrite: true, output =>
                output.WriteAsync(intact.AsMemory(0, 8192), TestContext.Current.CancellationToken).AsTask()
            )
        );

        File.ReadAllBytes(Backup).SequenceEqual(intact).ShouldBeTrue();
        Directory.GetFiles(directory).ShouldBe([Backup]);
    }

    [Fact]
    public async Task Extras_AreUnderTheChecksum_AndRestoredBeforeTheLedgerAppears()
    {
        var (text, target) = (new byte[100_000], new LedgerOptions { Folder = Path.Combine(directory, "restored") });
        var saved = await SaveAsync(extras =>
        {
            extras.AddHistory([1]);
            extras.AddText(text);
            extras.AddMissingText("gone");
            return Task.CompletedTask;
        });
        saved.Contents.ShouldBe(new(HasHistory: true, TextCount: 1, MissingTextCount: 1));

        Should.Throw<LedgerException>(() =>
            LedgerRestore.Run(Backup, target, _ => true, (_, _) => throw new IOException("disk full"))
        );
        List<byte[]?> restored = [];
        LedgerRestore.Run(
            Backup,
            target,
            _ => true,
            (extras, _) => restored = [.. extras.Texts().Select(one => one.Text)]
        );
        restored.ShouldHaveSingleItem().ShouldBe(text);
        LedgerVerifier.Run(target.Folder).ShouldBe(saved with { Contents = null });

        var bytes = File.ReadAllBytes(Backup);
        bytes[^100] ^= 1;
        File.WriteAllBytes(Backup, bytes);
        Damage(Backup).ShouldBe("the backup's SHA-256 checksum does not match");
    }

    [Fact]
    public async Task Save_ThatBreaksOffInTheTexts_KeepsThePreviousBackup()
    {
        var previous = await SaveAsync();

        await Should.ThrowAsync<LedgerException>(() => SaveAsync(_ => throw new IOException("disk full")));

        LedgerVerifier.Run(Backup).ShouldBe(previous);
        Directory.GetFiles(directory).ShouldBe([Backup]);
    }

    [Fact]
    public void Verify_OfAStoppedNode_FindsADatabaseOlderThanItsMark()
    {
        File.Copy(source.Database, Backup);
        source.Keep(Append(Text(3, 1, "c")));
        Damage(source.Options.Folder).ShouldBeNull();

        File.Copy(Backup, source.Database, overwrite: true);

        Damage(source.Options.Folder).ShouldNotBeNull().ShouldContain("the database ends at write");
    }

    private static string? Damage(string path) => LedgerVerifier.Run(path).Damage;

    private async Task<LedgerVerification> SaveAsync(Func<BackupExtras, Task>? addExtras = null)
    {
        using var backup = LedgerBackup.Create(source.Options.Folder);
        return await LedgerBackup.SaveAsync(Backup, overwrite: true, backup.CopyToAsync, addExtras, (_, _) => { });
    }
}
