using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Wire.V1;
using Frame = ClusterRas.Protocol.Frame;
using TransportKind = ClusterRas.Fabric.TransportKind;

namespace ClusterRas.Transport.Grpc;

/// <summary>Sends a node's heartbeats to itself over UDP, so that they wait in the same socket buffer as those of its peers.</summary>
internal sealed class SelfLane(NodeId self, GrpcTransport transport)
{
    private readonly LinkId id = new(self, new Die(0), TransportKind.Grpc);
    private readonly BeatLane lane = new(transport.Options, self);

    /// <summary>Call this after trying to open the heartbeat sockets.</summary>
    public void Begin()
    {
        var key = transport.Beats.KeyFor(id.Die, lane, Take);
        if (key != 0)
        {
            lane.Begin(transport.Beats.Of(id.Die), transport.Options.HeartbeatSockets[id.Die.Value], key);
        }
    }

    /// <summary>Returns false if datagrams are not known to loop back yet. A heartbeat then sends a probe instead.</summary>
    public bool TrySend(Frame frame) => lane.TrySend(frame);

    private ValueTask Take(Beat beat) =>
        lane.TryNote(beat)
        && beat.Frame is { } sent
        && FrameCodec.TryFromWire(sent, transport.Options.Clock(), out var frame, out _)
            ? transport.Sink.ArrivedAsync(id, frame, transport.Ending)
            : ValueTask.CompletedTask;
}
