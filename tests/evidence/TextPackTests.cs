using System.Text;
using ClusterRas.Evidence.Store;
using ClusterRas.Protocol;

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

    // Format 2, with the same texts in one frame.
    private const string Format2 =
        "5241535041434b02"
        + "00000002"
        + "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad000000030000000d"
        + "2d711642b726b04401627ca9fbac32f5c8530fb1903cc4db02258717921a48810000000100000000"
        + "28b52ffd200421000061626378";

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
    public void Bundle_IsOneFileOfFormat2_WhichTheNextProcessReads()
    {
        new TextStore(directory).WriteBundles([TextBundle.Compress("abc"u8, "x"u8), TextBundle.Plain("x"u8.ToArray())]);

        Convert.ToHexStringLower(File.ReadAllBytes(OnlyFile)).ShouldBe(Format2);
        new TextStore(directory).Read(TextStore.DigestOf("abc"u8)).ShouldBe("abc"u8.ToArray());
        new TextStore(directory).Read(TextStore.DigestOf("x"u8)).ShouldBe("x"u8.ToArray());
    }

    [Fact]
    public void TraceThatRepeatsItsLog_TakesAlmostNoRoom()
    {
        var log = new byte[32 << 10];
        new Random(1).NextBytes(log);

        TextBundle.Compress(log, log.AsSpan(^4096)).Content.Length.ShouldBeLessThan(log.Length + 256);
    }

    [Fact]
    public void LargestTextsThatCannotBeCompressed_ShareAPackWithAPlainOne()
    {
        byte[][] texts = [new byte[Attachment.MaxTextBytes], new byte[Attachment.MaxTextBytes], Texts[0]];
        Array.ForEach(texts[..2], new Random(1).NextBytes);

        var pack = TextPack.Build([TextBundle.Compress(texts[0], texts[1]), TextBundle.Plain(texts[2])]);
        new TextStore(directory).WriteBundles(TextPack.Parse(pack).ShouldNotBeNull());

        texts.ShouldAllBe(text =>
            new TextStore(directory, 0, null).Read(TextStore.DigestOf(text))!.SequenceEqual(text)
        );
    }

    [Fact]
    public void BelowItsFeatureLevel_ABundleIsStoredInFormat1()
    {
        var plain = TextBundle.Compress("abc"u8, "x"u8).AtLevel(FeatureLevels.CompressedTexts - 1);

        Convert.ToHexStringLower(TextPack.Build(plain)).ShouldBe(Format1);
        plain[0].AtLevel(FeatureLevels.CompressedTexts).ShouldHaveSingleItem().IsCompressed.ShouldBeTrue();
    }

    [Theory]
    [InlineData(Format1)]
    [InlineData(Format2)]
    public void PackThatIsCutOrDamagedAnywhere_NeverServesWrongText_AndIsRepairedByAWrite(string format)
    {
        var pack = Path.Combine(directory, "pack-" + new string('0', 64));
        var (bytes, digest) = (Convert.FromHexString(format), TextStore.DigestOf("x"u8));
        for (var at = 0; at < bytes.Length; at++)
        {
            foreach (var damaged in new[] { bytes[..at], [.. bytes[..at], (byte)~bytes[at], .. bytes[(at + 1)..]] })
            {
                File.WriteAllBytes(pack, damaged);
                var store = new TextStore(directory);
                var text = store.Read(digest);

                (text ?? [.. "x"u8]).ShouldBe("x"u8.ToArray());
                store.Has(digest).ShouldBe(text is not null);
                TextPack.Parse(damaged).ShouldBeNull();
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
    public void Expiry_KeepsATraceWithoutItsLog_AndOtherBundlesWhole()
    {
        var (store, log) = (new TextStore(directory), new byte[20_000]);
        new Random(1).NextBytes(log);
        store.WriteBundles([TextBundle.Compress(log, Texts[0]), TextBundle.Compress(Texts[1], Texts[2])]);

        store.Expire(Digests.ToHashSet(), Later);

        new FileInfo(OnlyFile).Length.ShouldBeLessThan(500);
        store.Has(TextStore.DigestOf(log)).ShouldBeFalse();
        Digests[..3].Select(new TextStore(directory).Read).ShouldBe(Texts[..3]);
    }

    [Fact]
    public void PowerCutInAnExpiry_LosesNoText_AndItsRemainsExpire()
    {
        var store = new TextStore(directory);
        store.WriteBundles([.. Texts.Select(text => TextBundle.Compress(text, []))]);
        var (old, oldContent, retained) = (OnlyFile, File.ReadAllBytes(OnlyFile), Digests[3..].ToHashSet());
        store.Expire(retained, Later);
        var (next, nextContent) = (OnlyFile, File.ReadAllBytes(OnlyFile));

        // The new pack is a torn draft, or it is in place and the old one is not deleted yet.
        var draft = Path.Combine(directory, Files.AtomicFile.DraftPrefix + "1");
        foreach (var (path, content) in new[] { (draft, nextContent[..^3]), (next, nextContent) })
        {
            File.Delete(OnlyFile);
            File.WriteAllBytes(old, oldContent);
            File.WriteAllBytes(path, content);

            store = new(directory);
            store.Read(Digests[3]).ShouldBe(Texts[3]);
            store.Expire(retained, Later);

            OnlyFile.ShouldBe(next);
            store.Read(Digests[3]).ShouldBe(Texts[3]);
        }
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
