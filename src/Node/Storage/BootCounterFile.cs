using System.Globalization;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Storage;

namespace ClusterRas.Node;

/// <summary>
/// Keeps a copy of the boot counter outside the data directory. If that directory were lost and the counter changed, the cluster would
/// mistake the same boot for a reboot.
/// </summary>
/// <remarks>The file has one line with the boot id and the counter. It matters only during this boot, so it needs no fsync.</remarks>
internal static partial class BootCounterFile
{
    private const string FolderDefault = "/run/clusterras";

    /// <summary>A custom boot id file simulates a machine, so the counter is kept next to it instead of in /run.</summary>
    public static string PathOf(string bootIdPath, string cluster, string node)
    {
        var named = Path.GetFullPath(bootIdPath);
        var folder = named == CoreOptions.BootIdFile.Default ? null : Path.GetDirectoryName(named);
        return Path.Combine(folder ?? FolderDefault, $"{cluster}.{node}.tag");
    }

    /// <summary>Returns this boot's identity after storing it in the ledger. Problems with the file are only logged.</summary>
    /// <exception cref="LedgerException">The ledger could not store it.</exception>
    public static BootIdentity Take(BootId boot, string path, Ledger ledger, ILogger log)
    {
        var kept = Read(boot, path, log);
        var bootIdentity = new BootIdentity(boot, ledger.NextBootCounter(boot, kept));
        if (kept is null)
        {
            Write(bootIdentity, path, log);
        }

        return bootIdentity;
    }

    /// <summary>Returns null if the file has no valid counter for this boot.</summary>
    private static int? Read(BootId boot, string path, ILogger log)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        // Skip a file of length 0. It may be a FIFO, and reading that would block.
        byte[] bytes = [];
        var refusal = new FileInfo(path) is { Exists: true, Length: > 0 } ? InputFile.Refusal(path, out bytes) : null;
        if (
            Encoding.ASCII.GetString(bytes).Split(' ', '\n') is [{ Length: 32 } id, var number, ""]
            && UInt128.TryParse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var its)
            && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var bootCounter)
            && bootCounter is >= 1 and <= BootIdentity.CounterMax
        )
        {
            return its == boot.Value ? bootCounter : null;
        }

        log.BootCounterUnread(path, refusal ?? "expected a boot id and a boot counter");
        return null;
    }

    private static void Write(BootIdentity boot, string path, ILogger log)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path) ?? FolderDefault);

            // Delete and recreate the file, so that a symlink cannot redirect the write. A partial line lacks its newline, so Read rejects
            // it.
            File.Delete(path);
            using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write);
            file.Write(Encoding.ASCII.GetBytes(FormattableString.Invariant($"{boot.Id.Value:x32} {boot.Counter}\n")));
        }
        catch (Exception trouble) when (trouble is IOException or UnauthorizedAccessException)
        {
            log.BootCounterNotKept(path, trouble.Message.TrimEnd('.'));
        }
    }

    /// <summary group="Disk and ledger">The boot counter file is damaged or unreadable. rasd rewrites it from the
    /// ledger.</summary>
    /// <remarks>If it recurs, find what else writes to the file.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "tag.unread",
        Message = "Cannot read {Path}: {Reason}; using the ledger's boot counter"
    )]
    private static partial void BootCounterUnread(this ILogger log, string path, string reason);

    /// <summary group="Disk and ledger">The boot counter is stored only in the data directory. Replacing that directory
    /// could be mistaken for a reboot.</summary>
    /// <remarks>Make the logged path writable and restart rasd.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "tag.not_kept",
        Message = "Cannot save the boot counter to {Path}: {Reason}; a restart with a different data directory may be mistaken for a reboot"
    )]
    private static partial void BootCounterNotKept(this ILogger log, string path, string reason);
}
