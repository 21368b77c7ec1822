using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace ClusterRas.Daemon.Tests;

/// <summary>Sends the datagrams of one panic as docs/internals/kernel-module.md describes them.</summary>
internal sealed class SimulatedModule(byte[] clusterKey, string cluster, RealNode victim, LifeView boot) : IDisposable
{
    private readonly UdpClient socket = new(new IPEndPoint(Address(victim).Address, 0));
    private readonly byte[] eventId = RandomNumberGenerator.GetBytes(16);
    private readonly byte[] key = HMACSHA256.HashData(
        clusterKey,
        Encoding.ASCII.GetBytes($"clusterras kernel key 1 {cluster} {victim.Node.Id.Value} {boot.Boot} {boot.Tag}")
    );

    private int sequence;

    public int WindowMs { get; set; } = 60_000;

    /// <summary>Byte 7 of a report.</summary>
    public int Flags { get; set; } = 1;

    public byte[] Report(RealNode witness) => Datagram(1, witness, "simulated panic");

    public byte[] Receipt(RealNode witness) => Datagram(3, witness, "");

    public byte[] Probe(RealNode witness) => Datagram(5, witness, "");

    public byte[][] Log(RealNode witness, string text)
    {
        var log = Encoding.UTF8.GetBytes(text);
        var counters = Enumerable
            .Range(0, (log.Length / 16) + 1)
            .Select(block => $"{Convert.ToHexString(eventId[..12])}{block:x8}");
        using var aes = Aes.Create();
        aes.Key = HMACSHA256.HashData(key, "clusterras log key 1"u8);
        var stream = aes.EncryptEcb(Convert.FromHexString(string.Concat(counters)), PaddingMode.None);
        return
        [
            .. log.Zip(stream, (left, right) => (byte)(left ^ right))
                .Chunk(1024)
                .Select((piece, index) => Signed(4, witness, $"{index:x8}{log.Length:x8}{0:x8}", piece)),
        ];
    }

    public void Send(RealNode witness, byte[] datagram) => socket.Send(datagram, Address(witness));

    /// <summary>Waits for a signed ack of this event, or another type of reply, and returns its incident.</summary>
    public async Task<ulong> AckAsync(byte type = 2)
    {
        var ack = (await socket.ReceiveAsync().WaitAsync(RealCluster.Patience)).Buffer;
        ack[5].ShouldBe(type);
        ack[32..48].ShouldBe(eventId);
        ack[72..].ShouldBe(HMACSHA256.HashData(key, ack[..72]));
        return BinaryPrimitives.ReadUInt64BigEndian(ack.AsSpan(64));
    }

    public void Dispose() => socket.Dispose();

    private static IPEndPoint Address(RealNode node) => IPEndPoint.Parse(node.Node.Dies[0].Grpc.ToString());

    private byte[] Datagram(int type, RealNode witness, string message) =>
        Signed(type, witness, $"{++sequence:x8}{WindowMs:x8}{WindowMs:x8}", Encoding.ASCII.GetBytes(message));

    private byte[] Signed(int type, RealNode witness, string numbers, byte[] content)
    {
        var header =
            $"0052415301{type:x2}04{Flags:x2}{victim.Node.Id.Value:x8}{witness.Node.Id.Value:x8}{boot.Boot}{Convert.ToHexString(eventId)}"
            + $"{boot.Tag:x4}{content.Length:x4}{numbers}{0:x16}";
        byte[] body = [.. Convert.FromHexString(header), .. content];
        return [.. body, .. HMACSHA256.HashData(key, body)];
    }
}
