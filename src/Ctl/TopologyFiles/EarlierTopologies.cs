using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.TopologyFiles;

/// <summary>Finds the earlier versions of the topology that a file would go back to.</summary>
/// <remarks>
/// An outdated file differs from the active topology in its author's edits and in the changes that it has missed. Taking only the
/// latter from the file gives the version that it was made from. The ledger has just that version's digest, so subsets are tried.
/// </remarks>
internal static class EarlierTopologies
{
    /// <summary>All subsets of 10 differences. Of more, those that leave the fewest edits or the fewest missed changes.</summary>
    private const int SubsetsMax = 1024;

    private static readonly string[] Sections = ["timeouts", "timing", "limits"];

    /// <summary>The topologies with one of these digests that result from applying a part of the file.</summary>
    public static IEnumerable<Topology> Find(Topology active, Topology file, IReadOnlyCollection<string> digests)
    {
        var (from, to) = (ToTree(active), ToTree(file));
        var differences = Differences(from, to).ToArray();
        return Enumerable
            .Range(0, (differences.Length / 2) + 1)
            .SelectMany(size => Subsets(differences, size))
            .SelectMany(subset => new[] { differences.Except(subset), subset })
            .Take(SubsetsMax)
            .Select(paths => Merge(from, to, paths))
            .OfType<Topology>()
            .Where(topology => topology.Digest != active.Digest && digests.Contains(topology.Digest.ToString()));
    }

    /// <summary>The topology as JSON with its nodes keyed by name, so that every setting has a fixed path.</summary>
    private static JsonObject ToTree(Topology topology)
    {
        var tree = JsonNode.Parse(TopologyFile.Write(topology))!.AsObject();
        var nodes = new JsonObject();
        foreach (var node in tree["nodes"]!.AsArray())
        {
            nodes[node!["name"]!.GetValue<string>()] = node.DeepClone();
        }

        tree["nodes"] = nodes;
        Array.ForEach(Sections, section => tree[section] ??= new JsonObject());
        return tree;
    }

    private static IEnumerable<string[]> Differences(JsonNode? from, JsonNode? to)
    {
        if (from is not JsonObject one || to is not JsonObject other)
        {
            return JsonNode.DeepEquals(from, to) ? [] : [Array.Empty<string>()];
        }

        var keys = one.Concat(other).Select(member => member.Key).Distinct();
        return keys.SelectMany(key => Differences(one[key], other[key]).Select(path => path.Prepend(key).ToArray()));
    }

    private static IEnumerable<IEnumerable<string[]>> Subsets(string[][] paths, int size) =>
        size == 0
            ? [Enumerable.Empty<string[]>()]
            : paths.SelectMany((path, at) => Subsets(paths[(at + 1)..], size - 1).Select(rest => rest.Prepend(path)));

    /// <returns>Null if the result is not a valid topology.</returns>
    private static Topology? Merge(JsonObject from, JsonObject to, IEnumerable<string[]> paths)
    {
        var tree = from.DeepClone();
        foreach (var path in paths)
        {
            var parent = At(tree, path[..^1])!.AsObject();
            parent.Remove(path[^1]);
            if (At(to, path) is { } value)
            {
                parent[path[^1]] = value.DeepClone();
            }
        }

        tree["nodes"] = new JsonArray([.. tree["nodes"]!.AsObject().Select(node => node.Value!.DeepClone())]);
        var options = new TopologyReadOptions { NodeCountMax = Limits.NodeCountMax };
        return (TopologyFile.Read(tree.ToJsonString(), "topology", options) as TopologyReading.Accepted)?.Topology;
    }

    private static JsonNode? At(JsonNode tree, string[] path) =>
        path.Aggregate<string, JsonNode?>(tree, (node, key) => node![key]);
}
