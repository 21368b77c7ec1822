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
    public void Limits_NeverCutACharacter()
    {
        var euros = new string('€', 100_000);

        AttachmentBounds.Head(euros).ShouldBe(euros[..170]);
        AttachmentBounds.Head("a\ud800b").ShouldBe("a\ufffdb");
        Encoding.UTF8.GetString(AttachmentBounds.Tail(euros)).ShouldBe(euros[..87_381]);
    }
}
