using ClusterRas.Options;
using ClusterRas.Protocol;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>The header of a datagram with one piece of a panicked kernel's log. The other side is native/kmod/log.c.</summary>
/// <param name="LogLength">Of the whole log.</param>
internal readonly record struct LogPiece(KernelEventId Event, int Index, int LogLength)
{
    /// <summary>Of every piece but the last.</summary>
    public const int Length = 1024;

    /// <summary>This many pieces at the end of a log hold an oops and the panic that follows it.</summary>
    public const int TailPieces = 12;

    private const byte Type = 4;

    /// <summary>How many pieces its log has.</summary>
    public int Count => CountOf(LogLength);

    public bool IsInTail => Index + TailPieces >= Count;

    public static int CountOf(int logLength) => (logLength + Length - 1) / Length;

    /// <summary>Reads a piece without checking its signature; null: it is another type of datagram, or malformed.</summary>
    public static LogPiece? Parse(ReadOnlySpan<byte> datagram)
    {
        if (!KernelDatagram.TryReadBody(datagram, out var body) || datagram[5] != Type)
        {
            return null;
        }

        var (index, logLength) = (ReadUInt32BigEndian(datagram[52..]), ReadUInt32BigEndian(datagram[56..]));
        var id = KernelDatagram.ReadEvent(datagram);
        return
            id is { Kind: EventKind.Panic, IsInRange: true }
            && logLength <= ModuleOptions.LogKibMax * 1024
            && body.Length > 0
            && body.Length == Math.Min(Length, logLength - ((long)index * Length))
            ? new(id, (int)index, (int)logLength)
            : null;
    }
}
