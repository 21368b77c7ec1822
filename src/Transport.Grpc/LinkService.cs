using ClusterRas.Wire.V1;
using Grpc.Core;
using Status = Grpc.Core.Status;

namespace ClusterRas.Transport.Grpc;

/// <summary>The listening side of <see cref="GrpcTransport"/>; the host maps it on all the node's addresses.</summary>
public sealed class LinkService : Link.LinkBase
{
    private readonly GrpcTransport transport;

    internal LinkService(GrpcTransport transport)
    {
        this.transport = transport;
    }

    /// <inheritdoc />
    public override async Task Open(
        IAsyncStreamReader<LinkFrame> requestStream,
        IServerStreamWriter<LinkFrame> responseStream,
        ServerCallContext context
    )
    {
        var opening = (await FirstAsync(requestStream, context))?.Opening;
        var link = LinkOf(opening, context, out var named);
        var offer = transport.Beats.NewOffer(link.Id.Die);
        using var ciphers = new DatagramCiphers(offer, context.RequestHeaders);
        var connection = new AcceptedConnection(named, ciphers, responseStream, context);
        link.BeginBeats(named.BeatKey);
        if (!await link.TryAdmitAsync(connection, AnswerAsync))
        {
            throw Refused(context, StatusCode.Unavailable, "the link is being closed");
        }

        await connection.RunAsync(link, requestStream);

        async Task AnswerAsync()
        {
            await context.WriteResponseHeadersAsync(offer);
            await responseStream.WriteAsync(new LinkFrame { Opening = AnswerTo(named, transport.Beats.KeyFor(link)) });
        }
    }

    /// <inheritdoc />
    public override async Task Bulk(
        IAsyncStreamReader<BulkChunk> requestStream,
        IServerStreamWriter<BulkChunk> responseStream,
        ServerCallContext context
    )
    {
        var opening = (await FirstAsync(requestStream, context))?.Opening;
        var link = LinkOf(opening, context, out var named);
        if (link.FindAccepted(named.Connection) is not { } connection || !await connection.Admitted)
        {
            throw Refused(context, StatusCode.FailedPrecondition, $"no connection {named.Connection} is open");
        }

        await responseStream.WriteAsync(new BulkChunk { Opening = AnswerTo(named, beatKey: 0) });
        if (!await connection.RunBulkAsync(link, requestStream, responseStream, context))
        {
            throw Refused(context, StatusCode.FailedPrecondition, $"connection {named.Connection} has its bulk stream");
        }
    }

    private async Task<T?> FirstAsync<T>(IAsyncStreamReader<T> reader, ServerCallContext context)
        where T : class
    {
        using var within = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        within.CancelAfter(transport.Options.OpenWithin);
        try
        {
            return await reader.MoveNext(within.Token) ? reader.Current : null;
        }
        catch (OperationCanceledException) when (!context.CancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private GrpcLink LinkOf(LinkOpening? opening, ServerCallContext context, out LinkOpening named)
    {
        if (opening is null)
        {
            throw Refused(context, StatusCode.FailedPrecondition, "the stream does not begin with its opening");
        }

        if (transport.Options.Security?.Refusal(context, opening.FromNode) is { } denied)
        {
            throw Refused(context, StatusCode.PermissionDenied, denied);
        }

        named = opening;
        return transport.TryFind(opening, out var link, out var refusal)
            ? link
            : throw Refused(
                context,
                transport.IsRunning ? StatusCode.FailedPrecondition : LinkFailure.NobodyListens,
                refusal
            );
    }

    private LinkOpening AnswerTo(LinkOpening opening, ulong beatKey) =>
        new()
        {
            FromNode = (uint)transport.Self.Value,
            ToNode = opening.FromNode,
            Die = opening.Die,
            Connection = opening.Connection,
            BeatKey = beatKey,
        };

    private RpcException Refused(ServerCallContext context, StatusCode code, string reason)
    {
        transport.Log.StreamRefused(context.Peer, reason);
        return new RpcException(new Status(code, reason));
    }
}
