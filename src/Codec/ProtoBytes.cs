using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Google.Protobuf;

namespace ClusterRas.Codec;

/// <summary>Generated messages to bytes and back; foreign bytes never throw.</summary>
/// <remarks>The parser throws more than it documents: a length near 2 GiB overflows its sums.</remarks>
public static class ProtoBytes
{
    internal static byte[] ToArray(IMessage message)
    {
        var size = message.CalculateSize();
        if (size == 0)
        {
            return [];
        }

        var bytes = new byte[size];
        message.WriteTo(bytes.AsSpan());
        return bytes;
    }

    /// <summary>Writes in one piece; returns how many bytes.</summary>
    internal static int Write(IMessage message, IBufferWriter<byte> output)
    {
        var size = message.CalculateSize();
        if (size > 0)
        {
            message.WriteTo(output.GetSpan(size)[..size]);
            output.Advance(size);
        }

        return size;
    }

    /// <summary>Reads one message, or says why these bytes are none.</summary>
    /// <typeparam name="T">The message.</typeparam>
    public static bool TryParse<T>(
        MessageParser<T> parser,
        ReadOnlySpan<byte> bytes,
        [NotNullWhen(true)] out T? message,
        [NotNullWhen(false)] out string? reason
    )
        where T : class, IMessage<T>
    {
        try
        {
            message = parser.ParseFrom(bytes);
            reason = null;
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            message = null;
            reason = e.Message;
            return false;
        }
    }

    internal static bool TryParse<T>(
        MessageParser<T> parser,
        in ReadOnlySequence<byte> bytes,
        [NotNullWhen(true)] out T? message,
        [NotNullWhen(false)] out string? reason
    )
        where T : class, IMessage<T>
    {
        if (bytes.IsSingleSegment)
        {
            return TryParse(parser, bytes.FirstSpan, out message, out reason);
        }

        try
        {
            message = parser.ParseFrom(bytes);
            reason = null;
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            message = null;
            reason = e.Message;
            return false;
        }
    }
}
