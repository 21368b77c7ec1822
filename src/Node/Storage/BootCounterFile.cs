using System.Globalization;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Storage;

namespace ClusterRas.Node;

/// <summary>Keeps a boot's tag outside the data folder, too: with another tag the cluster would take the same boot for a reboot.</summary>
/// <remarks>One line, boot id and tag. It is of use within its boot only, so it needs no fsync.</remarks>
internal static partial class BootCounterFile
{
    private const string FolderDefault = "/run/clusterras";

    /// <summary>Where it is kept. Who names a boot id of his own stands in for a machine, and the tag lies beside that.</summary>
    public static string PathOf(string bootIdPath, string cluster, string node)
    {
        var named = Path.GetFullPath(bootIdPath);
        var folder = named == CoreOptions.BootIdFile.Default ? null : Path.GetDirectoryName(named);
        return Path.Combine(folder ?? FolderDefault, $"{cluster}.{node}.tag");
    }

    /// <summary>This boot's life, which the ledger has by then. Whatever is wrong with the file is told, and no more.</summary>
    /// <exception cref="LedgerException">The ledger's disk did not take it.</exception>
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

    /// <summary>Null: there is none of this boot.</summary>
    private static int? Read(BootId boot, string path, ILogger log)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        // A pipe has no length either, and would be waited for.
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

            // Made anew, so that no link leads the write elsewhere. Half a line has no end, and is not believed.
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
