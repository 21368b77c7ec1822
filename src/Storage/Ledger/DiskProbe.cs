using ClusterRas.Files;

namespace ClusterRas.Storage;

/// <summary>The test write of an idle ledger, which gives <see cref="HangWatch"/> something to time.</summary>
internal static class DiskProbe
{
    internal static string PathIn(string folder) => Path.Combine(folder, "disk-probe");

    internal static void Write(string folder)
    {
        var path = PathIn(folder);
        try
        {
            using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(file, "\n"u8, 0);
            DiskSync.Flush(file, path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            // The disk has answered. An error on this file proves nothing about the ledger, whose own files may have space.
        }
    }
}
