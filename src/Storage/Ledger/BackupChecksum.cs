using System.Security.Cryptography;

namespace ClusterRas.Storage;

/// <summary>The SHA-256 after a backup's last page. It covers what the hash chain does not, and SQLite ignores it.</summary>
internal static class BackupChecksum
{
    internal static void Append(FileStream file)
    {
        file.Position = 0;
        file.Write(SHA256.HashData(file));
    }

    /// <summary>Null: it matches, or the file is a plain database, which consists of whole pages.</summary>
    internal static string? Problem(string path)
    {
        var length = LengthOf(path);
        if (length % LedgerFiles.PageBytes == 0)
        {
            return null;
        }

        if (length % LedgerFiles.PageBytes != SHA256.HashSizeInBytes)
        {
            return "the file is truncated or is not a database";
        }

        using var file = File.OpenRead(path);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var page = new byte[LedgerFiles.PageBytes];
        for (var left = length / page.Length; left > 0; left--)
        {
            file.ReadExactly(page);
            hash.AppendData(page);
        }

        var stored = page.AsSpan(0, SHA256.HashSizeInBytes);
        file.ReadExactly(stored);
        return stored.SequenceEqual(hash.GetHashAndReset()) ? null : "the backup's SHA-256 checksum does not match";
    }

    /// <summary>Does not open the file: closing it would release this process's SQLite locks on a live database.</summary>
    internal static long LengthOf(string path) =>
        new FileInfo(File.ResolveLinkTarget(Path.GetFullPath(path), returnFinalTarget: true)?.FullName ?? path).Length;
}
