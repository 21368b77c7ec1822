using System.Text;
using ClusterRas.Evidence.Store;
using ClusterRas.Files;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Tests;

public sealed class TextStoreTests : IDisposable
{
    private static readonly byte[] Text = "abc"u8.ToArray();

    private const string Digest = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";

    private readonly string directory = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Fact]
    public void ADamagedCopy_IsNeverServed()
    {
        var store = new TextStore(directory);
        store.Write(Text);
        store.Read(Digest).ShouldBe(Text);
        store.Read($"./{Digest}").ShouldBeNull();

        File.WriteAllText(Path.Combine(directory, Digest), "abd");

        store.Read(Digest).ShouldBeNull();
        store.Has(Digest).ShouldBeFalse();
    }

    [Fact]
    public void Expiry_SparesRetainedRecentAndForeignFiles()
    {
        var store = new TextStore(directory);
        store.Write(Text);
        store.Write([1]);
        using var unfinished = new AtomicFile(Path.Combine(directory, Digest), Text);
        File.WriteAllText(Path.Combine(directory, "notes"), "");

        store.Expire(new HashSet<string>(), DateTime.UtcNow);
        Directory.GetFiles(directory).Length.ShouldBe(4);
        store.Expire(new HashSet<string> { Digest }, DateTime.UtcNow.AddHours(1));

        Directory.GetFiles(directory).Select(Path.GetFileName).ShouldBe([Digest, "notes"], ignoreOrder: true);
    }

    [Fact]
    public void TheLastFreeSpace_IsLeftToTheLedger()
    {
        Should.Throw<IOException>(() => new TextStore(directory, reserveBytes: long.MaxValue).Write(Text));

        Directory.GetFiles(directory).ShouldBeEmpty();
    }

    [Fact]
    public void Retention_DropsTheTextOfTheOldestIncidents_AndOfExpiredOnes()
    {
        var book = IncidentBook.Empty;
        foreach (var id in new[] { 1, 3, 5 })
        {
            var log = new Attachment("kernel-log", "kdump", 0, "") { Sha256 = $"{id}", Size = 10 };
            book = book.Apply(
                    new(
                        new(id),
                        new(1),
                        new EntryPayload.Opened(default, default, 0, EventKind.Silent, null, 0, null, [])
                    ),
                    default
                )
                .Apply(new(new(id + 1), new(1), new EntryPayload.Attached(new(new(id)), log, default)), default);
        }

        TextPlacement.Retained(book, maxBytes: 25).ShouldBe(["5", "3"], ignoreOrder: true);
        TextPlacement.Retained(book.Without([new(new(3))])).ShouldBe(["5", "1"], ignoreOrder: true);
    }

    [Fact]
    public void Retention_TakesFromTheNodeWithMostText()
    {
        var book = IncidentBook.Empty;
        foreach (var (id, node, size) in new[] { (1, 1, 4), (3, 1, 4), (5, 2, 10), (7, 2, 10), (9, 2, 10) })
        {
            var opened = new EntryPayload.Opened(new(node), default, 0, EventKind.Silent, null, 0, null, []);
            var log = new Attachment("kernel-log", "kdump", 0, "") { Sha256 = $"{id}", Size = size };
            book = book.Apply(new(new(id), new(1), opened), default)
                .Apply(new(new(id + 1), new(1), new EntryPayload.Attached(new(new(id)), log, default)), default);
        }

        TextPlacement.Retained(book, maxBytes: 30).ShouldBe(["1", "3", "7", "9"], ignoreOrder: true);
    }

    [Fact]
    public void Limits_NeverCutACharacter()
    {
        var euros = new string('€', 100_000);

        AttachmentBounds.Head(euros).ShouldBe(euros[..170]);
        AttachmentBounds.Head("a\ud800b").ShouldBe("a\ufffdb");
        Encoding.UTF8.GetString(AttachmentBounds.Tail(euros)).ShouldBe(euros[..87_381]);
    }
}
