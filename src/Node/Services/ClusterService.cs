using ClusterRas.Node.Commands;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>The API for operators and consoles. Every node answers queries from its own copy of the log.</summary>
internal sealed class ClusterService(
    StatusFeed feed,
    StatusView view,
    CurrentTopology currentTopology,
    TopologyOperations topologies,
    CommandExecutor commands,
    CommandLookup lookup,
    MasterClock masterClock,
    IncidentCommands incidents,
    Drain drain,
    RecoveryOperations recovery,
    MuteOperations mutes,
    DeathQuestions deaths,
    LedgerRpcs ledger,
    Archive.RecordRpcs record,
    Drills drills
) : V1.Cluster.ClusterBase
{
    /// <inheritdoc />
    public override async Task<V1.Status> GetStatus(V1.GetStatusRequest request, ServerCallContext context)
    {
        var status = view.Of(await feed.ReadAsync());
        status.NowUnixMs = (ulong)masterClock.UnixMs;
        return Security.LimitedStatus.For(context.GetHttpContext().Features.Get<Security.Caller>(), status);
    }

    /// <inheritdoc />
    public override Task<V1.ListIncidentsReply> ListIncidents(
        V1.ListIncidentsRequest request,
        ServerCallContext context
    ) => record.ListIncidentsAsync(request, context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.Incident> GetIncident(V1.GetIncidentRequest request, ServerCallContext context) =>
        record.GetIncidentAsync(request.Id, context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.ListCrashesReply> ListCrashes(V1.ListCrashesRequest request, ServerCallContext context) =>
        record.ListCrashesAsync(request, context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.ConfirmDeathReply> ConfirmDeath(
        V1.ConfirmDeathRequest request,
        ServerCallContext context
    ) =>
        deaths.AskAsync(
            currentTopology.Nodes.Monitored(request.NodeName).Id,
            request.MaxAgeMs,
            context.CancellationToken
        );

    /// <inheritdoc />
    public override Task<V1.CloseIncidentReply> CloseIncident(
        V1.CloseIncidentRequest request,
        ServerCallContext context
    ) => incidents.CloseAsync(request, context);

    /// <inheritdoc />
    public override Task<V1.DrillReply> Drill(V1.DrillRequest request, ServerCallContext context) =>
        drills.RunAsync(request, context.CancellationToken);

    /// <inheritdoc />
    public override async Task<V1.TransferReply> Transfer(V1.TransferRequest request, ServerCallContext context)
    {
        var to =
            request.ToNodeName.Length == 0
                ? null
                : currentTopology.Nodes.Server(request.ToNodeName, "only a server can be master");
        var call = commands.Begin(context, request, request.By, request.Why);
        var (after, _) = await commands.RunAsync(call, _ =>
            (CommandPlan)new EntryPayload.HandoverAsked(to?.Id, call.Audit)
        );
        return new V1.TransferReply
        {
            MasterNodeName = after.Master is { } master ? view.Name(master) : "",
            Term = (ulong)after.Term.Value,
        };
    }

    /// <inheritdoc />
    public override async Task<V1.DrainReply> Drain(V1.DrainRequest request, ServerCallContext context)
    {
        var node = currentTopology.Nodes.Server(
            request.NodeName,
            "only servers are drained; for planned work use rasctl maintenance"
        );
        var after = await drain.RunAsync(commands.Begin(context, request, request.By, request.Why), node, request.Off);
        var reply = new V1.DrainReply
        {
            MasterNodeName = after.Master is { } master ? view.Name(master) : "",
            Term = (ulong)after.Term.Value,
        };
        reply.VoterNodeNames.AddRange(
            after.Voters.Select(voter => view.Name(voter.Node)).Order(StringComparer.Ordinal)
        );
        return reply;
    }

    /// <inheritdoc />
    public override Task<V1.MuteReply> Mute(V1.MuteRequest request, ServerCallContext context) =>
        mutes.MuteAsync(request, context);

    /// <inheritdoc />
    public override Task<V1.UnmuteReply> Unmute(V1.UnmuteRequest request, ServerCallContext context) =>
        mutes.UnmuteAsync(request, context);

    /// <inheritdoc />
    public override Task<V1.ListMutesReply> ListMutes(V1.ListMutesRequest request, ServerCallContext context) =>
        mutes.ListAsync(context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.ReleaseActionsReply> ReleaseActions(
        V1.ReleaseActionsRequest request,
        ServerCallContext context
    ) => incidents.ReleaseAsync(request, context);

    /// <inheritdoc />
    public override async Task<V1.DropHandlerReply> DropHandler(
        V1.DropHandlerRequest request,
        ServerCallContext context
    )
    {
        var call = commands.Begin(context, request, request.By, request.Why);
        await commands.RunAsync(call, Prepare);
        return new V1.DropHandlerReply();

        CommandPlan Prepare(NodeStatus status) =>
            status.State.Handlers.ContainsKey(request.Name)
                ? new EntryPayload.HandlerDropped(request.Name) { Audit = call.Audit }
                : throw new RpcException(new(StatusCode.NotFound, $"no handler \"{request.Name}\" on this node"));
    }

    /// <inheritdoc />
    public override Task<V1.GetCommandReply> GetCommand(V1.GetCommandRequest request, ServerCallContext context) =>
        lookup.FindAsync(request, context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.ListActsReply> ListActs(V1.ListActsRequest request, ServerCallContext context) =>
        record.ListAuditEntriesAsync(request, context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.Survivor> GetSurvivor(V1.GetSurvivorRequest request, ServerCallContext context) =>
        recovery.SurvivorAsync();

    /// <inheritdoc />
    public override Task<V1.InitReply> Init(V1.InitRequest request, ServerCallContext context) =>
        recovery.FoundAsync(
            [.. request.WithoutNodeNames.Select(name => currentTopology.Nodes.Server(name, "only servers vote").Id)],
            request.StartEmpty,
            Operators.Sign(request.By, request.Why),
            context.CancellationToken
        );

    /// <inheritdoc />
    public override Task<V1.PlanRecoveryReply> PlanRecovery(
        V1.PlanRecoveryRequest request,
        ServerCallContext context
    ) => Task.FromResult(recovery.Plan(request));

    /// <inheritdoc />
    public override Task<V1.RecoverReply> Recover(V1.RecoverRequest request, ServerCallContext context) =>
        recovery.RecoverAsync(request, Operators.Sign(request.By, request.Why), context.CancellationToken);

    public override Task<V1.GetTopologyReply> GetTopology(V1.GetTopologyRequest request, ServerCallContext context) =>
        topologies.ReadAsync();

    /// <inheritdoc />
    public override Task<V1.ApplyTopologyReply> ApplyTopology(
        V1.ApplyTopologyRequest request,
        ServerCallContext context
    ) => topologies.ApplyAsync(request, commands.Begin(context, request, request.By, request.Why));

    /// <inheritdoc />
    public override Task BackupLedger(
        V1.BackupLedgerRequest request,
        IServerStreamWriter<V1.BackupChunk> responseStream,
        ServerCallContext context
    ) => ledger.BackupAsync(responseStream, context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.VerifyLedgerReply> VerifyLedger(
        V1.VerifyLedgerRequest request,
        ServerCallContext context
    ) => ledger.VerifyAsync();

    /// <inheritdoc />
    public override async Task Watch(
        V1.WatchRequest request,
        IServerStreamWriter<V1.WatchUpdate> responseStream,
        ServerCallContext context
    )
    {
        var watcher = new Watcher(view, (int)Math.Min(request.ClosedIncidents, Archive.RecordRpcs.CountMax));
        var restarts = feed.Restarts;
        await foreach (var status in feed.WatchAsync(context.CancellationToken))
        {
            if (feed.Restarts != restarts)
            {
                // A new core applies the log again, which would look like news. The client starts over instead.
                throw new CoreRestartedException();
            }

            foreach (var update in watcher.Changes(status))
            {
                await responseStream.WriteAsync(update);
            }
        }
    }
}
