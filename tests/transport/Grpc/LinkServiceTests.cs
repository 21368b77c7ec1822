using ClusterRas.Codec;
using ClusterRas.Wire.V1;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Die = ClusterRas.Fabric.Die;
using LinkId = ClusterRas.Fabric.LinkId;
using NodeId = ClusterRas.Fabric.NodeId;
using Status = Grpc.Core.Status;
using TransportKind = ClusterRas.Fabric.TransportKind;

namespace ClusterRas.Transport.Tests;

/// <summary>What the listening side does with strangers: a client made from the proto file alone.</summary>
public sealed class LinkServiceTests
{
    private static readonly LinkOpening FromB = new()
    {
        FromNode = 1,
        ToNode = 0,
        Die = 0,
        Connection = 1,
    };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Opening_ForAnotherNode_IsRefused() =>
        (await RefusalAsync(new LinkFrame { Opening = new LinkOpening(FromB) { ToNode = 5 } })).ShouldBe(
            new Status(StatusCode.FailedPrecondition, "this address belongs to node id 0, not 5; check the topology")
        );

    [Fact]
    public async Task Opening_FromANodeThatCannotBe_IsRefused() =>
        (await RefusalAsync(new LinkFrame { Opening = new LinkOpening(FromB) { FromNode = 77 } })).ShouldBe(
            new Status(StatusCode.FailedPrecondition, "node id 77 or DIE 0 is out of range")
        );

    [Fact]
    public async Task Opening_OnAnUnknownDie_IsRefused() =>
        (
            await RefusalAsync(new LinkFrame { Opening = new LinkOpening(FromB) { Die = 4_000_000_000 } })
        ).StatusCode.ShouldBe(StatusCode.FailedPrecondition);

    [Fact]
    public async Task Opening_WithoutNodes_IsRefused() =>
        (await RefusalAsync(new LinkFrame { Opening = new LinkOpening() })).StatusCode.ShouldBe(
            StatusCode.FailedPrecondition
        );

    [Fact]
    public async Task Stream_WithoutAnOpening_IsRefused() =>
        (await RefusalAsync(new LinkFrame { Frame = new Frame() })).ShouldBe(
            new Status(StatusCode.FailedPrecondition, "the stream does not begin with its opening")
        );

    [Fact]
    public async Task Bulk_WithoutItsConnection_IsRefused()
    {
        await using var pair = new GrpcPair();
        await pair.StartAAsync();
        using var channel = ClusterRas.Wire.DirectChannel.ForAddress($"http://{pair.SocketOfA}");
        using var call = new Link.LinkClient(channel).Bulk(cancellationToken: Stop);

        await call.RequestStream.WriteAsync(new BulkChunk { Opening = FromB }, Stop);

        var failure = await Should.ThrowAsync<RpcException>(async () =>
        {
            while (await call.ResponseStream.MoveNext(Stop)) { }
        });
        failure.StatusCode.ShouldBe(StatusCode.FailedPrecondition);
    }

    [Fact]
    public async Task Frame_ThatNobodyCanRead_IsDroppedAndTheStreamGoesOn()
    {
        await using var pair = new GrpcPair();
        await pair.StartAAsync();
        using var channel = ClusterRas.Wire.DirectChannel.ForAddress($"http://{pair.SocketOfA}");
        using var call = new Link.LinkClient(channel).Open(cancellationToken: Stop);
        await call.RequestStream.WriteAsync(new LinkFrame { Opening = FromB }, Stop);
        (await call.ResponseStream.MoveNext(Stop)).ShouldBeTrue();
        call.ResponseStream.Current.Opening.ShouldBe(
            new LinkOpening
            {
                FromNode = 0,
                ToNode = 1,
                Die = 0,
                Connection = 1,
            }
        );

        await call.RequestStream.WriteAsync(new LinkFrame { Frame = new Frame() }, Stop);
        await call.RequestStream.WriteAsync(new LinkFrame { Opening = FromB }, Stop);
        await call.RequestStream.WriteAsync(new LinkFrame { Frame = new Frame { LinkAck = new LinkAck() } }, Stop);

        var link = new LinkId(new NodeId(1), new Die(0), TransportKind.Grpc);
        await pair.AtA.WaitForFramesAsync(link, 1);
        pair.AtA.All.OfType<Noted.Dropped>().Count(dropped => dropped.Link == link).ShouldBe(2);
    }

    [Fact]
    public async Task Bulk_WaitsForReceipts()
    {
        await using var pair = new GrpcPair();
        await pair.StartAAsync();
        using var channel = ClusterRas.Wire.DirectChannel.ForAddress($"http://{pair.SocketOfA}");
        var opening = FromB;
        using var frames = new Link.LinkClient(channel).Open(cancellationToken: Stop);
        await frames.RequestStream.WriteAsync(new LinkFrame { Opening = opening }, Stop);
        await NextAsync(frames);
        using var bulk = new Link.LinkClient(channel).Bulk(cancellationToken: Stop);
        await bulk.RequestStream.WriteAsync(new BulkChunk { Opening = opening }, Stop);
        await NextAsync(bulk);
        var link = new LinkId(new NodeId(1), new Die(0), TransportKind.Grpc);
        await pair.AtA.WaitForLastAsync(link, open: true);

        pair.A.Send(link, NumberedFrames.Snapshot(1, NumberedFrames.LargeEntry(1, 60_000)));
        (await NextAsync(bulk)).Piece.Data.Length.ShouldBe(512);

        // The receipt for a piece of ours comes before the next of its own.
        var piece = new BulkPiece
        {
            Transfer = 1,
            TotalBytes = 2,
            Data = ByteString.CopyFrom(0),
        };
        await bulk.RequestStream.WriteAsync(new BulkChunk { Piece = piece }, Stop);
        (await NextAsync(bulk)).ContentCase.ShouldBe(BulkChunk.ContentOneofCase.Receipt);
        await bulk.RequestStream.WriteAsync(new BulkChunk { Receipt = new BulkReceipt() }, Stop);

        (await NextAsync(bulk)).Piece.OffsetBytes.ShouldBe(512u);

        static async Task<T> NextAsync<T>(AsyncDuplexStreamingCall<T, T> call)
        {
            (await call.ResponseStream.MoveNext(Stop)).ShouldBeTrue();
            return call.ResponseStream.Current;
        }
    }

    [Fact]
    public async Task Message_LargerThanAllowed_EndsTheConnection()
    {
        await using var pair = new GrpcPair();
        await pair.StartAAsync();
        using var channel = ClusterRas.Wire.DirectChannel.ForAddress($"http://{pair.SocketOfA}");
        using var call = new Link.LinkClient(channel).Open(cancellationToken: Stop);
        await call.RequestStream.WriteAsync(new LinkFrame { Opening = FromB }, Stop);
        await pair.AtA.WaitForLastAsync(new LinkId(new NodeId(1), new Die(0), TransportKind.Grpc), open: true);

        var large = new Frame { Refused = new Refused { Reason = new string('x', CodecLimits.FrameBytesMax + 100) } };
        _ = call.RequestStream.WriteAsync(new LinkFrame { Frame = large }, Stop);

        await pair.AtA.WaitForLastAsync(new LinkId(new NodeId(1), new Die(0), TransportKind.Grpc), open: false);
    }

    private static async Task<Status> RefusalAsync(LinkFrame first)
    {
        await using var pair = new GrpcPair();
        await pair.StartAAsync();
        using var channel = ClusterRas.Wire.DirectChannel.ForAddress($"http://{pair.SocketOfA}");
        using var call = new Link.LinkClient(channel).Open(cancellationToken: Stop);
        await call.RequestStream.WriteAsync(first, Stop);
        var failure = await Should.ThrowAsync<RpcException>(() => call.ResponseStream.MoveNext(Stop));
        pair.AtA.All.ShouldNotContain(one => one is Noted.Opened && one.Link.Peer == new NodeId(1));
        return failure.Status;
    }
}
