using System.Text;
using static System.Buffers.Binary.BinaryPrimitives;

namespace ClusterRas.Sentry;

/// <summary>The frame on both xalarm sockets: id, level, type, a timeval and 8,192 bytes of text.</summary>
public static class AlarmFrame
{
    /// <summary>The size of every frame.</summary>
    public const int Length = 8216;

    private const int TextOffset = 24;

    /// <summary>Encodes an alarm with level "minor" and type "occur", as sysSentry's monitor does.</summary>
    public static byte[] Write(AlarmText alarm, DateTimeOffset time)
    {
        var frame = new byte[Length];
        WriteUInt16LittleEndian(frame, (ushort)alarm.Id);
        frame[2] = frame[3] = 1;
        WriteInt64LittleEndian(frame.AsSpan(8), time.ToUnixTimeSeconds());
        WriteInt64LittleEndian(frame.AsSpan(16), (time.Millisecond * 1000) + time.Microsecond);
        Encoding.ASCII.GetBytes(alarm.Text, frame.AsSpan(TextOffset..^1));
        return frame;
    }

    /// <summary>Decodes a frame; null if its size, id, level or type is one that xalarmd drops.</summary>
    public static AlarmText? Read(ReadOnlySpan<byte> frame)
    {
        if (
            frame.Length != Length
            || ReadUInt16LittleEndian(frame) is < 1001 or > 1128
            || frame[2] is < 1 or > 5
            || frame[3] > 2
        )
        {
            return null;
        }

        var text = frame[TextOffset..];
        var end = text.IndexOf((byte)0);
        return new AlarmText(
            (AlarmId)ReadUInt16LittleEndian(frame),
            Encoding.Latin1.GetString(end < 0 ? text : text[..end])
        );
    }
}
