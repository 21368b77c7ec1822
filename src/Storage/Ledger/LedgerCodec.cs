using ClusterRas.Codec;
using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>The ledger's rows hold the same bytes that peers exchange.</summary>
internal static class LedgerCodec
{
    public static byte[] Write(Entry entry) => EntryCodec.EncodeDated(entry.Payload, entry.UnixMs, entry.Skipped);

    /// <exception cref="InvalidDataException">This version cannot read it.</exception>
    public static Entry Read(LogIndex index, Term term, byte[] bytes) => EntryCodec.DecodeDated(index, term, bytes);

    public static byte[] WriteReport(StoredReport report) => StoredReportCodec.Encode(report);

    /// <exception cref="InvalidDataException">This version cannot read it.</exception>
    public static StoredReport ReadReport(byte[] bytes) =>
        StoredReportCodec.TryDecode(bytes, out var report, out var reason)
            ? report
            : throw new InvalidDataException(reason);
}
