using System.Security.Cryptography;
using ClusterRas.Files;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Store;

/// <summary>A directory of attachment texts, each in a file that is named by its SHA-256, or in a pack. Thread-safe; every call may block on the disk.</summary>
/// <param name="reserveBytes">Free space that is left to the ledger.</param>
/// <param name="unreadable">Called when a pack has become unreadable, with its path and the reason.</param>
public sealed class TextStore(
    string directory,
    long reserveBytes = TextStore.ReserveBytes,
    Action<string>? unreadable = null
)
{
    public const long ReserveBytes = 32 << 20;

    /// <summary>How long a text that no incident refers to is kept, because its attachment may be about to commit.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(10);

    private readonly PackIndex packs = new(directory, problem => unreadable?.Invoke(problem));

    /// <summary>Why packs cannot be read; null: all can. <see cref="Expire"/> tries them again. Never blocks.</summary>
    public string? Unreadable => packs.Problem;

    /// <summary>The name of a text.</summary>
    public static string DigestOf(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA256.HashData(text));

    /// <summary>True for 64 lower-case hex digits.</summary>
    public static bool IsDigest(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);

    /// <summary>Whether there is a copy; its content is not checked.</summary>
    public bool Has(string digest) => packs.PackOf(digest) is not null || HasFile(digest);

    /// <summary>Null: not here. A damaged copy is discarded, so that it is fetched again.</summary>
    public byte[]? Read(string digest)
    {
        try
        {
            return ReadFile(digest) ?? packs.Read(digest);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Stores a text whole, readable by the owner only.</summary>
    /// <exception cref="IOException">The disk is nearly full, or the write failed.</exception>
    public void Write(byte[] text) => WriteAll([text]);

    /// <summary>Stores several texts in one pack, uncompressed.</summary>
    /// <exception cref="IOException">The disk is nearly full, or the write failed.</exception>
    public void WriteAll(IReadOnlyList<byte[]> texts) =>
        WriteBundles([.. texts.Select(text => TextBundle.Plain(text))]);

    /// <summary>Stores intact bundles in one pack. A single text gets a plain file.</summary>
    /// <exception cref="IOException">The disk is nearly full, or the write failed.</exception>
    public void WriteBundles(IReadOnlyList<TextBundle> bundles)
    {
        var (missing, seen) = (new List<TextBundle>(), new HashSet<string>());
        foreach (var bundle in bundles)
        {
            if (!bundle.Texts.All(text => seen.Contains(text.Digest) || TryRenew(text.Digest)))
            {
                missing.Add(bundle);
                seen.UnionWith(bundle.Texts.Select(static text => text.Digest));
            }
        }

        if (missing.Count == 0)
        {
            return;
        }

        RequireRoom();
        if (missing is [{ Texts: [var only] } single] && single.Unpack() is [var plain])
        {
            AtomicFile.Write(Path.Combine(directory, only.Digest), plain.Content.Span);
        }
        else
        {
            packs.Write(missing);
        }
    }

    /// <summary>Deletes the texts that are not retained, and unfinished writes, once they are older than <see cref="Grace"/>.</summary>
    public void Expire(IReadOnlySet<string> retained, DateTime nowUtc)
    {
        foreach (var file in Directory.Exists(directory) ? new DirectoryInfo(directory).EnumerateFiles() : [])
        {
            if (
                !retained.Contains(file.Name)
                && (IsDigest(file.Name) || file.Name.StartsWith(AtomicFile.DraftPrefix, StringComparison.Ordinal))
                && IsOld(file)
            )
            {
                file.Delete();
            }
        }

        packs.Expire(retained, IsOld);

        bool IsOld(FileInfo file) => (nowUtc - file.LastWriteTimeUtc).Duration() > Grace;
    }

    /// <summary>Starts a stored text's <see cref="Grace"/> again. False: it is not here.</summary>
    private bool TryRenew(string digest)
    {
        if (Read(digest) is null)
        {
            return false;
        }

        var path = HasFile(digest) ? Path.Combine(directory, digest) : packs.PackOf(digest);
        File.SetLastWriteTimeUtc(path ?? throw new IOException($"the text {digest} has just expired"), DateTime.UtcNow);
        return true;
    }

    private bool HasFile(string digest) => IsDigest(digest) && File.Exists(Path.Combine(directory, digest));

    private byte[]? ReadFile(string digest)
    {
        if (!HasFile(digest))
        {
            return null;
        }

        var file = new FileInfo(Path.Combine(directory, digest));
        if (
            file.Length <= Attachment.MaxTextBytes
            && File.ReadAllBytes(file.FullName) is var text
            && DigestOf(text) == digest
        )
        {
            return text;
        }

        file.Delete();
        return null;
    }

    private void RequireRoom()
    {
        if (!OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(
                directory,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
        }

        if (new DriveInfo(directory).AvailableFreeSpace < reserveBytes)
        {
            throw new IOException($"{directory} has less than {reserveBytes >> 20} MiB free");
        }
    }
}
