using ClusterRas.Evidence;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.Power;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources.Kmsg;
using ClusterRas.Protocol;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>Serves the consoles that this node has.</summary>
internal sealed class LocalConsoles(
    NodeOptions options,
    CurrentTopology currentTopology,
    ConsolePorts ports,
    IEvidenceSink sink,
    SysRqAttacher attacher,
    PowerQuery power,
    Vouching vouching,
    MarkerPrinter markers,
    ILoggerFactory logs,
    ConsoleOutput? output = null
) : V1.SerialRelay.SerialRelayBase
{
    private static readonly TimeSpan AuditTimeout = TimeSpan.FromSeconds(15);

    private readonly ILogger log = logs.CreateLogger("serial");

    public static SysRqKey KeyOf(V1.SysRqRequest request) =>
        SysRqKey.Parse(request.Key)
        ?? throw new RpcException(
            new(
                StatusCode.InvalidArgument,
                $"the key must be one of {string.Concat(SysRqKey.All.Select(key => key.Key))}"
            )
        );

    public TopologyNode NodeOf(string name) =>
        currentTopology.Nodes.FindNode(name)
        ?? throw new RpcException(new(StatusCode.NotFound, $"no node {Spelling.Shown(name)} has joined the cluster"));

    public override Task<V1.FindConsoleReply> FindConsole(V1.FindConsoleRequest request, ServerCallContext context) =>
        FindAsync(request, context.CancellationToken);

    public async Task<V1.FindConsoleReply> FindAsync(V1.FindConsoleRequest request, CancellationToken stop)
    {
        var node = NodeOf(request.NodeName);
        if (request.Via.Length == 0)
        {
            return output?.Find(node.Id) is { } buffer ? new() { Found = true, Problem = buffer.Problem } : new();
        }

        try
        {
            if (request.AnyBmc)
            {
                return new() { Found = (await ports.Bmcs.ReadAsync(stop)).Find(node) is not null };
            }

            return new() { Found = await ports.FindAsync(node, request.Via, stop) is not null };
        }
        catch (IOException error)
        {
            return new() { Problem = error.Message };
        }
    }

    public override Task<V1.ConsoleText> RelayRead(V1.ReadConsoleRequest request, ServerCallContext context) =>
        Task.FromResult(Read(request));

    public V1.ConsoleText Read(V1.ReadConsoleRequest request)
    {
        var node = NodeOf(request.NodeName);
        var buffer = output?.Find(node.Id) ?? throw NotHere(node);
        var reply = new V1.ConsoleText
        {
            Location = $"{buffer.Location}, read by {options.Node.Name}",
            Problem = buffer.Problem,
        };
        (reply.Text, reply.Cursor, reply.Gap) = buffer.Read(request.Cursor);
        return reply;
    }

    public override async Task<V1.SysRqReply> RelaySysRq(V1.SysRqRequest request, ServerCallContext context)
    {
        var (node, key, stop) = (NodeOf(request.NodeName), KeyOf(request), context.CancellationToken);
        if (!await ports.ReserveAsync(node.Id, stop))
        {
            throw Refusal($"another operator or the hang policy is sending SysRq to {node.Name}; try again later");
        }

        try
        {
            var port = await ports.FindAsync(node, request.Via, stop) ?? throw NotHere(node);
            var view = await sink.ViewAsync(stop);
            if (ProofRules.WrongBmc(view.State, node.Id, port) is { } wrong)
            {
                throw Refusal(
                    $"nothing was sent to {port.Location}: {wrong}; correct sol_consoles on {options.Node.Name}"
                );
            }

            port = ProofRules.Marked(view, node.Id, port);
            if (key.IsDestructive)
            {
                await AuditAsync("sysrq", request.Key, node, request.By, request.Why, stop);
            }

            var before = await sink.ViewAsync(stop);
            var result = await SysRqSender.SendAsync(port, key, null, stop);
            var reply = new V1.SysRqReply
            {
                Status = StatusOf(result.Outcome),
                Summary = result.Summary,
                Output = result.Output,
                Via = port.Source,
            };
            SerialLog.Sent(log, node.Name, reply.Summary, request.By);
            if (await attacher.AttachAsync(node.Id, before.State, port, result, stop) is { } incident)
            {
                reply.Incident = (ulong)incident.Index.Value;
            }

            return reply;
        }
        catch (IOException error)
        {
            throw Refusal(error.Message);
        }
        finally
        {
            ports.Release(node.Id);
        }
    }

    public override Task<V1.PowerReading> RelayPower(V1.ReadPowerRequest request, ServerCallContext context) =>
        ReadPowerAsync(request, context.CancellationToken);

    public async Task<V1.PowerReading> ReadPowerAsync(V1.ReadPowerRequest request, CancellationToken stop)
    {
        var (bmc, isOn, doubt, isUnverified) = await power.ReadAsync(NodeOf(request.NodeName), stop);
        var reply = new V1.PowerReading
        {
            Bmc = bmc,
            Unverified = isUnverified,
            ConfirmedOff = doubt is null,
            Reason = doubt ?? "",
        };
        if (isOn is { } known)
        {
            reply.On = known;
        }

        return reply;
    }

    public override async Task<V1.VouchReply> RelayVouch(V1.VouchRequest request, ServerCallContext context)
    {
        var kind = request.Console ? AccessKind.Console : AccessKind.Bmc;
        var audit = new AuditDetails(request.By, request.Why, ClusterTime.UnixMs);
        var order = new VouchOrder(kind, audit, request.Withdraw, request.Force);
        try
        {
            var target = await vouching.RunAsync(NodeOf(request.NodeName), order, context.CancellationToken);
            return new() { Target = target };
        }
        catch (IOException error)
        {
            throw Refusal(error.Message);
        }
    }

    public override async Task<V1.PrintMarkerReply> PrintMarker(
        V1.PrintMarkerRequest request,
        ServerCallContext context
    ) => new() { Problem = await markers.PrintAsync(context.CancellationToken) ?? "" };

    public override async Task RelayAttach(
        IAsyncStreamReader<V1.ConsoleInput> requestStream,
        IServerStreamWriter<V1.ConsoleBytes> responseStream,
        ServerCallContext context
    )
    {
        if (await requestStream.MoveNext(context.CancellationToken))
        {
            await AttachAsync(requestStream, responseStream, context.CancellationToken);
        }
    }

    /// <param name="input">Positioned at its first message.</param>
    public async Task AttachAsync(
        IAsyncStreamReader<V1.ConsoleInput> input,
        IServerStreamWriter<V1.ConsoleBytes> replies,
        CancellationToken stop
    )
    {
        var (node, buffer) = (NodeOf(input.Current.NodeName), new byte[4096]);
        try
        {
            var port = await ports.FindAsync(node, AttachmentSources.Conman, stop) ?? throw NotHere(node);
            await AuditAsync("console", "attach", node, input.Current.By, input.Current.Why, stop);
            await using var session = await port.OpenAsync(stop);
            await replies.WriteAsync(new(), stop);
            await TerminalPump.RunAsync(
                input,
                (typed, token) => session.WriteAsync(typed.Data.Memory, afterBreak: false, token).AsTask(),
                async token =>
                    await session.ReadAsync(buffer, token) is > 0 and var count
                        ? new V1.ConsoleBytes { Data = ByteString.CopyFrom(buffer, 0, count) }
                        : throw Refusal($"{port.Location} closed the connection"),
                replies,
                stop
            );
        }
        catch (IOException error)
        {
            throw Refusal(error.Message);
        }
    }

    private static V1.SysRqStatus StatusOf(SysRqOutcome outcome) =>
        outcome switch
        {
            SysRqOutcome.Confirmed => V1.SysRqStatus.Confirmed,
            SysRqOutcome.Disabled => V1.SysRqStatus.Disabled,
            SysRqOutcome.Unsupported => V1.SysRqStatus.Unsupported,
            _ => V1.SysRqStatus.NoEcho,
        };

    private static RpcException Refusal(string reason) => new(new(StatusCode.FailedPrecondition, reason));

    private RpcException NotHere(TopologyNode node) =>
        new(new(StatusCode.NotFound, $"{options.Node.Name} does not have the serial console of {node.Name}"));

    private async Task AuditAsync(
        string action,
        string detail,
        TopologyNode node,
        string by,
        string why,
        CancellationToken stop
    )
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(AuditTimeout);
        string? refusal;
        try
        {
            var audit = new AuditDetails(by, why, ClusterTime.UnixMs);
            refusal = await sink.AuditAsync(action, node.Id, detail, audit, timeout.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            refusal = "no master answered; use conman or ipmitool directly";
        }

        if (refusal is not null)
        {
            throw Refusal($"nothing was sent, because it could not be audited: {refusal}");
        }
    }
}
