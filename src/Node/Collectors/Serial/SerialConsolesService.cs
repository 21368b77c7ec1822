using System.Collections.Concurrent;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Collectors.Serial;

/// <summary>Takes operators' requests to the node that has the console.</summary>
internal sealed class SerialConsolesService(LocalConsoles local, ConsoleLocator locator)
    : V1.SerialConsoles.SerialConsolesBase
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PowerTimeout = TimeSpan.FromSeconds(70);

    // So that a polling reader does not search the cluster each time.
    private readonly ConcurrentDictionary<string, V1.SerialRelay.SerialRelayClient> readFrom = new();

    public override Task<V1.ConsoleText> ReadConsole(V1.ReadConsoleRequest request, ServerCallContext context) =>
        ReadAsync(request, context.CancellationToken);

    public async Task<V1.ConsoleText> ReadAsync(V1.ReadConsoleRequest request, CancellationToken stop)
    {
        var peer = readFrom.GetValueOrDefault(request.NodeName)
            ?? (await locator.FindAsync(request.NodeName, [""], stop)).Peer;
        if (peer is null)
        {
            return local.Read(request);
        }

        V1.ConsoleText? reply = null;
        try
        {
            return reply = await peer.RelayReadAsync(
                request,
                deadline: DateTime.UtcNow + ReadTimeout,
                cancellationToken: stop
            );
        }
        catch (RpcException error) when (error.StatusCode != StatusCode.NotFound)
        {
            throw new RpcException(new(StatusCode.Unavailable, "the node that follows this console does not answer"));
        }
        finally
        {
            _ = reply is { Problem: "" }
                ? readFrom.TryAdd(request.NodeName, peer)
                : readFrom.TryRemove(request.NodeName, out _);
        }
    }

    public override Task<V1.SysRqReply> SendSysRq(V1.SysRqRequest request, ServerCallContext context) =>
        LocalConsoles.KeyOf(request).IsDestructive
            ? throw new RpcException(
                new(StatusCode.InvalidArgument, $"the key {request.Key} is destructive; use SendDestructiveSysRq")
            )
            : SendDestructiveSysRq(request, context);

    public override async Task<V1.SysRqReply> SendDestructiveSysRq(V1.SysRqRequest request, ServerCallContext context)
    {
        _ = LocalConsoles.KeyOf(request);
        string[] ways = request.Via switch
        {
            "" => [AttachmentSources.Conman, AttachmentSources.Ipmi],
            AttachmentSources.Conman or AttachmentSources.Ipmi => [request.Via],
            _ => throw new RpcException(new(StatusCode.InvalidArgument, "via must be conman, ipmi or empty")),
        };
        (request.By, request.Why, _) = Commands.Operators.Sign(request.By, request.Why);
        (var peer, request.Via) = await locator.FindAsync(request.NodeName, ways, context.CancellationToken);
        return peer is null
            ? await local.RelaySysRq(request, context)
            : await peer.RelaySysRqAsync(request, cancellationToken: context.CancellationToken);
    }

    public override Task<V1.PowerReading> ReadPower(V1.ReadPowerRequest request, ServerCallContext context) =>
        ReadPowerAsync(request, context.CancellationToken);

    public async Task<V1.PowerReading> ReadPowerAsync(V1.ReadPowerRequest request, CancellationToken stop)
    {
        var node = local.NodeOf(request.NodeName);
        try
        {
            var (peer, _) = await locator.FindAsync(node.Name, [AttachmentSources.Ipmi], stop, anyBmc: true);
            return peer is null
                ? await local.ReadPowerAsync(request, stop)
                : await peer.RelayPowerAsync(
                    request,
                    deadline: DateTime.UtcNow + PowerTimeout,
                    cancellationToken: stop
                );
        }
        catch (RpcException error)
        {
            return new()
            {
                Reason =
                    error.StatusCode == StatusCode.NotFound
                        ? error.Status.Detail
                        : $"the node that has this BMC gave no answer ({error.StatusCode})",
            };
        }
    }

    public override async Task<V1.VouchReply> Vouch(V1.VouchRequest request, ServerCallContext context)
    {
        var stop = context.CancellationToken;
        string[] ways = request.Console ? [AttachmentSources.Conman, AttachmentSources.Ipmi] : [AttachmentSources.Ipmi];
        (request.By, request.Why, _) = Commands.Operators.Sign(request.By, request.Why);
        var (peer, _) = await locator.FindAsync(request.NodeName, ways, stop, anyBmc: !request.Console);
        return peer is null
            ? await local.RelayVouch(request, context)
            : await peer.RelayVouchAsync(request, cancellationToken: stop);
    }

    public override async Task AttachConsole(
        IAsyncStreamReader<V1.ConsoleInput> requestStream,
        IServerStreamWriter<V1.ConsoleBytes> responseStream,
        ServerCallContext context
    )
    {
        var stop = context.CancellationToken;
        if (!await requestStream.MoveNext(stop))
        {
            return;
        }

        var first = requestStream.Current;
        (first.By, first.Why, _) = Commands.Operators.Sign(first.By, first.Why);
        var (peer, _) = await locator.FindAsync(first.NodeName, [AttachmentSources.Conman], stop);
        if (peer is null)
        {
            await local.AttachAsync(requestStream, responseStream, stop);
            return;
        }

        using var call = peer.RelayAttach(cancellationToken: stop);
        await TerminalPump.RunAsync(
            requestStream,
            call.RequestStream.WriteAsync,
            async token => await call.ResponseStream.MoveNext(token) ? call.ResponseStream.Current : null,
            responseStream,
            stop
        );
    }
}
