using System.Threading.Channels;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport;

/// <summary>Loops a node's frames back to itself, through the same codec, thread pool and sink as its peers' frames.</summary>
/// <remarks>
/// A starved CPU, pool or loop delays these frames as it does the peers', which lets the node tell its own stall from a peer's failure. No
/// socket is used. One would fail with its rail, and the node could then never declare a peer unresponsive.
/// </remarks>
public sealed class SelfRoute(Func<Instant> clock)
{
    /// <summary>Beyond this many queued frames the oldest is dropped, since newer ones supersede it.</summary>
    private const int UnderwayMax = 16;

    private readonly Channel<(LinkId Link, byte[] Bytes)> underway = Channel.CreateBounded<(LinkId, byte[])>(
        new BoundedChannelOptions(UnderwayMax) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true }
    );

    /// <summary>Queues a frame, and neither blocks nor throws.</summary>
    public SendOutcome Send(LinkId link, Frame frame) =>
        underway.Writer.TryWrite((link, FrameCodec.Encode(frame, clock()))) ? SendOutcome.Queued : SendOutcome.LinkDown;

    /// <summary>Delivers the queued frames until stopped.</summary>
    public async Task RunAsync(ITransportSink sink, CancellationToken stop)
    {
        try
        {
            await foreach (var (link, bytes) in underway.Reader.ReadAllAsync(stop))
            {
                if (FrameCodec.TryDecode(bytes, clock(), out var frame, out var _))
                {
                    await sink.ArrivedAsync(link, frame, stop);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The transport is stopping.
        }
    }
}
