using System.Runtime.InteropServices;

namespace ClusterRas.Files;

/// <summary>A file system without free inodes takes no new file, however many bytes are free.</summary>
public static partial class Inodes
{
    // Indexes of f_files and f_favail in struct statvfs on 64-bit Linux, which has 14 words.
    private const int Total = 5;
    private const int Available = 7;

    /// <summary>Null: unknown, or the file system has no fixed number, like btrfs.</summary>
    public static ulong? FreeAt(string path)
    {
        Span<ulong> words = stackalloc ulong[32];
        return Statvfs(path, words) == 0 && words[Total] > 0 ? words[Available] : null;
    }

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statvfs(string path, Span<ulong> words);
}
