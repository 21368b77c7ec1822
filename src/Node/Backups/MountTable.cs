namespace ClusterRas.Node.Backups;

/// <summary>The mount points in <c>/etc/fstab</c> or <c>/proc/self/mounts</c>, which have the same format.</summary>
internal sealed class MountTable(IEnumerable<string> lines)
{
    private readonly List<(string Point, string Type)> mounts =
    [
        .. from line in lines
        let fields = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
        where fields is [not ['#', ..], ['/', ..], _, ..]
        select (
            Path.TrimEndingDirectorySeparator(fields[1].Replace(@"\040", " ", StringComparison.Ordinal)),
            fields[2]
        ),
    ];

    public static MountTable Read(string path) => new(File.Exists(path) ? File.ReadAllLines(path) : []);

    /// <summary>The innermost mount that holds a directory. Symbolic links are not followed.</summary>
    public (string Point, string Type) Holding(string directory) =>
        mounts
            .Where(mount => $"{directory}/".StartsWith($"{mount.Point}/", StringComparison.Ordinal))
            .Prepend((Point: "/", Type: ""))
            .OrderBy(static mount => mount.Point.Length)
            .Last();

    /// <summary>Whether a directory that belongs on the file system at <paramref name="expected"/> would land on one beneath it.</summary>
    public bool IsUnmounted(string expected, string directory) =>
        Holding(directory) is { Type: not "autofs" } mount && mount.Point.Length < expected.Length;
}
