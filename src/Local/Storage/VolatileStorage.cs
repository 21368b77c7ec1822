using System.Text.RegularExpressions;
using ClusterRas.Files;

namespace ClusterRas.Local;

/// <summary>Finds out whether a directory is in memory, and so lost at a reboot.</summary>
internal static partial class VolatileStorage
{
    /// <summary>The kind of memory storage that holds the directory, such as "tmpfs"; null: none, or unknown.</summary>
    public static string? Of(string directory)
    {
        try
        {
            var path = ChrootPath.Resolve("/", Path.GetFullPath(directory));
            return Of(path, File.ReadAllLines("/proc/self/mountinfo"), Directory.Exists);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <param name="path">Absolute, without symbolic links.</param>
    /// <param name="mountInfo">In the format of proc_pid_mountinfo(5).</param>
    internal static string? Of(string path, IReadOnlyList<string> mountInfo, Func<string, bool> exists)
    {
        var mount = Find(path, mountInfo);
        var upper = mount is { Type: "overlay" } ? UpperDirectory().Match(mount.Options) : Match.Empty;
        if (!upper.Success)
        {
            return mount?.Memory;
        }

        // In a container the upper directory is a path of the host.
        var directory = Unescape(upper.Groups[1].Value);
        return exists(directory) && Find(directory, mountInfo)?.Memory is { } memory ? $"an overlay on {memory}" : null;
    }

    private static Mount? Find(string path, IReadOnlyList<string> mountInfo) =>
        mountInfo
            .Select(Parse)
            .OfType<Mount>()
            .Where(mount => $"{path}/".StartsWith(mount.Point, StringComparison.Ordinal))
            .OrderBy(static mount => mount.Point.Length)
            .LastOrDefault();

    private static Mount? Parse(string line) =>
        line.Split(' ') is [_, _, _, _, var point, .., "-", var type, var source, var options]
            ? new Mount($"{Unescape(point).TrimEnd('/')}/", type, source, options)
            : null;

    private static string Unescape(string field) =>
        OctalEscape().Replace(field, static match => ((char)Convert.ToInt32(match.Groups[1].Value, 8)).ToString());

    [GeneratedRegex(@"\\([0-7]{3})")]
    private static partial Regex OctalEscape();

    [GeneratedRegex("(?:^|,)upperdir=([^,]+)")]
    private static partial Regex UpperDirectory();

    [GeneratedRegex("^/dev/z?ram[0-9]")]
    private static partial Regex RamDisk();

    private sealed record Mount(string Point, string Type, string Source, string Options)
    {
        public string? Memory =>
            Type is "tmpfs" or "ramfs" or "rootfs" ? Type
            : RamDisk().IsMatch(Source) ? "a RAM disk"
            : null;
    }
}
