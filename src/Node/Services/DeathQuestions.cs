using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Serves <c>Cluster.ConfirmDeath</c>. This node's log only picks the incident; a yes comes from the master alone.</summary>
internal sealed class DeathQuestions(StatusFeed feed, ClusterClient cluster)
{
    // The master gives up after 5 s.
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(6);

    public async Task<V1.ConfirmDeathReply> AskAsync(NodeId node, ulong maxAgeMs, CancellationToken stop)
    {
        if (maxAgeMs is 0 or >= LifeSigns.AgoMsMax)
        {
            throw new Grpc.Core.RpcException(
                new(Grpc.Core.StatusCode.InvalidArgument, "max_age_ms must be above 0 and below one day")
            );
        }

        var status = await feed.ReadAsync().WaitAsync(stop);
        if (status.State.OpenFatal(node) is not { } incident)
        {
            var isHeard =
                status.HeardAgo(node) <= (node.IsAgent ? AgentTiming.SilentAfter : status.Options.SilentAfter);
            return new()
            {
                Reason =
                    isHeard || node == status.Node ? "it still sends heartbeats"
                    : status.Master is null
                        ? $"{status.TopologyStatus.Topology.FindNode(status.Node)?.Name} has no contact with a master"
                    : "its current boot has no open failure",
            };
        }

        var objection = await AskMasterAsync(incident.Id, (long)maxAgeMs, stop);
        return new()
        {
            Dead = objection.Length == 0,
            Incident = (ulong)incident.Id.Index.Value,
            Reason = objection.Length == 0 ? "it signed a panic report and has shown no sign of life since" : objection,
        };
    }

    private async Task<string> AskMasterAsync(IncidentId incident, long maxAgeMs, CancellationToken stop)
    {
        Input Question(ulong nonce) => new Input.DeathAsked(new(nonce, incident, maxAgeMs));
        return (await cluster.AskAsync(Question, AnswerWithin, stop)).Reason;
    }
}
