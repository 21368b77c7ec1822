using System.Collections.Immutable;
using ClusterRas.Options;

namespace ClusterRas.Schedulers;

/// <summary>Our conditions as Kubernetes Node conditions. As with node-problem-detector, True means a problem.</summary>
internal static class NodeConditions
{
    public const string Prefix = "ClusterRas";

    private const string Failed = $"{Prefix}Failed";
    private const string Critical = $"{Prefix}Critical";

    /// <summary>The conditions to write. A type appears when it is first true, and turns false when it is cleared.</summary>
    public static ImmutableArray<PublishedCondition> Changes(
        ClusterNode node,
        Failure? failure,
        ImmutableArray<PublishedCondition> published
    )
    {
        var wanted = Wanted(node, failure).DistinctBy(static one => one.Type).ToList();

        // Closing an incident does not show that the node is back.
        var cleared = published
            .Where(one => one.IsTrue && !wanted.Exists(other => other.Type == one.Type))
            .Where(one => one.Type != Failed || node.Presence == Presence.Running)
            .Select(static one => new PublishedCondition(one.Type, false, "Cleared", ""));
        return [.. wanted.Except(published), .. cleared];
    }

    private static IEnumerable<PublishedCondition> Wanted(ClusterNode node, Failure? failure)
    {
        // A remediation must not interrupt an orderly reboot, or switch on a node that was shut down.
        if (failure is { Kind: not FailureKind.Reboot })
        {
            yield return new(Failed, true, failure.Kind.ToString(), $"incident {failure.Incident}: {failure.Text}");
        }

        var worstFirst = node.Conditions.OrderByDescending(static one => (one.IsCritical, one.Incident)).ToList();
        if (worstFirst.Find(static one => one is { IsCritical: true, IsQuarantine: false }) is { } worst)
        {
            yield return new(Critical, true, CamelCase(worst.Type), Message(worst));
        }

        foreach (var condition in worstFirst)
        {
            // A site's own rule may be called "failed" or "critical".
            var type = Prefix + CamelCase(condition.Type);
            type += type is Failed or Critical ? "Rule" : "";
            yield return new(type, true, condition.IsCritical ? "Critical" : "Warning", Message(condition));
        }
    }

    private static string Message(NodeCondition condition) => $"condition {condition.Incident}: {condition.Text}";

    private static string CamelCase(string type) =>
        string.Concat(
            type.Split('-', StringSplitOptions.RemoveEmptyEntries)
                .Select(static word => char.ToUpperInvariant(word[0]) + word[1..])
        );
}
