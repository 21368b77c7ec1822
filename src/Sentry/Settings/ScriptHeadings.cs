using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Sentry.Settings;

/// <summary>Decides which comments of a script name nodes.</summary>
internal static partial class ScriptHeadings
{
    private const int CommentLengthMax = 200;

    /// <summary>For each call, the heading that starts a node just before it, if any.</summary>
    /// <remarks>
    /// A bare name such as <c># n01</c> counts only with evidence: the node is known, its section repeats an option of another
    /// section, or it opens a file whose own name has no number.
    /// </remarks>
    public static List<Heading?> Of(List<ScriptCall> calls, string? fileName, List<NodeSettings> known)
    {
        var candidates = calls.ConvertAll(call =>
            call.Headings.Select(Parse).OfType<Heading>().Reverse().MaxBy(heading => heading.IsExplicit)
        );
        if (candidates.TrueForAll(heading => heading is null or { Cluster: not null }))
        {
            return candidates;
        }

        var options = new HashSet<(string Node, string Option)>();
        string? section = null;
        foreach (var (call, heading) in calls.Zip(candidates))
        {
            section = heading?.Node ?? section;
            options.UnionWith(
                call.Words.Select(word => word.Text.Split('=')[0])
                    .Where(ScriptReader.IsTopologyFlag)
                    .Select(flag => (section ?? "", flag))
            );
        }

        var confirmed = options
            .Where(one => one.Node.Length > 0 || one.Option is "--cna" or "--eid")
            .GroupBy(one => one.Option, one => one.Node)
            .Where(nodes => nodes.Count() > 1)
            .SelectMany(nodes => nodes)
            .Concat(known.Select(node => node.Name))
            .Append(fileName)
            .ToHashSet();
        return
        [
            .. candidates.Select(
                (heading, index) =>
                    heading is null || heading.Cluster is not null || confirmed.Contains(heading.Node) ? heading
                    : heading.IsExplicit || (index == 0 && fileName?.Any(char.IsAsciiDigit) != true)
                        ? heading with
                        {
                            IsGuess = true,
                        }
                    : null
            ),
        ];
    }

    private static Heading? Parse(ShellWord line)
    {
        if (
            line.Text.Length > CommentLengthMax
            || Pattern().Match(line.Text.TrimEnd().ToLowerInvariant()) is not { Success: true, Groups: var groups }
        )
        {
            return null;
        }

        var (node, cluster) = (groups["node"].Value, groups["cluster"].Value);
        return DnsLabel.IsValid(cluster) ? new Heading(node, line.At, true, cluster)
            : NotAName().IsMatch(node) || ShellConditions.IsAction(node) ? null
            : new Heading(node, line.At, !groups["bare"].Success, null);
    }

    // As export writes it; a case label; or a name with a digit: "# n01", "# --- host n01 ---".
    [GeneratedRegex(
        @"^(?:#\s*node (?<node>[a-z0-9-]+)(?:(?:\.[a-z0-9-]*)+| of cluster (?<cluster>[a-z0-9-]+))?"
            + @"|(?<node>[a-z][a-z0-9-]*)"
            + @"|(?<bare>#)\W*(?:(?:node|host|on)\W+)?(?<node>[a-z][a-z-]*[0-9](?:[a-z0-9-]*[a-z0-9])?)(?:\.[a-z][a-z0-9-]*)*\W*)$"
    )]
    private static partial Regex Pattern();

    [GeneratedRegex(
        @"^(?:(?:step|part|phase|stage|ipv|die|eid|cna|eth|rack|utf|v|rev|version|aarch|bug|issue)-?[0-9]+|setup|settings?|config(?:uration)?|identity|ids?|info|address(?:es)?|options|parameters|specific|list|name)$"
    )]
    private static partial Regex NotAName();

    internal sealed record Heading(string Node, Place At, bool IsExplicit, string? Cluster, bool IsGuess = false);
}
