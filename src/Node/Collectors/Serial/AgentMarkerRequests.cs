using System.Collections.Concurrent;
using ClusterRas.Fabric;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>The agents that are to print their console marker. Agents take no calls, so the next heartbeat reply asks them.</summary>
internal sealed class AgentMarkerRequests
{
    private readonly ConcurrentDictionary<NodeId, bool> pending = new();

    /// <returns>Null, because an agent does not answer.</returns>
    public Task<string?> AddAsync(NodeId node)
    {
        pending[node] = true;
        return Task.FromResult<string?>(null);
    }

    public bool Take(NodeId node) => pending.ContainsKey(node) && pending.TryRemove(node, out _);
}
