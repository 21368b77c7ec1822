using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Protocol;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Evidence.Dumps;

/// <summary>Reads the layouts of kdump-tools and kdump.conf. Every call can block for ever on a hung mount. Not thread-safe.</summary>
internal sealed partial class DumpScanner(string root)
{
    private const int DumpsMax = 4096;
    private const int EntriesMax = 100_000;
    private const int FilesMax = 256;
    private const int LogBytesMax = 4 * 1024 * 1024;

    // Whoever can write to the store must not make rasd publish or delete other files.
    private static readonly EnumerationOptions NoLinks = new()
    {
        AttributesToSkip = FileAttributes.ReparsePoint,
        IgnoreInaccessible = false,
    };

    private Dictionary<string, Dump> finished = [];

    /// <param name="isGroup">Says which subdirectories hold further dumps.</param>
    /// <param name="isFull">Also reread the dumps that were complete.</param>
    public DumpScan Scan(Func<string, bool> isGroup, bool isFull)
    {
        var scan = new DumpScan([], [], 0);
        var found = List(new DirectoryInfo(root), "").ToList();
        foreach (var group in found.FindAll(entry => !entry.Name.Success && isGroup(entry.Directory.Name)))
        {
            Try(() => found.AddRange(List(group.Directory, group.Directory.Name)));
        }

        found.RemoveAll(entry => !entry.Name.Success);
        if (found.Count > DumpsMax)
        {
            scan.Problems.Add($"only the newest {DumpsMax} dumps are followed");
        }

        var newest = found.OrderByDescending(
            entry => string.Concat(entry.Name.Groups["time"].Value.Where(char.IsAsciiDigit)),
            StringComparer.Ordinal
        );
        foreach (var (directory, group, name) in newest.Take(DumpsMax))
        {
            Try(() =>
                scan.Dumps.Add(
                    !isFull && finished.TryGetValue(directory.FullName, out var known)
                        ? known
                        : Read(directory, group, name.Groups["host"].Value)
                )
            );
        }

        finished = scan
            .Dumps.Where(dump => dump.State == AttachmentStates.Complete)
            .DistinctBy(dump => dump.Directory)
            .ToDictionary(dump => dump.Directory);
        return scan with { FreeBytes = new DriveInfo(root).AvailableFreeSpace };

        void Try(Action read)
        {
            try
            {
                read();
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                scan.Problems.Add(error.Message);
            }
        }
    }

    /// <summary>The end of a log.</summary>
    public static string ReadLog(string path)
    {
        using var file = Open(path);
        var length = RandomAccess.GetLength(file);
        var bytes = new byte[Math.Min(length, LogBytesMax)];
        return Encoding.UTF8.GetString(bytes, 0, RandomAccess.Read(file, bytes, length - bytes.Length));
    }

    public void DeleteCore(Dump dump)
    {
        finished.Remove(dump.Directory);
        Open(dump.Core!).Dispose();
        File.Delete(dump.Core!);
    }

    private static IEnumerable<(DirectoryInfo Directory, string Group, Match Name)> List(
        DirectoryInfo parent,
        string group
    ) =>
        parent
            .EnumerateDirectories("*", NoLinks)
            .Take(EntriesMax)
            .Select(directory => (directory, group, DirectoryName().Match(directory.Name)));

    private static Dump Read(DirectoryInfo directory, string group, string host)
    {
        var files = directory
            .EnumerateFiles("*", NoLinks)
            .Take(FilesMax)
            .Where(file => file.Exists)
            .OrderBy(IsPartial)
            .ThenByDescending(file => file.LastWriteTimeUtc)
            .ToList();
        var core = files.Find(file => CoreName().IsMatch(file.Name));
        // A FIFO has no length either, and must not be opened.
        var log = files.Find(file => LogName().IsMatch(file.Name) && file.Length > 0);
        var started = new FileSystemInfo?[] { directory, core, log }
            .Min(entry => entry?.LastWriteTimeUtc)!
            .Value;
        var state =
            core is null || IsPartial(core) ? AttachmentStates.Incomplete
            : IsTruncated(core) ? AttachmentStates.Failed
            : AttachmentStates.Complete;
        return new Dump(
            directory.FullName,
            group,
            host == "127.0.0.1" ? "" : host,
            new DateTimeOffset(started).ToUnixTimeMilliseconds(),
            core?.FullName,
            core?.Length ?? 0,
            state,
            log?.FullName
        )
        {
            WrittenUnixMs = core is null ? null : new DateTimeOffset(core.LastWriteTimeUtc).ToUnixTimeMilliseconds(),
        };
    }

    private static bool IsPartial(FileInfo file) => file.Name.Contains("-incomplete", StringComparison.Ordinal);

    /// <summary>kdump-tools pipes makedumpfile, misses its failure, and gives a partial dump the final name.</summary>
    private static bool IsTruncated(FileInfo core)
    {
        Span<byte> bytes = stackalloc byte[16];
        if (core.Length < bytes.Length)
        {
            return true;
        }

        using var file = Open(core.FullName);
        // Opening has refreshed what an NFS client had cached.
        core.Refresh();
        RandomAccess.Read(file, bytes, 0);
        if (!bytes.StartsWith("makedumpfile\0"u8))
        {
            return false;
        }

        // The flattened format ends with a record whose offset and size are -1.
        RandomAccess.Read(file, bytes, Math.Max(0, core.Length - bytes.Length));
        return bytes.ContainsAnyExcept((byte)0xff);
    }

    /// <summary>Refuses a file that has been replaced by a link since the scan.</summary>
    public static SafeFileHandle Open(string path)
    {
        var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        var opened = new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget ?? "";
        if (opened.Split('/').TakeLast(2).SequenceEqual(path.Split('/').TakeLast(2)))
        {
            return file;
        }

        file.Dispose();
        throw new IOException($"{path} was replaced while it was read");
    }

    [GeneratedRegex(
        @"\A((?<host>[A-Za-z0-9_.:-]+)-)?(?<time>[0-9]{12}|[0-9]{4}([-.][0-9]{2}){2}-[0-9]{2}(:[0-9]{2}){2})\z"
    )]
    private static partial Regex DirectoryName();

    [GeneratedRegex(@"\A(vmcore(\.flat)?|(vmcore|dump)(-incomplete|\.[0-9]{12}))(\.(gz|bz2|lz4|xz|zst))?\z")]
    private static partial Regex CoreName();

    [GeneratedRegex(@"\A(vmcore-dmesg(-incomplete)?\.txt|dmesg\.[0-9]{12})\z")]
    private static partial Regex LogName();
}
