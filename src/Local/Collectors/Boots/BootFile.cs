using System.Globalization;
using System.Text;
using ClusterRas.Files;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Collectors.Boots;

/// <summary>A boot in which rasd has not stopped in an orderly way.</summary>
/// <param name="Boot">Zero: the previous boot of a node that lost its data directory with it.</param>
/// <param name="AliveUnixMs">When it was last known to run.</param>
internal sealed record UnfinishedBoot(BootIdentity Boot, long AliveUnixMs);

/// <summary>The file that lists the running boot, and earlier unfinished ones until the cluster has recorded them.</summary>
/// <remarks>One sector that is overwritten in place, so that neither a full disk nor a power cut loses it.</remarks>
public static class BootFile
{
    /// <summary>The oldest are dropped beyond this.</summary>
    public const int BootsMax = 9;

    private const int Length = 512;

    public static string PathIn(string dataFolder) => Path.Combine(dataFolder, "boots");

    /// <summary>rasd has run here before, and was stopped in an orderly way. False if the file cannot be read.</summary>
    public static bool WasStoppedInOrder(string path)
    {
        try
        {
            return File.Exists(path) && Read(path).Count == 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Oldest first. Damaged lines are skipped.</summary>
    internal static List<UnfinishedBoot> Read(string path)
    {
        // A pipe has no length, and would block.
        if (new FileInfo(path) is not { Exists: true, Length: > 0 })
        {
            return [];
        }

        using var file = File.OpenHandle(path);
        var bytes = new byte[Length];
        var text = Encoding.ASCII.GetString(bytes, 0, RandomAccess.Read(file, bytes, 0));
        return [.. text.Split('\n').Select(Parse).OfType<UnfinishedBoot>()];
    }

    internal static void Write(string path, IEnumerable<UnfinishedBoot> boots, bool sync)
    {
        var lines = boots
            .TakeLast(BootsMax)
            .Select(static boot =>
                FormattableString.Invariant($"{boot.Boot.Id.Value:x32} {boot.Boot.Counter} {boot.AliveUnixMs}\n")
            );
        var isNew = !File.Exists(path);
        using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite);
        RandomAccess.Write(file, Encoding.ASCII.GetBytes(string.Concat(lines).PadRight(Length - 1) + "\n"), 0);
        if (sync)
        {
            DiskSync.Flush(file, path);
        }

        if (isNew)
        {
            DiskSync.FlushFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
    }

    private static UnfinishedBoot? Parse(string line) =>
        line.Split(' ') is [{ Length: 32 } id, var counter, { Length: <= 15 } time]
        && UInt128.TryParse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var boot)
        && int.TryParse(counter, NumberStyles.None, CultureInfo.InvariantCulture, out var bootCounter)
        && bootCounter <= BootIdentity.CounterMax
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var unixMs)
            ? new UnfinishedBoot(new BootIdentity(new BootId(boot), bootCounter), unixMs)
            : null;
}
