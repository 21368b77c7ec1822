using System.Threading.RateLimiting;
using ClusterRas.Codec;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Fabric;
using ClusterRas.Node.Agents;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Conditions;

/// <summary>The servers' side of <c>AgentConditionSink</c>.</summary>
internal sealed class AgentConditionCalls(CurrentTopology currentTopology, StatusFeed feed, ConditionWriter writer)
    : IDisposable
{
    private readonly ConcurrencyLimiter calls = AgentCall.Limiter(running: 16, waiting: 256);
    private readonly AgentRateLimit rate = new("changes of conditions");

    public void Dispose() => calls.Dispose();

    public Task<V1.AgentConditions> SyncAsync(
        V1.AgentConditionsRequest request,
        AgentIdentity agent,
        CancellationToken stop
    )
    {
        AgentCall.RequireMaster(currentTopology);
        if (currentTopology.State.NodeBoots[agent.Node].CurrentIndex.Value > agent.Joined.Value)
        {
            throw AgentCall.Refused("the credential is from an earlier boot; join first");
        }

        rate.Take(agent.Node);
        return calls.RunAsync(AgentCall.CommitWithin, limit => ServeAsync(request, agent.Node, limit), stop);
    }

    private async Task<V1.AgentConditions> ServeAsync(
        V1.AgentConditionsRequest request,
        NodeId node,
        CancellationToken stop
    )
    {
        // The master is never behind, unless the log was restored from a backup.
        var status = await feed.WatchAsync(stop)
            .FirstAsync(one => one.IsReady || (ulong)one.CommitIndex.Value >= request.CommitIndex, stop);
        if (status.IsCatchingUp)
        {
            // An agent that has just started names no index, and would take what this copy lacks for lost.
            status = await feed.ReadInSyncAsync(stop);
        }

        if (request.Condition is { } wire)
        {
            var change = request.Cleared
                ? writer.ClearAsync(node, (wire.Type, wire.Subject), stop)
                : writer.ReportAsync(node, ConditionEntries.Read(wire), request.Trace, stop);
            status = await change is { Length: > 0 } refusal
                ? throw AgentCall.Refused(refusal)
                : await feed.ReadAsync().WaitAsync(stop);
        }

        var set = request.Condition is { } named
            ? status.State.Conditions.Find(node, (named.Type, named.Subject))
            : null;
        var log = ConditionLog.Of(status, node, request.Incidents.Select(static number => (long)number));
        return new()
        {
            Active = { log.Active.Select(static one => ConditionEntries.Write(one.Condition)) },
            ActiveIncidents = { log.Active.Select(static one => (ulong)one.Incident!.Value.Number) },
            LostIncidents = { log.Lost.Select(static number => (ulong)number) },
            HistoryId = $"{log.History}",
            CommitIndex = (ulong)status.CommitIndex.Value,
            Incident = (ulong)(set?.Incident.Index.Value ?? 0),
        };
    }
}
