using ClusterRas.Fabric;
using ClusterRas.Node.Reloading;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Schedulers;

/// <summary>Whether a node's own checks allow its return to service.</summary>
/// <remarks>It does not rely on the condition of a failed check, which may be committed after the report or, with attempts, not yet exist.</remarks>
internal static class CheckProof
{
    public static bool MayHaveChecks(NodeStatus status, NodeId node, ConfigurationBoard reports) =>
        reports.Find(node, status.State.NodeBoots.GetValueOrDefault(node)?.Current.Id ?? default)?.Checks.Count != 0;

    /// <returns>Null: the node is proven in its current boot.</returns>
    public static AwaitedChecks? Missing(NodeStatus status, NodeId node, ConfigurationBoard reports)
    {
        var boot = status.State.NodeBoots.GetValueOrDefault(node)?.Current.Id ?? default;
        if (reports.Find(node, boot) is not { } report)
        {
            return AwaitedChecks.Unreported;
        }

        var awaited = report.Checks.Where(static check => check.HoldsRelease).ToList();
        return awaited.Count == 0
            ? null
            : new(
                [.. awaited.Select(static check => check.Name)],
                TimeSpan.FromSeconds(awaited.Max(static check => check.TimeoutSeconds))
            );
    }
}
