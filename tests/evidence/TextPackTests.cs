using System.Text;
using ClusterRas.Evidence.Store;

namespace ClusterRas.Evidence.Tests;

public sealed class TextPackTests : IDisposable
{
    // Format 1, with the texts "abc" and "x".
    private const string Format1 =
        "5241535041434b01"
        + "00000002"
        + "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad00000003"
        + "2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a488100000001"
        + "61626378";

    private static readonly byte[][] Texts =
    [
        .. "abcd".Select(letter => Encoding.ASCII.GetBytes(new string(letter, 1000))),
    ];
    private static readonly string[] Digests = [.. Texts.Select(text => TextStore.DigestOf(text))];
    private static readonly DateTime Later = DateTime.UtcNow.AddHours(1);

    private readonly string directory = Directory.CreateTempSubdirectory().FullName;

    private string OnlyFile => Directory.GetFiles(directory).ShouldHaveSingleItem();

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public void Batch_IsOneFileOfFormat1_WhichTheNextProcessReads()
    {
        new TextStore(directory).WriteAll([
            [.. "abc"u8],
            [.. "x"u8],
            [.. "x"u8],
        ]);

        Convert.ToHexStringLower(File.ReadAllBytes(OnlyFile)).ShouldBe(Format1);
        new TextStore(directory).Read(TextStore.DigestOf("x"u8)).ShouldBe("x"u8.ToArray());
    }

    [Fact]
    public void PackThatIsCutOrDamagedAnywhere_NeverServesWrongText_AndIsRepairedByAWrite()
    {
        var pack = Path.Combine(directory, "pack-" + new string('0', 64));
        var (bytes, digest) = (Convert.FromHexString(Format1), TextStore.DigestOf("x"u8));
        for (var at = 0; at < bytes.Length; at++)
        {
            foreach (var damaged in new[] { bytes[..at], [.. bytes[..at], (byte)~bytes[at], .. bytes[(at + 1)..]] })
            {
                File.WriteAllBytes(pack, damaged);
                var store = new TextStore(directory);
                var text = store.Read(digest);

                (text ?? [.. "x"u8]).ShouldBe("x"u8.ToArray());
                store.Has(digest).ShouldBe(text is not null);
            }
        }

        new TextStore(directory).Write([.. "x"u8]);
        new TextStore(directory).Read(digest).ShouldBe("x"u8.ToArray());
    }

    [Fact]
    public void Expiry_ShrinksAPackThatIsMostlyExpired_AndDeletesAnEmptyOne()
    {
        var store = new TextStore(directory);
        store.WriteAll(Texts);
        var whole = OnlyFile;

        store.Expire(new HashSet<string>(), DateTime.UtcNow);
        store.Expire(Digests[1..].ToHashSet(), Later);
        OnlyFile.ShouldBe(whole);

        store.Expire(Digests[3..].ToHashSet(), Later);
        new FileInfo(OnlyFile).Length.ShouldBeLessThan(2000);
        Digests.Select(store.Has).ShouldBe([false, false, false, true]);
        new TextStore(directory).Read(Digests[3]).ShouldBe(Texts[3]);

        store.Expire(new HashSet<string>(), Later);
        Directory.GetFiles(directory).ShouldBeEmpty();
    }

    [Fact]
    public void PackOfTinyTexts_SurvivesItsOwnRewrite()
    {
        var store = new TextStore(directory);
        store.WriteAll([
            [1],
            [2],
        ]);
        HashSet<string> digests = [TextStore.DigestOf([1]), TextStore.DigestOf([2])];

        store.Expire(digests, Later);

        digests
            .Select(new TextStore(directory).Read)
            .ShouldBe([
                [1],
                [2],
            ]);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void UnreadablePack_CostsOnlyItsOwnTexts_AndIsShownUntilItCanBeRead(int place)
    {
        new TextStore(directory).WriteAll(Texts[..2]);
        new TextStore(directory).WriteAll(Texts[2..]);
        var (pack, warnings) = (Directory.GetFiles(directory)[place], new List<string>());
        var store = new TextStore(directory, unreadable: warnings.Add);

        using (File.OpenHandle(pack, share: FileShare.None))
        {
            Digests.Count(store.Has).ShouldBe(2);
            store.Expire(Digests.ToHashSet(), Later);
            store.Unreadable.ShouldNotBeNull().ShouldStartWith(pack);
            warnings.ShouldBe([store.Unreadable]);
        }

        store.Expire(Digests.ToHashSet(), Later);
        store.Unreadable.ShouldBeNull();
        Digests.Select(store.Read).ShouldBe(Texts);
    }

    [Fact]
    public void PackWithADamagedIndex_IsShown_AndExpires()
    {
        File.WriteAllText(Path.Combine(directory, "pack-" + new string('0', 64)), "not a pack");
        var store = new TextStore(directory);

        store.Has(Digests[0]).ShouldBeFalse();
        store.Unreadable.ShouldBe($"{OnlyFile}: it is damaged");
        store.Expire(Digests.ToHashSet(), Later);

        store.Unreadable.ShouldBeNull();
        Directory.GetFiles(directory).ShouldBeEmpty();
    }

    [Fact]
    public void PackThatBecomesUnreadable_IsShown_AndKept()
    {
        var store = new TextStore(directory);
        store.WriteAll(Texts);

        using (File.OpenHandle(OnlyFile, share: FileShare.None))
        {
            store.Read(Digests[0]).ShouldBeNull();
            store.Has(Digests[0]).ShouldBeFalse();
            store.Unreadable.ShouldNotBeNull().ShouldStartWith(OnlyFile);
        }

        store.Expire(Digests.ToHashSet(), Later);
        Digests.Select(store.Read).ShouldBe(Texts);
    }

    [Fact]
    public void PackThatAnOperatorDeleted_IsMissed()
    {
        var store = new TextStore(directory);
        store.WriteAll(Texts);

        File.Delete(OnlyFile);
        store.Expire(Digests.ToHashSet(), DateTime.UtcNow);

        Digests.Where(store.Has).ShouldBeEmpty();
    }
}
