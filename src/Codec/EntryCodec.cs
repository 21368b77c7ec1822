using System.Diagnostics.CodeAnalysis;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Log entries as bytes: the same bytes on every node, since they are hashed and passed on.</summary>
/// <remarks>Source: proto/clusterras/v1/log.proto.</remarks>
public static class EntryCodec
{
    /// <summary>What the hash chain goes over. Unknown payloads give back the bytes that came.</summary>
    public static byte[] EncodePayload(EntryPayload payload) => EncodeDated(payload, null, 0);

    /// <summary>A payload with its entry's time and skipped indexes, as logs store it.</summary>
    public static byte[] EncodeDated(EntryPayload payload, long? unixMs, long skipped)
    {
        if (payload is EntryPayload.Unknown unknown)
        {
            return unknown.Bytes.AsSpan().ToArray();
        }

        var wire = PayloadWriter.Write(payload);
        (wire.UnixMs, wire.Skipped) = ((ulong)(unixMs ?? 0), (ulong)skipped);
        return ProtoBytes.ToArray(wire);
    }

    /// <summary>Reads what <see cref="EncodeDated"/> wrote.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a valid payload.</exception>
    public static Entry DecodeDated(LogIndex index, Term term, byte[] bytes)
    {
        var check = new FieldCheck();
        var entry = PayloadReader.ReadEntry(index, term, bytes, ref check);
        return check.Refusal is { } reason ? throw new InvalidDataException(reason) : entry;
    }

    /// <summary>Reads what <see cref="EncodePayload"/> wrote, here or in another version.</summary>
    /// <returns>False, with the reason, for anything else. Never throws.</returns>
    public static bool TryDecodePayload(
        ReadOnlySpan<byte> bytes,
        [NotNullWhen(true)] out EntryPayload? payload,
        [NotNullWhen(false)] out string? reason
    )
    {
        var check = new FieldCheck();
        payload = PayloadReader.Read(bytes, ref check);
        reason = check.Refusal;
        if (reason is null)
        {
            return true;
        }

        payload = null;
        return false;
    }

    /// <summary>Index, term and payload.</summary>
    public static byte[] Encode(Entry entry) => ProtoBytes.ToArray(LogWriter.Write(entry));

    /// <summary>Like <see cref="TryDecode"/>, but throws <see cref="InvalidDataException"/>.</summary>
    public static Entry Decode(ReadOnlyMemory<byte> bytes) =>
        TryDecode(bytes.Span, out var read, out var reason) ? read : throw new InvalidDataException(reason);

    /// <summary>Reads what <see cref="Encode"/> wrote.</summary>
    /// <returns>False, with the reason, for anything else. Never throws.</returns>
    public static bool TryDecode(
        ReadOnlySpan<byte> bytes,
        [NotNullWhen(true)] out Entry? entry,
        [NotNullWhen(false)] out string? reason
    )
    {
        entry = null;
        if (!ProtoBytes.TryParse(V1.Entry.Parser, bytes, out var wire, out reason))
        {
            return false;
        }

        var check = new FieldCheck();
        var read = LogReader.Entry(wire, ref check);
        reason = check.Refusal;
        if (reason is not null)
        {
            return false;
        }

        entry = read;
        return true;
    }
}
