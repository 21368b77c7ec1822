using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Declares a configuration file: a JSON object with a version, in which comments and trailing commas are allowed.</summary>
/// <param name="expected">Its main members, for errors.</param>
internal sealed class JsonFile(string expected, params JsonMember[] declared)
{
    /// <summary>False for a format that was released without a version.</summary>
    public bool IsVersionRequired { get; init; } = true;

    private JsonMember[] Members => field ??= [Version(), .. declared];

    /// <summary>The names of a file's members, to tell what kind of file it is; empty if it is not a JSON object.</summary>
    public static HashSet<string> NamesIn(ReadOnlySpan<byte> content) =>
        JsonTree.TryParse(new SourceText("", content), out var root, out _) && root is JsonTree.Object file
            ? [.. file.Members.Select(member => member.Name)]
            : [];

    public JsonObject Schema() => SchemaParts.ObjectOf(Members);

    /// <summary>Reads what is valid, and collects every problem. Never throws on the content.</summary>
    public MemberValues Read(ReadOnlySpan<byte> content, string path)
    {
        var text = new SourceText(path, content);
        var problems = new ProblemList(text);
        if (!JsonTree.TryParse(text, out var root, out var broken))
        {
            problems.Add(broken);
        }
        else if (root is JsonTree.Object tree)
        {
            return new(JsonMembers.WithoutSchema(tree, problems), "file", Members, problems, isSecret: false);
        }
        else
        {
            problems.Add(
                root.Offset,
                TopologyProblemCode.WrongType,
                $"the file is {root.Shown}",
                $"an object with {expected}",
                "put braces around the members"
            );
        }

        return new(new(0, []), "file", [], problems, isSecret: false);
    }

    private JsonMember<JsonTree.Number> Version() =>
        new(
            "version",
            "the version of the file's format",
            JsonTypes.Of<JsonTree.Number>("the number 1", "1", () => new() { ["const"] = 1 }).Select(CheckVersion),
            isRequired: IsVersionRequired
        );

    private static JsonTree.Number CheckVersion(JsonTree.Number version) =>
        version.Raw == "1"
            ? version
            : throw new BadValueException($"{version.Shown} of the format is unknown")
            {
                Code = TopologyProblemCode.Version,
            };
}
