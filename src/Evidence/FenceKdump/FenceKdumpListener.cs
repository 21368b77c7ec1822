using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.FenceKdump;

/// <summary>Receives the packets of fence_kdump_send, whose only identity is their source address.</summary>
/// <param name="count">Counts packets by what became of them.</param>
public sealed class FenceKdumpListener(IEvidenceSink sink, PendingEvidence pending, Action<string> count)
{
    private const int PacketsPerSecond = 1000;

    private readonly SenderAddresses senders = new(Dns.GetHostAddresses);

    /// <summary>The magic number and version 1, in the sender's byte order.</summary>
    public static bool IsPacket(ReadOnlySpan<byte> datagram) =>
        datagram.Length == 8
        && BinaryPrimitives.ReadUInt64BigEndian(datagram) is 0x402A301B_01000000 or 0x1B302A40_00000001;

    /// <summary>Reads a bound socket until cancelled.</summary>
    public async Task RunAsync(Socket socket, CancellationToken stop)
    {
        var buffer = new byte[16];
        var any = socket.LocalEndPoint!;
        var seen = new HashSet<NodeId>();
        ClusterView? status = null;
        var (secondEnds, packets) = (0L, 0);
        while (true)
        {
            var received = await socket.ReceiveFromAsync(buffer, any, stop);
            if (++packets > PacketsPerSecond && secondEnds - Environment.TickCount64 is > 0 and var leftMs)
            {
                // The kernel drops the excess at no cost to rasd.
                count("throttled");
                await Task.Delay((int)leftMs, stop);
            }

            if (Environment.TickCount64 >= secondEnds)
            {
                (secondEnds, packets, status) = (Environment.TickCount64 + 1000, 0, null);
                seen.Clear();
            }

            if (!IsPacket(buffer.AsSpan(0, received.ReceivedBytes)))
            {
                count("malformed");
                continue;
            }

            status ??= await sink.ViewAsync(stop);
            var address = ((IPEndPoint)received.RemoteEndPoint).Address;
            address = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
            var sender = await senders.FindAsync(status.Nodes, address, stop);
            count(sender is null ? "unknown_sender" : "received");
            if (sender is { } node && seen.Add(node))
            {
                pending.Add(status, node, Describe(address));
            }
        }
    }

    private static Attachment Describe(IPAddress address) =>
        new(
            AttachmentTypes.CrashKernel,
            AttachmentSources.FenceKdump,
            DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
            "The crash kernel is running"
        )
        {
            Location = address.ToString(),
            IsUnauthenticated = true,
        };
}
