using ClusterRas.Fabric;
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
    ClusterClient cluster,
    Handover handover,
    Drain drain,
    RecoveryOperations recovery,
    MuteOperations mutes,
    DeathQuestions deaths,
    LedgerRpcs ledger,
    Archive.RecordRpcs record,
    ReportSubmitter submitter
) : V1.Cluster.ClusterBase
{
    private const int ByCharsMax = 128;
    private static readonly TimeSpan HandoverWithin = TimeSpan.FromSeconds(4);

    // Allows for a handover, the promotion of a replacement voter, and the removal.
    private static readonly TimeSpan DrainWithin = TimeSpan.FromSeconds(12);

    /// <inheritdoc />
    public override async Task<V1.Status> GetStatus(V1.GetStatusRequest request, ServerCallContext context) =>
        Security.LimitedStatus.For(
            context.GetHttpContext().Features.Get<Security.Caller>(),
            view.Of(await feed.ReadAsync())
        );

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
    public override async Task<V1.CloseIncidentReply> CloseIncident(
        V1.CloseIncidentRequest request,
        ServerCallContext context
    )
    {
        var (incident, isChange) = await new IncidentClosing(feed, cluster).CloseAsync(
            request.Id,
            Signed(request.By, request.Why),
            context.CancellationToken
        );
        var shown = incident is null
            ? await record.GetIncidentAsync(request.Id, context.CancellationToken)
            : view.Of(incident, (await feed.ReadAsync()).State.KnownIssues);
        return new V1.CloseIncidentReply { Incident = shown, Unchanged = !isChange };
    }

    /// <inheritdoc />
    public override async Task<V1.DrillReply> Drill(V1.DrillRequest request, ServerCallContext context)
    {
        var victim = currentTopology.Nodes.Monitored(request.VictimNodeName);
        var kind = EventsService.Kind(request.Kind);
        var windowMs = EventsService.Window(request.HasWindowMs, request.WindowMs);
        var ending = await submitter.SayAsync(
            kind,
            ReportOrigin.Drill,
            victim.Id,
            null,
            null,
            windowMs,
            null,
            DetailView.Text(request.Text),
            context.CancellationToken
        );
        var reply = new V1.DrillReply();
        if (ending.Answer is { } answer)
        {
            reply.Verdict = (V1.Verdict)answer.Verdict;
            reply.Result = answer.Result;
            if (answer.Incident is { } incident)
            {
                reply.Incident = (ulong)incident.Index.Value;
            }
        }

        if (ending.LeftMs is { } left)
        {
            reply.WindowLeftMs = (ulong)left;
        }

        return reply;
    }

    /// <inheritdoc />
    public override async Task<V1.TransferReply> Transfer(V1.TransferRequest request, ServerCallContext context)
    {
        var to =
            request.ToNodeName.Length == 0
                ? null
                : currentTopology.Nodes.Server(request.ToNodeName, "only a server can be master");
        var (refusal, after) = await handover.MoveAsync(
            to?.Id,
            Signed(request.By, request.Why),
            HandoverWithin,
            context.CancellationToken
        );
        if (refusal.Length > 0)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, refusal));
        }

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
        var (refusal, after) = await drain.AskAsync(
            node.Id,
            request.Off,
            Signed(request.By, request.Why),
            DrainWithin,
            context.CancellationToken
        );
        if (refusal.Length > 0)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, refusal));
        }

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
    public override Task<V1.MuteReply> Mute(V1.MuteRequest request, ServerCallContext context)
    {
        var mute = request.Mute ?? new V1.Mute();
        if (mute is { Maintenance: true, NodeName: "" } && !request.AllNodes)
        {
            const string Refusal = "the host list is empty; for the whole cluster, use rasctl maintenance --all";
            throw new RpcException(new Status(StatusCode.InvalidArgument, Refusal));
        }

        return mutes.MuteAsync(mute, Signed(mute.By, mute.Why), context.CancellationToken);
    }

    /// <inheritdoc />
    public override Task<V1.UnmuteReply> Unmute(V1.UnmuteRequest request, ServerCallContext context) =>
        mutes.UnmuteAsync(request.Id, request.Hosts, Signed(request.By, request.Why), context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.ListMutesReply> ListMutes(V1.ListMutesRequest request, ServerCallContext context) =>
        mutes.ListAsync(context.CancellationToken);

    /// <inheritdoc />
    public override Task<V1.ReleaseActionsReply> ReleaseActions(
        V1.ReleaseActionsRequest request,
        ServerCallContext context
    ) => new HoldRpcs(feed, cluster).ReleaseAsync(request, Signed(request.By, request.Why), context.CancellationToken);

    /// <inheritdoc />
    public override async Task<V1.DropHandlerReply> DropHandler(
        V1.DropHandlerRequest request,
        ServerCallContext context
    )
    {
        var status = await feed.ReadAsync();
        if (!status.State.Handlers.ContainsKey(request.Name))
        {
            throw new RpcException(new Status(StatusCode.NotFound, $"no handler \"{request.Name}\" on this node"));
        }

        var drop = new EntryPayload.HandlerDropped(request.Name) { Audit = Signed(request.By, request.Why) };
        await cluster.CommitOrThrowAsync(drop, context.CancellationToken);

        return new V1.DropHandlerReply();
    }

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
            Signed(request.By, request.Why),
            context.CancellationToken
        );

    /// <inheritdoc />
    public override Task<V1.PlanRecoveryReply> PlanRecovery(
        V1.PlanRecoveryRequest request,
        ServerCallContext context
    ) => Task.FromResult(recovery.Plan(request));

    /// <inheritdoc />
    public override Task<V1.RecoverReply> Recover(V1.RecoverRequest request, ServerCallContext context) =>
        recovery.RecoverAsync(request, Signed(request.By, request.Why), context.CancellationToken);

    public override Task<V1.GetTopologyReply> GetTopology(V1.GetTopologyRequest request, ServerCallContext context) =>
        topologies.ReadAsync();

    /// <inheritdoc />
    public override Task<V1.ApplyTopologyReply> ApplyTopology(
        V1.ApplyTopologyRequest request,
        ServerCallContext context
    ) => topologies.ApplyAsync(request, Signed(request.By, request.Why), context.CancellationToken);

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

    /// <summary>
    /// Builds audit details exactly as the log will store them, because a committed proposal is recognized by comparing them.
    /// </summary>
    internal static AuditDetails Signed(string by, string why) => new(By(by), FreeText.Clip(why), ClusterTime.UnixMs);

    private static string By(string given) =>
        Security.Caller.AuditName ?? (given.Length is > 0 and <= ByCharsMax ? given : "operator");
}
