namespace ClusterRas.Evidence.Doctor;

/// <summary>The systemd units that the next boot of this root file system would load. Runs no program.</summary>
/// <param name="masks">Units that the kernel command line of that boot masks.</param>
internal sealed class UnitFiles(HostFiles files, IReadOnlyCollection<string> masks)
{
    /// <summary>Generators run in each boot, so their output counts. The rest of /run is lost.</summary>
    public const string Generated = "/run/systemd/generator";

    private static readonly string[] Vendor = ["/usr/lib/systemd/system", "/lib/systemd/system"];
    private static readonly string[] Dependencies = ["Wants", "Requires", "BindsTo", "Upholds"];

    // The paths of each name, in order of precedence. Listed once, because each miss of a file costs an exception.
    private readonly ILookup<string, string> _paths = new[]
    {
        "/etc/systemd/system",
        Generated,
        "/usr/local/lib/systemd/system",
    }
        .Concat(Vendor)
        .SelectMany(directory => files.List(directory))
        .ToLookup(path => Path.GetFileName(path));
    private readonly bool _hasPackagedUnits = Array.Exists(Vendor, files.Exists);
    private readonly Dictionary<string, string?> _texts = [];
    private HashSet<string>? _enabled;

    public bool IsMasked(string unit) => masks.Contains(unit) || (FileOf(unit) is { } path && Text(path) == "");

    /// <summary>It is installed and not masked. A copy of /etc has no packaged units, so they are assumed.</summary>
    public bool CanStart(string unit) => !IsMasked(unit) && (HasFile(unit) || !_hasPackagedUnits);

    public bool HasFile(string unit) => FileOf(unit) is not null;

    public bool IsEnabled(string unit)
    {
        _enabled ??=
        [
            .. _paths
                .Where(name => name.Key.EndsWith(".target.wants", StringComparison.Ordinal))
                .SelectMany(name => name)
                .SelectMany(wants => files.List(wants))
                .Select(path => Path.GetFileName(path)),
        ];
        return _enabled.Contains(unit);
    }

    /// <summary>It is active, or starts at boot.</summary>
    public bool Runs(string unit) => IsActive(unit) || (CanStart(unit) && IsEnabled(unit));

    public bool IsActive(string unit) => files.Link($"/run/systemd/units/invocation:{unit}") is not null;

    /// <summary>The assignments of a key in a unit and its drop-ins, in order.</summary>
    /// <param name="ignored">Drop-ins to leave out.</param>
    public List<string> Values(string unit, string key, params string[] ignored) =>
        [.. Assignments(unit, ignored).Where(pair => pair[0] == key).Select(pair => pair[1])];

    /// <summary>The commands of a key such as ExecStart, which an empty assignment clears.</summary>
    public List<string> Commands(string unit, string key, params string[] ignored)
    {
        var values = Values(unit, key, ignored);
        return values[(values.LastIndexOf("") + 1)..];
    }

    /// <summary>The units that starting this one starts directly.</summary>
    public IEnumerable<string> PulledBy(string unit, params string[] ignored)
    {
        var declared = Assignments(unit, ignored)
            .Where(pair => Dependencies.Contains(pair[0]))
            .SelectMany(pair => HostFiles.Words(pair[1]));
        var linked = Entries($"{unit}.wants", "*").Concat(Entries($"{unit}.requires", "*"));
        return declared.Concat(linked.Select(path => Path.GetFileName(path))).Where(CanStart);
    }

    /// <summary>These units and all that they start.</summary>
    public HashSet<string> Closure(IEnumerable<string> units)
    {
        HashSet<string> found = [];
        Queue<string> pending = new(units);
        while (pending.TryDequeue(out var unit))
        {
            if (found.Add(unit))
            {
                PulledBy(unit).ToList().ForEach(pending.Enqueue);
            }
        }

        return found;
    }

    private IEnumerable<string[]> Assignments(string unit, string[] ignored) =>
        Entries($"{unit}.d", "*.conf")
            .Except(ignored)
            .Prepend(FileOf(unit))
            .OfType<string>()
            .SelectMany(path => (Text(path) ?? "").Replace("\\\n", " ", StringComparison.Ordinal).Split('\n'))
            .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(pair => pair.Length == 2);

    private IEnumerable<string> Entries(string name, string pattern) =>
        _paths[name]
            .SelectMany(directory => files.List(directory, pattern))
            .DistinctBy(Path.GetFileName)
            .Where(path => !IsNull(path))
            .OrderBy(Path.GetFileName, StringComparer.Ordinal);

    private string? FileOf(string unit)
    {
        string[] names = unit.Split('@') is [var prefix, var instance]
            ? [unit, $"{prefix}@{Path.GetExtension(instance)}"]
            : [unit];
        return names.SelectMany(name => _paths[name]).FirstOrDefault(path => Text(path) is not null);
    }

    /// <summary>Empty for a masked file, and null for a dangling link.</summary>
    private string? Text(string path)
    {
        if (!_texts.TryGetValue(path, out var text))
        {
            _texts[path] = text = IsNull(path) ? "" : files.Text(path);
        }

        return text;
    }

    private bool IsNull(string path) => files.Link(path) == "/dev/null";
}
