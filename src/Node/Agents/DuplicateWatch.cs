using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

/// <summary>Tells a second machine from a quick reboot: only then is the current boot heard after the new one has asked to join. Thread-safe.</summary>
internal sealed class DuplicateWatch
{
    private const int ClaimsMax = Limits.AgentCountMax;

    // For errors in dating heartbeats.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(NodeId, BootId), Instant> firstAsked = [];

    /// <summary>Notes an attempt of a boot that is not the node's current one.</summary>
    public bool IsDuplicate(NodeStatus status, NodeId node, BootId boot)
    {
        if (status.HeardAgo(node) is not { } ago || ago > AgentTiming.SilentAfter)
        {
            return false;
        }

        lock (firstAsked)
        {
            if (firstAsked.Count >= ClaimsMax)
            {
                firstAsked.Clear();
            }

            firstAsked.TryAdd((node, boot), Transport.MonotonicClock.Now);
            return status.At - ago > firstAsked[(node, boot)] + Margin;
        }
    }
}
