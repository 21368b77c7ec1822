using System.Threading.RateLimiting;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Agents;

/// <summary>Has the master record the joins that this server refuses, so that every server shows them.</summary>
internal sealed class JoinRefusals(CurrentTopology currentTopology, ClusterClient cluster) : IDisposable
{
    private static readonly TimeSpan RecordWithin = TimeSpan.FromSeconds(2);

    private readonly ConcurrencyLimiter turns = AgentCall.Limiter(running: 16, waiting: 256);

    public void Dispose() => turns.Dispose();

    /// <summary>Best effort: the agent asks again within a minute.</summary>
    public async Task RecordAsync(EntryPayload.AgentJoinRequested request, JoinRefusal refusal, CancellationToken stop)
    {
        if (currentTopology.Master is null)
        {
            return;
        }

        var entry = new EntryPayload.JoinRefused(request, refusal, ClusterTime.UnixMs);
        try
        {
            await turns.RunAsync(RecordWithin, limit => cluster.CommitAsync(entry, CommitPolicy.Once, limit), stop);
        }
        catch (Exception error) when (error is RpcException or CoreRestartedException)
        {
            // The refusal itself must still reach the agent.
        }
    }
}
