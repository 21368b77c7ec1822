using ClusterRas.Codec;
using ClusterRas.Protocol;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Transport.Grpc;

/// <summary>Takes frames from a link's queue and writes them to its newest connection, each lane by itself.</summary>
/// <remarks>Frames become bytes only now, so that their durations have aged while they waited.</remarks>
internal sealed class LinkPump(GrpcLink link, LinkSession session)
{
    private ulong transfers;

    /// <summary>Beats and events; done when the queue is complete and empty.</summary>
    public async Task RunAsync()
    {
        while (await session.Queue.TakeAsync(CancellationToken.None) is { } frame)
        {
            while (session.Current is { } connection)
            {
                if (ToWire(frame) is not { } wire || await connection.WriteAsync(new V1.LinkFrame { Frame = wire }))
                {
                    break;
                }
            }
        }
    }

    /// <summary>Bulk; done when the queue is complete and empty.</summary>
    public async Task RunBulkAsync()
    {
        while (await session.Queue.TakeBulkAsync(CancellationToken.None) is { } frame)
        {
            var bytes = FrameCodec.Encode(frame, link.Now);
            if (bytes.Length > CodecLimits.BulkBytesMax)
            {
                link.Dropped($"bulk frame of {bytes.Length} bytes");
                continue;
            }

            while (session.Current is { } connection)
            {
                connection.Bulk.IsSending = true;
                var isThrough = await WriteAsync(connection, bytes);
                connection.Bulk.IsSending = false;
                if (isThrough)
                {
                    break;
                }
            }
        }
    }

    private V1.Frame? ToWire(Frame frame)
    {
        var now = link.Now;
        if (link.StaleFor(frame, now) is { } age)
        {
            // This process was stopped and has woken up: somebody else may be the master by now.
            link.DroppedStale(age);
            return null;
        }

        var wire = FrameCodec.ToWire(frame, now);
        var size = wire.CalculateSize();
        if (size > CodecLimits.FrameBytesMax)
        {
            link.Dropped($"frame of {size} bytes");
            return null;
        }

        return wire;
    }

    private async ValueTask<bool> WriteAsync(LinkConnection connection, ReadOnlyMemory<byte> bytes)
    {
        var transfer = ++transfers;
        var pace = new BulkPace();
        for (int offset = 0, length; offset < bytes.Length; offset += length)
        {
            length = Math.Min(pace.PieceBytes, bytes.Length - offset);
            var piece = new V1.BulkPiece
            {
                Transfer = transfer,
                OffsetBytes = (uint)offset,
                TotalBytes = (uint)bytes.Length,
                Data = UnsafeByteOperations.UnsafeWrap(bytes.Slice(offset, length)),
            };
            var left = link.Now;
            if (
                !await connection.WriteBulkAsync(new V1.BulkChunk { Piece = piece })
                || !await connection.Bulk.TakeReceiptAsync()
            )
            {
                return false;
            }

            pace.Note(link.Now - left);
        }

        return true;
    }
}
