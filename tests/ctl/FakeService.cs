using System.Threading.Channels;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Tests;

internal sealed class FakeService(FakeNode node) : Cluster.ClusterBase
{
    public override async Task<Wire.V1.Status> GetStatus(GetStatusRequest request, ServerCallContext context)
    {
        if (node.IsFrozen)
        {
            await Task.Delay(Timeout.Infinite, context.CancellationToken);
        }

        return FakeHealth.Judged(node.Status);
    }

    public override Task<ListIncidentsReply> ListIncidents(ListIncidentsRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        var found = node
            .Incidents.Where(incident => !request.HasState || incident.State == request.State)
            .Where(incident => request.VictimNodeName is "" || incident.VictimNodeName == request.VictimNodeName)
            .Where(incident => request.Before == 0 || incident.Id < request.Before)
            .Where(incident => request.Kinds.Count == 0 || request.Kinds.Contains(incident.Kind))
            .Where(incident => incident.Signature.StartsWith(request.Signature, StringComparison.Ordinal))
            .ToList();
        var reply = new ListIncidentsReply();
        if (request.HasSinceUnixMs || request.HasUntilUnixMs)
        {
            var until = request.HasUntilUnixMs ? request.UntilUnixMs : ulong.MaxValue;
            reply.UndatedCount = (uint)found.RemoveAll(incident => !incident.HasOpenedUnixMs);
            found.RemoveAll(incident => incident.OpenedUnixMs < request.SinceUnixMs || incident.OpenedUnixMs > until);
        }

        if (request is { Search.Length: > 0, Before: 0 })
        {
            // The first page of a search runs out of time before it has found anything.
            (reply.More, reply.NextBefore) = (true, long.MaxValue);
        }
        else
        {
            reply.Incidents.AddRange(found.Take(request.Count == 0 ? found.Count : (int)request.Count));
            reply.More = found.Count > reply.Incidents.Count;
            reply.NextBefore = reply.More ? reply.Incidents[^1].Id : 0;
        }

        if (node.ListAgeMs is { } age)
        {
            reply.AgeMs = age;
        }

        return Task.FromResult(reply);
    }

    public override Task<Incident> GetIncident(GetIncidentRequest request, ServerCallContext context) =>
        Task.FromResult(
            node.Incidents.Find(incident => incident.Id == request.Id)
                ?? throw new RpcException(new Grpc.Core.Status(StatusCode.NotFound, $"no incident {request.Id}"))
        );

    public override Task<CloseIncidentReply> CloseIncident(CloseIncidentRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        return Task.FromResult(new CloseIncidentReply { Incident = node.OnClose(request) });
    }

    public override Task<GetTopologyReply> GetTopology(GetTopologyRequest request, ServerCallContext context) =>
        node.Topology is { } text
            ? Task.FromResult(
                new GetTopologyReply
                {
                    Text = text,
                    MapVersion = node.Status.MapVersion,
                    EarlierDigests = { node.EarlierDigests },
                    RemovedMembers = { node.RemovedMembers },
                    Unconfirmed = node.IsBehind,
                }
            )
            : throw new RpcException(new Grpc.Core.Status(StatusCode.Unimplemented, ""));

    public override Task<ApplyTopologyReply> ApplyTopology(ApplyTopologyRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        return Task.FromResult(node.OnApply(request));
    }

    public override Task<DrillReply> Drill(DrillRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        return Task.FromResult(node.OnDrill(request));
    }

    public override Task<TransferReply> Transfer(TransferRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        return Task.FromResult(node.OnTransfer(request));
    }

    public override Task<MuteReply> Mute(MuteRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        return Task.FromResult(node.OnMute(request));
    }

    public override Task<UnmuteReply> Unmute(UnmuteRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        var reply = new UnmuteReply { Hosts = request.Hosts };
        if (request.Hosts.Length > 0)
        {
            // The tests end windows of cn[1-2] for cn1.
            reply.Rest = new(node.Mutes.Mutes.Single(mute => mute.Id == request.Id)) { NodeName = "cn2" };
        }

        return Task.FromResult(reply);
    }

    public override Task<DropHandlerReply> DropHandler(DropHandlerRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        return Task.FromResult(node.OnDropHandler(request));
    }

    public override Task<ListMutesReply> ListMutes(ListMutesRequest request, ServerCallContext context) =>
        Task.FromResult(node.Mutes);

    public override Task<DrainReply> Drain(DrainRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        node.DrainHeaders.Enqueue(context.RequestHeaders.ToDictionary(one => one.Key, one => one.Value));
        return Task.FromResult(node.OnDrain(request));
    }

    public override Task<ListCrashesReply> ListCrashes(ListCrashesRequest request, ServerCallContext context) =>
        Task.FromResult(new ListCrashesReply());

    public override Task<ListActsReply> ListActs(ListActsRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        var reply = new ListActsReply { AgeMs = 12, More = false };
        reply.Acts.AddRange(node.Acts);
        return Task.FromResult(reply);
    }

    public override Task<InitReply> Init(InitRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        return Task.FromResult(node.OnInit(request));
    }

    public override Task<Survivor> GetSurvivor(GetSurvivorRequest request, ServerCallContext context) =>
        Task.FromResult(node.Survivor);

    public override Task<PlanRecoveryReply> PlanRecovery(PlanRecoveryRequest request, ServerCallContext context) =>
        Task.FromResult(node.OnPlan(request));

    public override Task<RecoverReply> Recover(RecoverRequest request, ServerCallContext context)
    {
        node.Requests.Add(request);
        return Task.FromResult(node.OnRecover(request));
    }

    public override async Task Watch(
        WatchRequest request,
        IServerStreamWriter<WatchUpdate> responseStream,
        ServerCallContext context
    )
    {
        using var dying = node.Dead.Register(() => context.GetHttpContext().Abort());
        var updates = Channel.CreateUnbounded<WatchUpdate>();
        await node.Watches.Writer.WriteAsync(updates.Writer);
        await foreach (var update in updates.Reader.ReadAllAsync(context.CancellationToken))
        {
            await responseStream.WriteAsync(update);
        }
    }
}
