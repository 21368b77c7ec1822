using ClusterRas.Codec;
using ClusterRas.Protocol;
using ClusterRas.Storage;

namespace ClusterRas.Node;

/// <summary>The wire's codec as the ledger wants it: one form of an entry on disks and wires.</summary>
internal static class LedgerWire
{
    /// <summary>The codec.</summary>
    public static readonly LedgerCodec Codec = new(
        EntryCodec.EncodePayload,
        bytes => EntryCodec.TryDecodePayload(bytes, out var payload, out var reason) ? payload : throw Refused(reason),
        StoredReportCodec.Encode,
        bytes => StoredReportCodec.TryDecode(bytes, out var report, out var reason) ? report : throw Refused(reason)
    )
    {
        WriteDated = EntryCodec.EncodeDated,
        ReadDated = EntryCodec.DecodeDated,
    };

    private static InvalidDataException Refused(string reason) => new(reason);
}
