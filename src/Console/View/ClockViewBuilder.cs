using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>Shows the skew between the nodes' wall clocks, which affects the times that people read.</summary>
public static class ClockViewBuilder
{
    /// <summary>Smaller differences are not shown, because a heartbeat can be delayed this long on a busy machine.</summary>
    private const long ShownFromMs = 2000;

    private const long SecondMs = 1000;

    /// <summary>How far this node's clock is ahead of the master's, in ms rounded to seconds; null if unknown.</summary>
    /// <param name="aheadOfMs">How far this node's clock is ahead of a peer's; null if unknown.</param>
    public static long? AheadOfMasterMs(NodeStatus status, Func<NodeId, long?>? aheadOfMs) =>
        status.Master is { } master && aheadOfMs?.Invoke(master) is { } ahead ? Reported(ahead) : null;

    /// <summary>Lists the nodes whose clocks differ from the master's; empty if none is known to.</summary>
    /// <param name="aheadOfMs">How far this node's clock is ahead of a peer's; null if unknown.</param>
    public static string Differences(NodeStatus status, Func<NodeId, long?>? aheadOfMs)
    {
        if (status.Master is not { } master || aheadOfMs?.Invoke(master) is not { } aheadOfMaster)
        {
            return "";
        }

        var others = new List<string>();
        foreach (var node in status.TopologyStatus.Topology.Nodes)
        {
            if (
                node.Id != master
                && status.IsHeard(node.Id)
                && aheadOfMs(node.Id) is { } aheadOfNode
                && Reported(aheadOfMaster - aheadOfNode) is not 0 and var ahead
            )
            {
                others.Add($"{status.Of(node.Id)} {Describe(ahead)}");
            }
        }

        return others.Count == 0
            ? ""
            : $"Clocks differ from the master ({status.Of(master)}): {string.Join(", ", others)}";
    }

    private static long Reported(long ms) =>
        Math.Abs(ms) < ShownFromMs
            ? 0
            : (long)Math.Round(ms / (double)SecondMs, MidpointRounding.AwayFromZero) * SecondMs;

    private static string Describe(long aheadMs)
    {
        var apart = TimeSpan.FromMilliseconds(Math.Abs(aheadMs));
        var text =
            apart.TotalHours >= 1 ? string.Create(CultureInfo.InvariantCulture, $"{apart.TotalHours:0.#} h")
            : apart.TotalMinutes >= 2 ? string.Create(CultureInfo.InvariantCulture, $"{apart.TotalMinutes:0} min")
            : string.Create(CultureInfo.InvariantCulture, $"{apart.TotalSeconds:0} s");
        return $"{text} {(aheadMs > 0 ? "ahead" : "behind")}";
    }
}
