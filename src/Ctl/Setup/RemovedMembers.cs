using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Ctl.Setup;

/// <summary>Lines such as <c>removed 3 n4</c>, from which <c>init --add</c> knows the used ids without asking the cluster.</summary>
internal static class RemovedMembers
{
    private const string Keyword = "removed";

    public static string Format(FormerNode member) =>
        string.Create(CultureInfo.InvariantCulture, $"{Keyword} {member.Node.Value} {member.Name}");

    /// <summary>The members that these lines name. Other lines are skipped.</summary>
    public static IEnumerable<FormerNode> Parse(IEnumerable<string> lines) => lines.Select(Parse).OfType<FormerNode>();

    /// <returns>Null: it is no such line.</returns>
    public static FormerNode? Parse(string line) =>
        line.Split(' ') is [Keyword, var number, var name]
        && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
        && id < Limits.NodeCountMax
        && DnsLabel.IsValid(name)
            ? new FormerNode(new(id), name)
            : null;
}
