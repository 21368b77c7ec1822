using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>The values of a file and flags, parsed by their declarations. An invalid value is a problem, and reads as not set.</summary>
public sealed class OptionValues
{
    // Problems of flags have an empty path.
    private static readonly Place CommandLine = new SourceText("", []).At(0);

    private readonly Dictionary<NodeOption, Entry> entries = new(ReferenceEqualityComparer.Instance);
    private readonly Place start = CommandLine;
    private readonly string folder = "";
    private readonly NodeFile file = new([]);

    public OptionValues(IEnumerable<NodeOption> declared, OptionInput input)
    {
        if (input.FilePath is { } path)
        {
            var bytes = input.Content;
            if (bytes is null && input.ReadFile(path, out bytes) is { } refusal)
            {
                Add(
                    CommandLine,
                    Unreadable,
                    $"--config \"{path}\" cannot be read: {refusal}",
                    "a node configuration file"
                );
                IsFileIntact = false;
                return;
            }

            (file, var found) = input.IsAgent
                ? NodeFileReader.ReadAgent(bytes, path)
                : NodeFileReader.Read(bytes, path);
            Problems.AddRange(found);
            IsFileIntact = found.IsEmpty;
            start = new SourceText(path, bytes).At(0);
            folder = Path.GetDirectoryName(input.HostName is null ? path : Path.GetFullPath(path)) ?? "";
        }

        foreach (var option in declared)
        {
            Read(option, input.Flags.GetValueOrDefault(option.Name, []));
        }
    }

    /// <summary>False: some of the file could not be read, so options may only seem to be missing.</summary>
    public bool IsFileIntact { get; } = true;

    /// <summary>Each of them keeps rasd from starting here, whatever its severity on another machine or with other flags.</summary>
    public List<TopologyProblem> Problems { get; } = [];

    public static Located<T> FromFlag<T>(T value) => new(value, CommandLine);

    public T Get<T>(ValueOption<T> option) =>
        entries.GetValueOrDefault(option.Declaration)?.Valid is [.., var last] ? (T)last.Value : option.Default;

    public ImmutableArray<T> Get<T>(ListOption<T> option) => [.. Items(option).Select(item => item.Value)];

    public IEnumerable<(T Value, Located<string> Text)> Items<T>(ListOption<T> option) =>
        (entries.GetValueOrDefault(option.Declaration)?.Valid ?? []).Select(item => ((T)item.Value, item.Text));

    /// <summary>The first value as it was written, valid or not, with a relative path resolved; null: there is none.</summary>
    public Located<string>? TextOf(NodeOption option) => entries.GetValueOrDefault(option)?.First;

    /// <summary>A switch that is false is not set.</summary>
    public bool IsSet(NodeOption option) =>
        TextOf(option) is { } text && (option.Kind != NodeOptionKind.Switch || text.Value == bool.TrueString);

    /// <summary>Whether an option is written with the same values in both.</summary>
    public bool HasSame(NodeOption option, OptionValues other)
    {
        return TextsIn(this).SequenceEqual(TextsIn(other));

        IEnumerable<string> TextsIn(OptionValues values) =>
            values.IsSet(option) ? values.entries[option].Valid.Select(item => item.Text.Value) : [];
    }

    public bool IsFlag(NodeOption option) => PlaceOf(option) == CommandLine;

    /// <summary>Where the option is set; otherwise the start of the file, or the command line if there is no file.</summary>
    public Place PlaceOf(NodeOption option) => TextOf(option)?.At ?? start;

    /// <summary>How a message refers to an option that is set: by its flag, or by its line in the file.</summary>
    public string NameOf(NodeOption option) =>
        IsFlag(option) ? option.Flag : $"{start.Text.Path}:{PlaceOf(option).Line}: {option.Name}";

    public void Require(NodeOption option, NodeOption needs)
    {
        if (IsSet(option) && !IsSet(needs))
        {
            Refuse(option, $"is set without {needs.Name}", $"{needs.Name} ({needs.CommandLine}) too");
        }
    }

    /// <param name="fault">Follows the option's name or flag.</param>
    /// <param name="expected">Null: that of the declaration.</param>
    /// <param name="value">Null: the option's first.</param>
    public void Refuse(
        NodeOption option,
        string fault,
        string? expected = null,
        Located<string>? value = null,
        TopologyProblemCode code = Option
    )
    {
        var at = value?.At ?? PlaceOf(option);
        var advice =
            code == NeedsFlag ? $"add \"{option.Name}\": {option.Example} to the file, or pass {option.Flag}" : null;
        Add(
            at,
            code,
            $"{(at == CommandLine ? option.Flag : option.Name)} {fault}",
            expected ?? option.Expected,
            advice
        );
    }

    /// <summary>Refuses for a reason that may not hold on another machine.</summary>
    public void RefuseHere(NodeOption option, string fault, string? expected = null, Located<string>? value = null) =>
        Refuse(option, fault, expected, value, CheckOnNode);

    public void Add(Place at, TopologyProblemCode code, string found, string expected, string? advice = null)
    {
        var usual = code == CheckOnNode ? "run rasd --check on the node" : "correct or remove it";
        if (code != NeedsFlag || IsFileIntact)
        {
            Problems.Add(at.Text.Problem(at.Offset, code, found, expected, advice ?? (at == CommandLine ? "" : usual)));
        }
    }

    private void Read(NodeOption option, ImmutableArray<string> flags)
    {
        List<(object? Parsed, Located<string> Text)> given = flags.IsEmpty
            ? [.. InFile(option)]
            : [.. flags.Select(text => ((object?)null, FromFlag(text)))];
        if (given is [])
        {
            if (option.Default == NodeOption.Required)
            {
                Refuse(option, "is missing", code: NeedsFlag);
            }

            return;
        }

        var valid = (entries[option] = new(given[0].Text, [])).Valid;
        HashSet<object> keys = [];
        foreach (var (index, (parsed, text)) in given.Index())
        {
            var shown = $"{(option.IsList ? "has" : "is")} {Spelling.Shown(text.Value)}";
            try
            {
                var value = parsed ?? option.Parse(text.Value);
                if (option.DistinctBy is { } keyOf && !keys.Add(keyOf(value)))
                {
                    Refuse(option, $"{shown}, which repeats an earlier entry", "each once", text);
                }
                else if (valid.Count == option.CountMax)
                {
                    Refuse(option, $"has more than {option.CountMax} entries", value: text);
                }
                else
                {
                    valid.Add((value, text));
                }
            }
            catch (BadValueException error)
            {
                var fault = error.MayBeSecret ? $"has an unsupported entry at position {index + 1}" : error.Fault;
                Refuse(option, fault ?? shown, error.Expected, text);
            }
        }
    }

    /// <summary>The file's values in the form of flags. Those that are objects come parsed.</summary>
    private IEnumerable<(object? Parsed, Located<string> Text)> InFile(NodeOption option)
    {
        if (!file.Values.TryGetValue(option.Name, out var items))
        {
            return [];
        }

        return option.Kind is NodeOptionKind.Set or NodeOptionKind.Preference
            ? [(null, new(string.Join(',', file.TextsOf(option)), items.FirstOrDefault()?.At ?? start))]
            : items.Select(item => FromFile(item, isPath: option.Kind is NodeOptionKind.Path or NodeOptionKind.Paths));
    }

    private (object?, Located<string>) FromFile(Located<object> item, bool isPath)
    {
        switch (item.Value)
        {
            case HandlerSetting handler:
                return (
                    handler with
                    {
                        Command = handler.Command.SetItem(0, Resolve(handler.Command[0])),
                    },
                    handler.Name
                );
            case CheckSetting check:
                return (check with { Command = WithFullPath(check.Command) }, new(check.Name, item.At));
            case CollectorSetting collector:
                return (
                    collector with
                    {
                        Command = WithFullPath(collector.Command),
                    },
                    new(collector.Condition, item.At)
                );
            case ListenSetting listen:
                return (listen, new($"{listen.Die.Value}={listen.Address.Value}", listen.Address.At));
            default:
                var text = new Located<string>((string)item.Value, item.At);
                return (null, isPath ? Resolve(text) : text);
        }
    }

    private ImmutableArray<string> WithFullPath(ImmutableArray<string> command) =>
        command.SetItem(0, Path.GetFullPath(Path.Combine(folder, command[0])));

    private Located<string> Resolve(Located<string> path) => path with { Value = Path.Combine(folder, path.Value) };

    private sealed record Entry(Located<string> First, List<(object Value, Located<string> Text)> Valid);
}
