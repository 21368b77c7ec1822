using ClusterRas.Evidence;
using ClusterRas.Evidence.DumpAnalysis;
using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Collectors.DumpAnalysis;

/// <summary>Hands an operator's request to a node that can analyze the vmcore.</summary>
internal sealed class DumpAnalysisService(DumpAnalyzer analyzer, IEvidenceSink sink, PeerChannels peers)
    : V1.DumpAnalysis.DumpAnalysisBase
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    public override async Task<V1.AnalyzeDumpReply> AnalyzeDump(
        V1.AnalyzeDumpRequest request,
        ServerCallContext context
    )
    {
        var stop = context.CancellationToken;
        var status = await sink.ViewAsync(stop);
        if (!status.State.Incidents.TryGetValue(IdOf(request.Incident), out var incident))
        {
            throw new RpcException(
                new(
                    StatusCode.NotFound,
                    $"no recent incident {request.Incident}; one that is only in the archive takes no new evidence"
                )
            );
        }

        var target = AnalysisTarget.Of(incident, out var reason) ?? throw Refused(reason);
        var (topology, name) = (status.Nodes, target.Dump.Name);
        var nodes = target.Candidates(status).ToList();
        if (request.NodeName.Length > 0)
        {
            var chosen = topology.FindNode(request.NodeName)?.Id;
            if (chosen is null || !nodes.Contains(chosen.Value))
            {
                throw Refused($"{Spelling.Shown(request.NodeName)} is not a live node of this cluster");
            }

            if (target.Earlier is { State: AttachmentStates.Running, Collector: var busy } && busy != chosen)
            {
                throw Refused($"the analysis is running on {topology.NameOf(busy)}; wait for it to end");
            }

            nodes = [chosen.Value];
        }

        var audit = Commands.Operators.Sign(request.By, $"incident {incident.Id}");
        if (await sink.AuditAsync("analyze", incident.Victim, name, audit, stop) is { } refusal)
        {
            throw Refused(refusal);
        }

        List<(string Node, string Reason)> refusals = [];
        foreach (var node in nodes)
        {
            var relayed = new V1.RelayAnalysisRequest { Incident = request.Incident, Name = name };
            var reply = await (node == status.Node ? RelayAnalysis(relayed, context) : AskAsync(node, relayed, stop));
            if (reply.Refusal.Length == 0)
            {
                await CatchUpAsync(incident.Id, reply.Index, stop);
                return new() { NodeName = topology.NameOf(node), Name = name };
            }

            refusals.Add((topology.NameOf(node), reply.Refusal));
        }

        var reasons = refusals
            .GroupBy(one => one.Reason, one => one.Node)
            .Select(group => $"{string.Join(", ", group.Order(StringComparer.Ordinal))}: {group.Key}");
        throw Refused($"no node can analyze the vmcore ({string.Join("; ", reasons)})");
    }

    public override async Task<V1.RelayAnalysisReply> RelayAnalysis(
        V1.RelayAnalysisRequest request,
        ServerCallContext context
    )
    {
        var (id, stop) = (IdOf(request.Incident), context.CancellationToken);
        var refusal = await analyzer.RequestAsync(id, request.Name, stop);
        return new() { Refusal = refusal ?? "", Index = NewestIndex(await sink.ViewAsync(stop), id) };
    }

    private static IncidentId IdOf(ulong number) => new(new((long)number));

    private static long NewestIndex(ClusterView status, IncidentId id) =>
        status.State.Incidents.GetValueOrDefault(id)?.Attachments is [.., var newest] ? newest.Index.Value : 0;

    private static RpcException Refused(string reason) => new(new Status(StatusCode.FailedPrecondition, reason));

    /// <summary>Otherwise the caller could take the previous result for the new one.</summary>
    private async Task CatchUpAsync(IncidentId id, long index, CancellationToken stop) =>
        await sink.WatchViewAsync(stop).AnyAsync(status => NewestIndex(status, id) >= index, stop);

    private async Task<V1.RelayAnalysisReply> AskAsync(
        NodeId node,
        V1.RelayAnalysisRequest request,
        CancellationToken stop
    )
    {
        try
        {
            return await peers.CallAsync(
                node,
                (channel, call) => new V1.DumpAnalysis.DumpAnalysisClient(channel).RelayAnalysisAsync(request, call),
                CallTimeout,
                stop
            );
        }
        catch (RpcException)
        {
            return new() { Refusal = "no answer" };
        }
    }
}
