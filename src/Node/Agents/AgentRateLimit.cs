using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Agents;

/// <summary>Bounds how fast each agent can grow the log through one kind of call.</summary>
internal sealed class AgentRateLimit(string calls)
{
    private const int Burst = 64;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, Instant> spentUntil = [];

    /// <summary>Counts one call, or throws RESOURCE_EXHAUSTED.</summary>
    public void Take(NodeId node)
    {
        var now = MonotonicClock.Now;
        lock (gate)
        {
            var until = Instant.Max(spentUntil.GetValueOrDefault(node, now), now) + Interval;
            if (until - now > Interval * Burst)
            {
                throw AgentCall.Busy($"a node may send {Burst} {calls} at once, then one a second");
            }

            spentUntil[node] = until;
        }
    }
}
