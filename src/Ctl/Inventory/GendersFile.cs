using System.Text.RegularExpressions;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Reads a genders file, <c>HOSTS ATTRIBUTE[=VALUE],...</c>, whose attributes become labels.</summary>
internal sealed partial class GendersFile(ProblemList problems)
{
    /// <summary>Bounds the work for a file that repeats large ranges.</summary>
    private const int AssignmentCountMax = 2_000_000;

    private readonly OrderedDictionary<string, Host> hosts = [];
    private readonly Dictionary<string, Located<string>> unusable = [];
    private long assignments;

    /// <summary>Null if the lines are not clearly in this format.</summary>
    /// <param name="isNamed">The file's name says that they are.</param>
    public static List<InventoryEntry>? Read(List<List<Located<string>>> lines, bool isNamed, ProblemList problems) =>
        lines.TrueForAll(HasForm) && (isNamed || HasAttributes(lines)) ? new GendersFile(problems).Read(lines) : null;

    private static bool HasForm(List<Located<string>> fields) =>
        fields.Count <= 2
        && !fields[0].At.Text.Bytes[(fields[0].At.Offset + fields[0].Value.Length)..].StartsWith(","u8)
        && InventoryEntry.Items(fields[0]).All(host => Name().IsMatch(host.Value) && !HostLines.IsIp(host.Value))
        && fields.Skip(1).SelectMany(SettingValues.Parts).All(part => Attribute().IsMatch(part.Value));

    /// <summary>Whether some second field cannot be an address, a further host or one of our settings.</summary>
    private static bool HasAttributes(List<List<Located<string>>> lines)
    {
        var (words, names) = (new HashSet<string>(), new HashSet<string>());
        foreach (var fields in lines.Where(fields => fields.Count == 2))
        {
            var listed = InventoryEntry.Items(fields[0]).Select(HostNaming.LabelOf).ToList();
            var parts = fields[1].Value.Split(',');
            if (parts[0].Split('=') is ["switch" or "grpc" or HostDeclarations.LabelsKey, _, ..])
            {
                continue;
            }

            var isForSeveral = listed.Count > 1 || HostList.IsRange(fields[0].Value);
            var isRepeated = !names.Add(fields[0].Value);
            foreach (var part in parts)
            {
                var isAttribute = part.Split('=', 2) is [var key, _]
                    ? parts.Length > 1 || ((isForSeveral || isRepeated) && !IsSetting(key))
                    : !listed.Exists(host => IsLike(host, part.ToLowerInvariant()))
                        && (isForSeveral || isRepeated || parts.Length > 1 || !words.Add(part));
                if (isAttribute)
                {
                    return true;
                }
            }
        }

        return false;

        static bool IsSetting(string key) =>
            HostInventory.NodeKeys.Contains(key) || Spelling.Closest(key, HostInventory.NodeKeys) is not null;

        static bool IsLike(string host, string word) =>
            word.Contains('.', StringComparison.Ordinal)
            || HostNaming.IsVariantOf(host, word)
            || HostNaming.Stem(host) == HostNaming.Stem(word);
    }

    private List<InventoryEntry> Read(List<List<Located<string>>> lines)
    {
        foreach (var fields in lines)
        {
            List<Located<string>> attributes = [.. fields.Skip(1).SelectMany(SettingValues.Parts)];
            if (!InventoryEntry.Items(fields[0]).All(range => TryAdd(range, attributes)))
            {
                return [];
            }
        }

        problems.Assumed(
            "read as a genders file, with these attributes as labels",
            hosts.Values.SelectMany(host => host.Labels.Values).Select(label => label.Key),
            "HOSTS ATTRIBUTE,... on each line",
            "if they are nodes, give each a line of its own"
        );
        problems.Ignored(
            "attributes that look like secrets or make no label",
            unusable.Values,
            $"at most {NodeLabel.CountMax} for a node, each once, with values of {SiteLabel.Form}",
            "set the labels that you need with rasctl nodes add --label"
        );
        return [.. hosts.Values.Select(EntryOf)];
    }

    private bool TryAdd(Located<string> range, List<Located<string>> attributes)
    {
        try
        {
            var names = HostList.ExpandRange(range.Value, HostInventory.SiteEntryCountMax);
            assignments += names.Count * (attributes.Count + 1L);
            if (assignments > AssignmentCountMax)
            {
                throw new FormatException($"the file assigns more than {AssignmentCountMax} attributes");
            }

            foreach (var name in names)
            {
                var label = HostName.FirstLabel(name);
                hosts.TryAdd(label, new(range with { Value = name }, []));
                attributes.ForEach(attribute => AddLabel(hosts[label], attribute));
            }

            return true;
        }
        catch (FormatException error)
        {
            HostInventory.RefuseRange(range, error, problems);
            return false;
        }
    }

    private void AddLabel(Host host, Located<string> attribute)
    {
        var parts = attribute.Value.Split('=', 2);
        var key = attribute with { Value = parts[0] };
        var label = new NodeLabel(
            key.Value.ToLowerInvariant().Replace('_', '-'),
            parts is [_, var value] ? value.Replace("%n", host.Name.Value, StringComparison.Ordinal) : "true"
        );
        var isRack = label.Key == NodeLabel.Rack;
        var others = host.Labels.Count - (host.Labels.ContainsKey(NodeLabel.Rack) ? 1 : 0);

        // Every viewer can read labels. One place is kept for the rack.
        var isUsable =
            label.IsValid
            && (parts.Length == 1 ? !isRack : !Secret().IsMatch(label.Key))
            && (isRack || others < NodeLabel.CountMax - 1);
        if (isUsable)
        {
            host.Labels.TryAdd(label.Key, (key, label.Value));
        }

        if (host.Labels.GetValueOrDefault(label.Key).Value != label.Value)
        {
            unusable.TryAdd(key.Value, key);
        }
    }

    private static InventoryEntry EntryOf(Host host)
    {
        var entry = new InventoryEntry(host.Name);
        if (host.Labels.Remove(NodeLabel.Rack, out var rack))
        {
            entry.Settings.Add((rack.Key with { Value = NodeLabel.Rack }, rack.Key with { Value = rack.Value }));
        }

        if (host.Labels.Count > 0)
        {
            var at = host.Labels.Values.First().Key.At;
            var labels = string.Join(',', host.Labels.Select(label => $"{label.Key}={label.Value.Value}"));
            entry.Settings.Add((new(HostDeclarations.LabelsKey, at), new(labels, at)));
        }

        return entry;
    }

    [GeneratedRegex(@"^[\w.,\[\]-]+$")]
    private static partial Regex Name();

    [GeneratedRegex(@"^[0-9]*[A-Za-z_][\w.+/-]*(=.*)?$")]
    private static partial Regex Attribute();

    [GeneratedRegex("pass|pwd?$|secret|token|key$|community")]
    private static partial Regex Secret();

    private sealed record Host(Located<string> Name, Dictionary<string, (Located<string> Key, string Value)> Labels);
}
