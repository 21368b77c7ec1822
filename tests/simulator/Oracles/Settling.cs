using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>What the oracles that judge the end of a life have in common.</summary>
internal static class Settling
{
    /// <summary>What has happened no longer ago than this may still be under way: a master is elected, presence comes each two seconds, and each
    /// change of the group has its time. Slow rhythms take more of it.</summary>
    public static TimeSpan Lately(ProtocolOptions options) =>
        TimeSpan.FromSeconds(10) + (options.ElectionTimeoutMax * 8);
}
