using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Ctl.Maps;

/// <summary>Recognizes the format of a file of hosts, and reads it or says that it is not supported.</summary>
internal static class HostFile
{
    private const string Formats = "a host list, a CSV file or the output of ansible-inventory --list";

    public static IEnumerable<InventoryEntry> Read(SourceText source, bool ipv6IsEid, ProblemList problems)
    {
        var isBinary = source.Bytes.Contains((byte)0);
        if (!isBinary && AnsibleInventory.Read(source, problems) is { } hosts)
        {
            return hosts;
        }

        if (isBinary || source.Bytes.TrimStart(" \t\n"u8).StartsWith("{"u8))
        {
            return Refuse(
                source.At(0),
                "this is a binary or JSON file",
                Formats,
                "export a spreadsheet as CSV in UTF-8"
            );
        }

        if (HostLines.Lines(source).FirstOrDefault(IsSlurmNode) is [var first, ..])
        {
            return Refuse(
                first.At,
                "this is Slurm's configuration",
                "a host list",
                "save its NodeName values, such as cn[01-04], one per line"
            );
        }

        var list = new HostLines(ipv6IsEid, problems);
        return HostTable.Read(source, list, problems) ?? list.Read(source);

        InventoryEntry[] Refuse(Place at, string found, string expected, string fix)
        {
            problems.Add(at, TopologyProblemCode.Syntax, found, expected, fix);
            return [];
        }
    }

    private static bool IsSlurmNode(List<Said<string>> fields) =>
        fields[0].Value.StartsWith("NodeName=", StringComparison.OrdinalIgnoreCase);
}
