using System.Security.Cryptography;
using System.Text;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Harness.Agents;

/// <summary>The datagrams of one synthetic panic, in the format of docs/internals/kernel-module.md.</summary>
internal sealed class PanicDatagrams
{
    public const int PieceLength = 1024;
    public const int DatagramLengthMax = HeaderLength + PieceLength + MacLength;

    private const int HeaderLength = 72;
    private const int MacLength = HMACSHA256.HashSizeInBytes;
    private const string Filler = "[    1.000000] synthetic agent: this line fills the kernel log\n";
    private const string Crash = """
        [  100.000000] Kernel panic - not syncing: synthetic panic
        [  100.000001] CPU: 0 PID: 1 Comm: synthetic Not tainted 6.1.0-synthetic #1
        [  100.000002] Call Trace:
        [  100.000003]  <TASK>
        [  100.000004]  dump_stack_lvl+0x44/0x5c
        [  100.000005]  panic+0x118/0x2f4
        [  100.000006]  synthetic_fault+0x16/0x20
        [  100.000007]  synthetic_write+0x24/0x40
        [  100.000008]  vfs_write+0xc4/0x3e0
        [  100.000009]  </TASK>

        """;

    private readonly SyntheticAgent agent;
    private readonly byte[] eventId = RandomNumberGenerator.GetBytes(16);
    private readonly byte[] log;

    // Signed beforehand, because real kernels do not take that time from the servers.
    private readonly Dictionary<int, byte[]> pieceMacs;
    private int sequence;

    /// <param name="logKib">The size of the kernel log that ends in a stack trace; 0: none.</param>
    public PanicDatagrams(SyntheticAgent agent, int logKib)
    {
        this.agent = agent;

        // Servers store equal texts once, and no two real logs are equal.
        var crash = Crash.Replace("PID: 1 ", $"PID: {ReadUInt32BigEndian(eventId)} ", StringComparison.Ordinal);
        var text = string.Concat(
            Enumerable.Repeat(Filler, Math.Max(0, (logKib * 1024) - crash.Length) / Filler.Length)
        );
        log = logKib == 0 ? [] : Encrypt(Encoding.ASCII.GetBytes(text + crash));
        pieceMacs = agent.Servers.ToDictionary(server => server.Node, server => SignPieces(server.Node));
    }

    private enum Type : byte
    {
        Report = 1,
        Ack = 2,
        Receipt = 3,
        Piece = 4,
    }

    public int PieceCount => (log.Length + PieceLength - 1) / PieceLength;

    /// <summary>The node that an unverified datagram is about; null: it is too short.</summary>
    public static int? VictimOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= HeaderLength + MacLength ? ReadInt32BigEndian(bytes[8..]) : null;

    public byte[] Report(int witness, int remainingMs) =>
        Signed(Type.Report, witness, "synthetic panic"u8, remainingMs);

    public byte[] Receipt(int witness, int remainingMs) => Signed(Type.Receipt, witness, [], remainingMs);

    /// <summary>Writes one piece of the log into the buffer, and returns that part of it.</summary>
    public Span<byte> Piece(int witness, int index, Span<byte> buffer)
    {
        var datagram = WritePiece(witness, index, buffer);
        pieceMacs[witness].AsSpan(index * MacLength, MacLength).CopyTo(datagram[^MacLength..]);
        return datagram;
    }

    /// <summary>Null: it is no signed ack of this panic.</summary>
    public (int Witness, long Incident, bool HasLog)? ReadAck(ReadOnlySpan<byte> bytes) =>
        bytes[5] == (byte)Type.Ack
        && bytes[32..48].SequenceEqual(eventId)
        && bytes[^MacLength..].SequenceEqual(HMACSHA256.HashData(agent.KernelKey, bytes[..^MacLength]))
            ? (ReadInt32BigEndian(bytes[12..]), ReadInt64BigEndian(bytes[64..]), (bytes[7] & 4) != 0)
            : null;

    private byte[] SignPieces(int witness)
    {
        using var hmac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, agent.KernelKey);
        var macs = new byte[PieceCount * MacLength];
        Span<byte> buffer = stackalloc byte[DatagramLengthMax];
        for (var index = 0; index < PieceCount; index++)
        {
            hmac.AppendData(WritePiece(witness, index, buffer)[..^MacLength]);
            hmac.GetHashAndReset(macs.AsSpan(index * MacLength));
        }

        return macs;
    }

    private Span<byte> WritePiece(int witness, int index, Span<byte> buffer)
    {
        var body = log.AsSpan(index * PieceLength, Math.Min(log.Length - (index * PieceLength), PieceLength));
        var datagram = buffer[..(HeaderLength + body.Length + MacLength)];
        Write(datagram, Type.Piece, witness, body, index, log.Length, 0);
        return datagram;
    }

    private byte[] Signed(Type type, int witness, ReadOnlySpan<byte> body, int remainingMs)
    {
        var datagram = new byte[HeaderLength + body.Length + MacLength];
        Write(datagram, type, witness, body, ++sequence, agent.PanicWindowMs, remainingMs);
        HMACSHA256.HashData(agent.KernelKey, datagram.AsSpan(..^MacLength), datagram.AsSpan(^MacLength..));
        return datagram;
    }

    private void Write(
        Span<byte> bytes,
        Type type,
        int witness,
        ReadOnlySpan<byte> body,
        int number,
        int whole,
        int remaining
    )
    {
        const byte panic = 4;
        const byte waits = 1;
        "\0RAS\u0001"u8.CopyTo(bytes);
        (bytes[5], bytes[6], bytes[7]) = ((byte)type, panic, waits);
        WriteInt32BigEndian(bytes[8..], agent.Node);
        WriteInt32BigEndian(bytes[12..], witness);
        WriteUInt128BigEndian(bytes[16..], agent.Boot);
        eventId.CopyTo(bytes[32..]);
        WriteUInt16BigEndian(bytes[48..], (ushort)agent.BootCounter);
        WriteUInt16BigEndian(bytes[50..], (ushort)body.Length);
        WriteInt32BigEndian(bytes[52..], number);
        WriteInt32BigEndian(bytes[56..], whole);
        WriteInt32BigEndian(bytes[60..], remaining);
        WriteInt64BigEndian(bytes[64..], 0);
        body.CopyTo(bytes[HeaderLength..]);
    }

    private byte[] Encrypt(byte[] text)
    {
        const int block = 16;
        var counters = new byte[(text.Length + block - 1) / block * block];
        for (var at = 0; at < counters.Length; at += block)
        {
            eventId.CopyTo(counters, at);
            WriteInt32BigEndian(counters.AsSpan(at + 12), at / block);
        }

        using var aes = Aes.Create();
        aes.Key = HMACSHA256.HashData(agent.KernelKey, "clusterras log key 1"u8);
        var stream = aes.EncryptEcb(counters, PaddingMode.None);
        for (var at = 0; at < text.Length; at++)
        {
            text[at] ^= stream[at];
        }

        return text;
    }
}
