using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>
/// Reads and writes <c>inventory.txt</c>, which lists the expected agents among a server's setup files. Each line is
/// <c>NAME[=ADDRESS[,ADDRESS]] [labels=KEY=VALUE,...]</c>.
/// </summary>
/// <remarks>It is also a valid host list for <c>rasctl nodes add --hosts</c>.</remarks>
public static class InventoryFile
{
    /// <summary>The longest file that is read.</summary>
    public const int BytesMax = 64 * 1024 * 1024;

    private const string LabelsKey = "labels=";
    private const string Heading = "# The site's nodes. Servers declare those that the cluster has never had.";

    public static string Write(IEnumerable<DeclaredNode> nodes) =>
        string.Concat(nodes.Select(LineOf).Prepend(Heading).Select(static line => line + "\n"));

    /// <exception cref="FormatException">A line is invalid; the message begins with its number.</exception>
    public static List<DeclaredNode> Read(string text)
    {
        var (nodes, names) = (new List<DeclaredNode>(), new HashSet<string>());
        foreach (var (at, line) in text.Split('\n').Index())
        {
            try
            {
                if (ReadLine(line) is { } node)
                {
                    nodes.Add(names.Add(node.Name) ? node : throw new FormatException($"{node.Name} is listed twice"));
                }
            }
            catch (FormatException error)
            {
                throw new FormatException($"line {at + 1}: {error.Message}");
            }
        }

        return nodes;
    }

    /// <summary>Splits <c>KEY=VALUE</c>. The result may be invalid.</summary>
    public static NodeLabel LabelOf(string text) =>
        text.Split('=', 2) is [var key, var value] ? new(key, value) : new(text, "");

    private static string LineOf(DeclaredNode node)
    {
        var shortened = node.Addresses.Select(static address => address.ToShortString(TopologyDie.GrpcPortDefault));
        var addresses = node.Addresses.Count == 0 ? "" : $"={string.Join(',', shortened)}";
        var labels = node.Labels.Count == 0 ? "" : $" {LabelsKey}{string.Join(',', node.Labels)}";
        return node.Name + addresses + labels;
    }

    private static DeclaredNode? ReadLine(string line)
    {
        var fields = line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (fields.Length == 0)
        {
            return null;
        }

        if (fields.Length > 2 || (fields is [_, var second] && !second.StartsWith(LabelsKey, StringComparison.Ordinal)))
        {
            throw new FormatException("expected NAME[=ADDRESS[,ADDRESS]] [labels=KEY=VALUE,...]");
        }

        var host = fields[0].Split('=', 2);
        return DeclaredNode.Create(
            host[0],
            host.Skip(1).SelectMany(static addresses => addresses.Split(',')),
            fields.Skip(1).SelectMany(static labels => labels[LabelsKey.Length..].Split(',')).Select(LabelOf)
        );
    }
}
