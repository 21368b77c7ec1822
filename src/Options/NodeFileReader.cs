using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;
using Items = System.Collections.Immutable.ImmutableArray<ClusterRas.Fabric.Located<object>>;

namespace ClusterRas.Options;

/// <summary>Reads the file of a node or an agent, in which each <see cref="NodeOption"/> is a member.</summary>
public static class NodeFileReader
{
    private static readonly JsonMember<int> Die = new(
        "die",
        "the DIE number, or the position in the node's addresses",
        Number(0, Limits.DieCountMax - 1),
        isRequired: true
    );

    private static readonly JsonMember<HostPort> Address = new(
        "address",
        "a local host:port to listen on instead of the topology's",
        Text("host:port", "10.0.0.1:7400", SchemaParts.HostAndPort)
            .Select(text =>
                HostPort.Refusal(text, out var address) is { } refusal
                    ? throw new BadValueException($"{Spelling.Shown(text)} {refusal}")
                    : address
            ),
        isRequired: true
    );

    /// <summary>True: it looks like such a file, and not like a map.</summary>
    public static bool IsNodeFile(ReadOnlySpan<byte> utf8) =>
        JsonFile.NamesIn(utf8) is var names
        && !names.Overlaps(["nodes", "cluster"])
        && names.Overlaps(NodeOption.All.Select(option => option.Name));

    /// <summary>It looks like the file of an agent.</summary>
    public static bool IsAgentFile(ReadOnlySpan<byte> utf8) =>
        JsonFile.NamesIn(utf8) is var names
        && !names.Overlaps(["nodes", "cluster", "topology", "channels"])
        && names.Overlaps(["servers", "token_file", "ca"]);

    /// <summary>Reads a file's bytes. Never throws on what they hold.</summary>
    /// <returns>The file without what is wrong with it; and every problem.</returns>
    public static (NodeFile File, ImmutableArray<TopologyProblem> Problems) Read(
        ReadOnlySpan<byte> utf8,
        string path
    ) => Read(utf8, path, NodeOption.All, "version, topology and data");

    /// <summary>The same for the file of an agent.</summary>
    public static (NodeFile File, ImmutableArray<TopologyProblem> Problems) ReadAgent(
        ReadOnlySpan<byte> utf8,
        string path
    ) => Read(utf8, path, AgentFile.Options, "version, servers, ca and token_file");

    internal static JsonMember<Items> MemberOf(NodeOption option) =>
        new(
            option.Name,
            $"{option.What}. Command line: {option.CommandLine}. Default: {option.Default}",
            TypeOf(option) with
            {
                Expected = option.Expected,
                Example = option.Example,
            }
        );

    private static (NodeFile, ImmutableArray<TopologyProblem>) Read(
        ReadOnlySpan<byte> utf8,
        string path,
        ImmutableArray<NodeOption> options,
        string expected
    )
    {
        var members = options.Select(MemberOf).ToList();
        var file = new JsonFile(expected, [.. members]).Read(utf8, path);
        var values = members
            .Where(member => file.Find(member) is not null)
            .ToImmutableDictionary(member => member.Name, file.Get);
        return (new(values), file.Problems.InOrderOfText());
    }

    private static JsonType<Items> TypeOf(NodeOption option) =>
        option.Kind switch
        {
            NodeOptionKind.Name => One(Text("", "", SchemaParts.Host).Select(ParseName)),
            NodeOptionKind.Number => One(Number(option.Minimum, option.Maximum)),
            NodeOptionKind.Switch => One(Flag),
            NodeOptionKind.Choice => One(Choice(option.Choices)),
            NodeOptionKind.Text when !option.Choices.IsEmpty => One(
                NonEmptyText with
                {
                    Schema = Choice(option.Choices).Schema,
                }
            ),
            NodeOptionKind.Paths or NodeOptionKind.Texts => Many(
                ListOf(NonEmptyText).Unique(option.Flag.TrimStart('-'), text => text)
            ),
            NodeOptionKind.Set => Many(ListOf(Choice([.. option.Choices, "all"]))),
            NodeOptionKind.Preference => Many(
                NonEmptyList(Choice(option.Choices), max: option.Choices.Length)
                    .Select(words =>
                        option.IsValidPreference(ValuesOf(words))
                            ? words
                            : throw new BadValueException($"repeats a value or does not end with {option.Choices[^1]}")
                    )
            ),
            NodeOptionKind.Listen => ListOf(ObjectOf("listen entry", [Die, Address]), max: Limits.DieCountMax)
                .Unique("die", listen => listen.Value.Find(Die))
                .Build(listen => new ListenSetting(listen.Find(Die)!, listen.Find(Address)!)),
            NodeOptionKind.Handlers => HandlerMembers.Handlers,
            NodeOptionKind.Checks => CheckMembers.Checks,
            NodeOptionKind.Collectors => CollectorMembers.Collectors,
            _ => One(NonEmptyText),
        };

    /// <summary>A value as its flag would give it.</summary>
    private static JsonType<Items> One<T>(JsonType<T> type) =>
        new(type.Expected, type.Example, type.Schema, input =>
            type.Read(input) is { } located ? new([new($"{located.Value}", located.At)], located.At) : null
        );

    private static JsonType<Items> Many(JsonType<ImmutableArray<Located<string>>> list) =>
        list.Select<Items>(texts => [.. texts.Select(text => new Located<object>(text.Value, text.At))]);

    private static string ParseName(string text) =>
        HostName.Validate(text) is null ? HostName.Normalize(text) : ParseLabel(text);
}
