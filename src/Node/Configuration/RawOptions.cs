using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Node;

/// <summary>Option values before validation, by their names in <see cref="NodeOption.All"/>. A flag overrides the file.</summary>
/// <param name="FilePath">The value of <c>--config</c>; null: the default file, if it exists.</param>
/// <param name="Flags">The options that were given on the command line.</param>
internal sealed record RawOptions(string? FilePath, ImmutableDictionary<string, ImmutableArray<string>> Flags)
{
    /// <summary>The file, without the node, addresses and handlers that flags override; null: there is none.</summary>
    public NodeFile? File { get; private init; }

    /// <summary>They are those of <see cref="AgentFile.Options"/>; any other is not set.</summary>
    public bool IsAgent { get; init; }

    private string PathDefault => IsAgent ? AgentFile.PathDefault : NodeFile.PathDefault;

    /// <summary>The option's value, with lists comma-separated; null: not set.</summary>
    public string? Text(string name) => Find(name) is { } values ? string.Join(',', values) : null;

    /// <summary>The values of an option that may be repeated.</summary>
    public ImmutableArray<string> List(string name) => Find(name) ?? [];

    /// <summary>Whether a switch is on.</summary>
    public bool IsOn(string name) => Text(name) == bool.TrueString;

    /// <summary>The value of a numeric option; null: not set, or invalid and added to the problems.</summary>
    public int? Number(string name, List<string> problems)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        var option = Declared(name);
        if (int.TryParse(text, out var value) && value >= option.Minimum && value <= option.Maximum)
        {
            return value;
        }

        problems.Add($"{NameOf(name)} {Fabric.Spelling.Shown(text)}: expected {option.Expected}");
        return null;
    }

    /// <summary>The value of a choice; the enum's default if it is not set, or invalid and added to the problems.</summary>
    public T Choice<T>(string name, List<string> problems)
        where T : struct, Enum
    {
        if (Text(name) is not { } text)
        {
            return default;
        }

        var option = Declared(name);
        if (option.Choices.Contains(text))
        {
            return Enum.Parse<T>(text, ignoreCase: true);
        }

        problems.Add($"{NameOf(name)} {Fabric.Spelling.Shown(text)}: expected {option.Expected}");
        return default;
    }

    /// <summary>The values of a set; null: it is not set. Unknown values are added to the problems.</summary>
    public ImmutableArray<string>? Set(string name, List<string> problems)
    {
        if (Text(name) is not { } text)
        {
            return null;
        }

        var choices = Declared(name).Choices;
        var values = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        foreach (var unknown in values.Except([.. choices, "all"]))
        {
            problems.Add(
                $"{NameOf(name)} {Spelling.Plain(unknown, int.MaxValue)}: no such kind; expected all, or some of {string.Join(',', choices)}"
            );
        }

        return values.Contains("all") ? choices : [.. choices.Intersect(values)];
    }

    /// <summary>How errors refer to an option: by its flag, or by its line in the file.</summary>
    public string NameOf(string name) =>
        !Flags.ContainsKey(name) && InFile(name) is [var first, ..]
            ? FormattableString.Invariant($"{first.At.Text.Path}:{first.At.Line}: {name}")
            : Declared(name).Flag;

    /// <summary>Reads the configuration file and adds its errors to <paramref name="problems"/>.</summary>
    public RawOptions WithFile(List<string> problems)
    {
        if (FilePath is null && !System.IO.File.Exists(PathDefault))
        {
            return this;
        }

        var path = FilePath ?? PathDefault;
        if (InputFile.Refusal(path, out var bytes) is { } refusal)
        {
            problems.Add($"--config \"{path}\" cannot be read: {refusal}; expected a node configuration file");
            return this;
        }

        var (file, found) = IsAgent ? NodeFileReader.ReadAgent(bytes, path) : NodeFileReader.Read(bytes, path);
        problems.AddRange(found.Select(problem => problem.ToString()));
        return this with
        {
            File = file with
            {
                Node = Flags.ContainsKey("node") ? null : file.Node,
                Listen = Flags.ContainsKey("listen") ? [] : file.Listen,
                Handlers = Flags.ContainsKey("handlers") ? [] : file.Handlers,
            },
        };
    }

    private NodeOption Declared(string name) =>
        (IsAgent ? AgentFile.Options.FirstOrDefault(option => option.Name == name) : null) ?? NodeOption.Of(name);

    private ImmutableArray<string>? Find(string name)
    {
        if (Flags.TryGetValue(name, out var values))
        {
            return values;
        }

        var folder =
            Declared(name).Kind is NodeOptionKind.Path or NodeOptionKind.Paths && File is not null
                ? Path.GetDirectoryName(Path.GetFullPath(FilePath ?? PathDefault))
                : null;
        return InFile(name)
            ?.Select(one => folder is null ? one.Value : Path.Combine(folder, one.Value))
            .ToImmutableArray();
    }

    private ImmutableArray<Said<string>>? InFile(string name) =>
        File is not null && File.Values.TryGetValue(name, out var values) ? values : null;
}
