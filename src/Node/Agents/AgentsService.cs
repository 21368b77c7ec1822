using ClusterRas.Fabric;
using ClusterRas.Node.Security;
using Grpc.Core;
using Microsoft.AspNetCore.Http.Features;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Agents;

/// <summary>The RPCs that agents call. The node that a call is about comes only from its credential.</summary>
internal sealed class AgentsService(
    NodeOptions options,
    CurrentTopology currentTopology,
    AgentReadiness readiness,
    Reloading.AgentConfigurations configurations,
    AgentJoins joins,
    AgentReports reports,
    AgentEvidence evidence,
    Conditions.AgentConditionCalls conditions,
    CertificateWatcher? certificates = null
) : V1.Agents.AgentsBase
{
    public override Task<V1.AgentJoinReply> Join(V1.AgentJoinRequest request, ServerCallContext context) =>
        joins.JoinAsync(
            request,
            context.GetHttpContext().Features.Get<Caller>() is { LapsedToken: not null } lapsed
                ? lapsed
                : CallerOf(context),
            context.GetHttpContext().Features.GetRequiredFeature<CallerConnection>().Address,
            context.CancellationToken
        );

    public override Task<V1.AgentReportReply> Report(V1.AgentReportRequest request, ServerCallContext context) =>
        reports.ReportAsync(request, AgentOf(context).Node, context.CancellationToken);

    public override async Task<V1.AgentHistory> GetHistory(V1.AgentHistoryRequest request, ServerCallContext context)
    {
        var agent = AgentOf(context);
        var history = AgentEvidence.HistoryOf(currentTopology.State, agent.Node, currentTopology.Master);
        if (request.Check is { } check)
        {
            history.Check = await AgentChecks.RunAsync(check, agent.Name, certificates!);
        }

        return history;
    }

    public override Task<V1.AgentDone> SendReadiness(V1.NodeReadiness request, ServerCallContext context)
    {
        var agent = AgentOf(context);
        readiness.Take(agent.Node, agent.Joined, request);
        return Task.FromResult(new V1.AgentDone());
    }

    public override Task<V1.AgentDone> SendConfiguration(V1.NodeConfiguration request, ServerCallContext context)
    {
        configurations.Take(AgentOf(context).Node, request);
        return Task.FromResult(new V1.AgentDone());
    }

    public override Task<V1.AgentDone> DescribeBoot(V1.BootDetails request, ServerCallContext context) =>
        DoneAsync(evidence.DescribeBootAsync(request, AgentOf(context), context.CancellationToken));

    public override Task<V1.AgentDone> RecordUncleanEnd(V1.AgentUncleanEnd request, ServerCallContext context) =>
        DoneAsync(evidence.RecordUncleanEndAsync(request, AgentOf(context).Node, context.CancellationToken));

    public override Task<V1.AgentDone> Attach(V1.AgentAttachRequest request, ServerCallContext context) =>
        DoneAsync(evidence.AttachAsync(request, AgentOf(context).Node, context.CancellationToken));

    public override Task<V1.AgentConditions> SyncConditions(
        V1.AgentConditionsRequest request,
        ServerCallContext context
    ) => conditions.SyncAsync(request, AgentOf(context), context.CancellationToken);

    private static async Task<V1.AgentDone> DoneAsync(Task call)
    {
        await call;
        return new();
    }

    private AgentIdentity AgentOf(ServerCallContext context) =>
        CallerOf(context).Agent ?? throw AgentCall.Denied("this request needs an agent's credential");

    // Without TLS, no access rule has run.
    private Caller CallerOf(ServerCallContext context) =>
        currentTopology.Topology.Tuning[ClusterOption.AgentPort] == 0
            ? throw AgentCall.Refused("this cluster takes no agents: set limits.agent_port in its topology")
        : context.GetHttpContext().Features.Get<Caller>() is { Credential: not null } caller
        && !options.ClusterKeys.IsEmpty
            ? caller
        : throw AgentCall.Refused("this server takes no agents, because it has no TLS certificate or no cluster key");
}
