using System.Security.Cryptography;
using ClusterRas.Files;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Store;

/// <summary>A directory of attachment texts, each named by its SHA-256. Thread-safe; every call may block on the disk.</summary>
/// <param name="reserveBytes">Free space that is left to the ledger.</param>
public sealed class TextStore(string directory, long reserveBytes = 32 << 20)
{
    /// <summary>How long a text that no incident refers to is kept, because its attachment may be about to commit.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(10);

    /// <summary>The name of a text.</summary>
    public static string DigestOf(ReadOnlySpan<byte> text) => Convert.ToHexStringLower(SHA256.HashData(text));

    /// <summary>True for 64 lower-case hex digits.</summary>
    public static bool IsDigest(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);

    /// <summary>Whether there is a file; its content is not checked.</summary>
    public bool Has(string digest) => IsDigest(digest) && File.Exists(Path.Combine(directory, digest));

    /// <summary>Null: not here. A damaged copy is deleted, so that it is fetched again.</summary>
    public byte[]? Read(string digest)
    {
        if (!Has(digest))
        {
            return null;
        }

        try
        {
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
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Stores a text whole, readable by the owner only.</summary>
    /// <exception cref="IOException">The disk is nearly full, or the write failed.</exception>
    public void Write(byte[] text)
    {
        var digest = DigestOf(text);
        var path = Path.Combine(directory, digest);
        if (Read(digest) is not null)
        {
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            return;
        }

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

        AtomicFile.Write(path, text);
    }

    /// <summary>Deletes the texts that are not retained, and unfinished writes, once they are older than <see cref="Grace"/>.</summary>
    public void Expire(IReadOnlySet<string> retained, DateTime nowUtc)
    {
        foreach (var file in Directory.Exists(directory) ? new DirectoryInfo(directory).EnumerateFiles() : [])
        {
            if (
                !retained.Contains(file.Name)
                && (IsDigest(file.Name) || file.Name.StartsWith(AtomicFile.DraftPrefix, StringComparison.Ordinal))
                && (nowUtc - file.LastWriteTimeUtc).Duration() > Grace
            )
            {
                file.Delete();
            }
        }
    }
}
