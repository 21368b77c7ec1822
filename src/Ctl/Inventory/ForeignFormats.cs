using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Refuses files that name hosts in a format that is not read, with one message instead of one per line.</summary>
internal static partial class ForeignFormats
{
    private const string Formats = "a host list, a CSV file or the output of ansible-inventory --list";
    private const string WriteList = "write NAME ADDRESS on one line for each node";

    /// <summary>Whether the file was refused.</summary>
    public static bool Refuse(SourceText source, ProblemList problems)
    {
        if (Recognize(source) is not var (at, format, fix))
        {
            return false;
        }

        problems.Add(at, TopologyProblemCode.Syntax, $"this is {format}", Formats, fix);
        return true;
    }

    private static (Place At, string Format, string Fix)? Recognize(SourceText source)
    {
        if (source.Bytes.Contains((byte)0) || source.Bytes.TrimStart(" \t\n"u8) is [(byte)'{' or (byte)'<', ..])
        {
            return (source.At(0), "a binary, JSON or XML file", "export a spreadsheet as CSV in UTF-8");
        }

        var lines = HostLines
            .Lines(source)
            .Select(fields => fields[0] with { Value = string.Join(' ', fields.Select(field => field.Value)) })
            .ToList();
        if (lines.Find(line => SlurmNode().IsMatch(line.Value)) is { } node)
        {
            return (
                node.At,
                "Slurm's configuration",
                "save each NodeName, such as cn[01-04], on a line with its NodeAddr, if it has one"
            );
        }

        if (lines.Find(line => line.Value.EndsWith(" {", StringComparison.Ordinal)) is { } block)
        {
            return (block.At, "JSON or a configuration file with blocks, such as dhcpd.conf", WriteList);
        }

        if (lines.Zip(lines.Skip(1)).FirstOrDefault(IsSshHost).First is { } host)
        {
            return (host.At, "an SSH configuration", WriteList);
        }

        // A table may have a few such lines as its title, and Rocks ends each name with a colon.
        var nested = lines.FindAll(line => Nested().IsMatch(line.Value));
        return nested.Count * 2 > lines.Count && !HostTable.StartsWithHeader(source)
            ? (nested[0].At, "YAML, JSON or a list of KEY: VALUE", WriteList)
            : null;
    }

    private static bool IsSshHost((Located<string> First, Located<string> Second) lines) =>
        lines.First.Value.StartsWith("Host ", StringComparison.OrdinalIgnoreCase)
        && SshOption().IsMatch(lines.Second.Value);

    [GeneratedRegex("^(HostName|User|Port|IdentityFile|ProxyJump) ", RegexOptions.IgnoreCase)]
    private static partial Regex SshOption();

    [GeneratedRegex("^NodeName=", RegexOptions.IgnoreCase)]
    private static partial Regex SlurmNode();

    [GeneratedRegex("""^(- \S|["\w][\w ."/-]*:( |$)|[\[\]{}]+$)""")]
    private static partial Regex Nested();
}
