using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reads the output of <c>ansible-inventory --list</c>, and recognizes Ansible's other formats.</summary>
internal static partial class AnsibleInventory
{
    /// <summary>Null if the text is not from Ansible.</summary>
    public static List<InventoryEntry>? Read(SourceText source, ProblemList problems)
    {
        var text = Encoding.UTF8.GetString(source.Bytes);
        if (text.AsSpan().TrimStart().StartsWith('{'))
        {
            return ReadJson(source, text, problems);
        }

        if (IniOrYaml().Match(text) is not { Success: true } match)
        {
            return null;
        }

        problems.Add(
            source.At(Encoding.UTF8.GetByteCount(text.AsSpan(0, match.Index))),
            TopologyProblemCode.Syntax,
            "this is an Ansible inventory in INI or YAML",
            "Ansible's JSON output",
            "convert it: ansible-inventory -i FILE --list >hosts.json"
        );
        return [];
    }

    private static List<InventoryEntry>? ReadJson(SourceText source, string text, ProblemList problems)
    {
        var offsets = new Dictionary<string, int>();
        try
        {
            using var document = JsonDocument.Parse(text);
            if (Member(Member(document.RootElement, "_meta"), "hostvars") is not { } variables)
            {
                return null;
            }

            // Both are indexed once: a site has thousands of hosts.
            var variablesOf = new Dictionary<string, JsonElement?>();
            foreach (
                var host in variables.ValueKind == JsonValueKind.Object
                    ? [.. variables.EnumerateObject()]
                    : Array.Empty<JsonProperty>()
            )
            {
                variablesOf[host.Name] = host.Value;
            }

            for (var reader = new Utf8JsonReader(source.Bytes); reader.Read(); )
            {
                if (reader.TokenType is JsonTokenType.PropertyName or JsonTokenType.String)
                {
                    offsets.TryAdd(Encoding.UTF8.GetString(reader.ValueSpan), (int)reader.TokenStartIndex);
                }
            }

            // A host without variables is only in its groups. One more than the limit is enough to report it.
            return
            [
                .. document
                    .RootElement.EnumerateObject()
                    .Select(group => Member(group.Value, "hosts"))
                    .Where(hosts => hosts?.ValueKind == JsonValueKind.Array)
                    .SelectMany(hosts => hosts!.Value.EnumerateArray().Select(TextOf))
                    .Distinct()
                    .Where(host => host != "localhost")
                    .Take(HostInventory.SiteEntryCountMax + 1)
                    .Select(host => EntryOf(host, Member(variablesOf.GetValueOrDefault(host), "ansible_host"))),
            ];
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            var (line, column) = (error as JsonException) is { } at ? (at.LineNumber, at.BytePositionInLine) : (0, 0);
            problems.Add(
                source.At(source.OffsetOf(line ?? 0, column ?? 0)),
                TopologyProblemCode.Syntax,
                "this JSON is incomplete or invalid",
                "the output of ansible-inventory --list",
                "save that command's standard output again"
            );
            return [];
        }

        InventoryEntry EntryOf(string host, JsonElement? address)
        {
            var entry = new InventoryEntry(Locate(host));
            var value = address is { ValueKind: not JsonValueKind.Null } given ? Locate(TextOf(given)) : null;
            if (value?.Value.Contains('{', StringComparison.Ordinal) == true)
            {
                problems.Add(
                    value.At,
                    TopologyProblemCode.Address,
                    $"ansible_host of {Spelling.Shown(host)} is a template or encrypted",
                    "a host name or IP address",
                    "write the address in its place"
                );
            }
            else if (value is not null)
            {
                entry.Addresses.Add(value);
            }

            return entry;
        }

        Located<string> Locate(string value) => new(value, source.At(offsets.GetValueOrDefault(value)));
    }

    // Inventory plugins mark the strings that they got from outside.
    private static string TextOf(JsonElement value) => (Member(value, "__ansible_unsafe") ?? value).ToString();

    private static JsonElement? Member(JsonElement? parent, string name) =>
        parent is { ValueKind: JsonValueKind.Object } found && found.TryGetProperty(name, out var value) ? value : null;

    [GeneratedRegex(
        @"^[ \t]*(\[[A-Za-z_][\w.-]*(:children|:vars)?\]|(all|hosts|children):|plugin:[ \t]+\S+)[ \t]*(#.*)?$|^[^#\n]*([ \t]ansible_\w+[=:]|[A-Za-z-]\[[0-9]+:[0-9]+\])",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex IniOrYaml();
}
