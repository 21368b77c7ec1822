using System.Net;
using System.Net.Sockets;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Transport;
using ClusterRas.Transport.Grpc;
using ClusterRas.Wire.V1;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Fuzz;

/// <summary>Sends the input to a member's UDP socket on loopback. Raw bytes never pass a signature or a cipher, and bytes that a
/// peer has sealed arrive unchanged.</summary>
internal sealed class PeerDatagramTarget
{
    private const ulong LaneKey = 7;

    // Instrumented code cannot run before libFuzzer has started.
    private static readonly Lazy<PeerDatagramTarget> Instance = new(() => new());

    private readonly (HeartbeatSocket From, HeartbeatSocket To) plain = (Open(null), Open(null));
    private readonly (HeartbeatSocket From, HeartbeatSocket To) signed = (Open(Sender), Open(Receiver));
    private readonly FrameCipher cipher = FrameCipher.Of(FrameCipher.NewOffer())!;
    private readonly byte[] buffer = new byte[HeartbeatSocket.BytesMax];

    // A signed datagram is accepted only once its sender has seen the receiver's challenge.
    private PeerDatagramTarget()
    {
        signed.To.TrySend(Sender, signed.From.Incoming.LocalEndPoint!.Serialize(), new Beat());
        Receive(signed.From);
    }

    private static NodeId Sender => new(0);

    private static NodeId Receiver => new(1);

    public static IEnumerable<byte[]> Seeds() =>
        [
            new Beat { Key = LaneKey }.ToByteArray(),
            [HeartbeatSocket.UrgentMarker, .. new byte[1 + sizeof(ulong) + FrameCipher.OverheadBytes]],
            [HeartbeatSocket.UrgentMarker, 0, .. new byte[100]],
            .. Samples.Frames.Select(frame => FrameCodec.Encode(frame, Samples.Now)),
        ];

    public static void Run(byte[] input) => Instance.Value.Check(input);

    private void Check(byte[] input)
    {
        foreach (var (from, to) in new[] { plain, signed })
        {
            var address = to.Incoming.LocalEndPoint!.Serialize();
            from.Incoming.SendTo(input, SocketFlags.None, address);
            var (beats, frames) = Receive(to);
            if (frames.Count > 0 || (to == signed.To && beats.Count > 0))
            {
                throw new InvalidOperationException("a datagram that no peer sent was accepted");
            }

            if (
                from.TrySendUrgent(Receiver, address, LaneKey, input, cipher)
                && !(Receive(to).Frames is [var only] && only.SequenceEqual(input))
            )
            {
                throw new InvalidOperationException("a sealed frame did not arrive as it was sent");
            }
        }
    }

    /// <param name="node">Null: without TLS, so that datagrams are not signed.</param>
    private static HeartbeatSocket Open(NodeId? node)
    {
        if (!HeartbeatSocket.TryOpen(new(IPAddress.Loopback, 0), out var socket, out var reason))
        {
            throw new InvalidOperationException(reason);
        }

        if (node is { } self)
        {
            socket.Authenticator = new(
                new PacketKeys(
                    [
                        [.. new byte[32]],
                    ],
                    "fuzz",
                    self
                ),
                new(0),
                NullLogger.Instance
            );
        }

        return socket;
    }

    private (List<Beat> Beats, List<byte[]> Frames) Receive(HeartbeatSocket socket)
    {
        List<Beat> beats = [];
        List<byte[]> frames = [];
        socket.Incoming.Poll(TimeSpan.FromSeconds(10), SelectMode.SelectRead);
        socket.TakeAll(socket.Incoming, buffer, beats, Decrypt, kernels: null);
        return (beats, frames);

        void Decrypt(ulong key, ReadOnlySpan<byte> bytes)
        {
            var frame = new byte[bytes.Length - FrameCipher.OverheadBytes];
            if (cipher.TryOpen(bytes, frame))
            {
                frames.Add(frame);
            }
        }
    }
}
