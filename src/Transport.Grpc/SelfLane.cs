using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Wire.V1;
using Frame = ClusterRas.Protocol.Frame;
using TransportKind = ClusterRas.Fabric.TransportKind;

namespace ClusterRas.Transport.Grpc;

/// <summary>A node's heartbeats to itself as datagrams: they wait at the door where those of its peers wait.</summary>
internal sealed class SelfLane(NodeId self, GrpcTransport transport)
{
    private readonly LinkId id = new(self, new Die(0), TransportKind.Grpc);
    private readonly BeatLane lane = new(transport.Options, self);

    /// <summary>The doors are open now, or are not.</summary>
    public void Begin()
    {
        var key = transport.Beats.KeyFor(id.Die, lane, Take);
        if (key != 0)
        {
            lane.Begin(transport.Beats.Of(id.Die), transport.Options.HeartbeatSockets[id.Die.Value], key);
        }
    }

    /// <returns>False: datagrams do not come back; this one has asked.</returns>
    public bool TrySend(Frame frame) => lane.TrySend(frame);

    private ValueTask Take(Beat beat) =>
        lane.TryNote(beat)
        && beat.Frame is { } sent
        && FrameCodec.TryFromWire(sent, transport.Options.Clock(), out var frame, out _)
            ? transport.Sink.ArrivedAsync(id, frame, transport.Ending)
            : ValueTask.CompletedTask;
}
