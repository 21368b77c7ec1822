using System.Buffers.Binary;
using System.Security.Cryptography;
using ClusterRas.Protocol;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Decodes the archive's rows. Queries, backups and restores all use it, so they agree on which rows are damaged.</summary>
/// <remarks>Each decoder returns null for a damaged row.</remarks>
internal static class RowDecoder
{
    /// <param name="id">Zero: unknown.</param>
    public static ReplayableIncident? Archived(long id, byte[] entries) =>
        Try(() => ReplayableIncident.Of(HistoryMessages.Decode(entries))) is { } archived
        && (id == 0 || archived.Incident.Id.Index.Value == id)
            ? archived
            : null;

    public static ReplayableIncident? Archived(V1.ArchivedIncident row) => Archived(row.Id, row.Entries.ToByteArray());

    public static Entry? AuditEntry(V1.ArchivedEntry row) =>
        Try(() => HistoryMessages.Read(row)) is { } entry && AuditRecord.IsAudited(entry.Payload) ? entry : null;

    public static List<Entry>? BootsOfNode(byte[] entries) => Try(() => HistoryMessages.Decode(entries));

    public static BootRow? Boot(V1.HistoryBoot row) => Try<BootRow?>(() => HistoryMessages.Read(row));

    public static OutageRow? Outage(V1.HistoryOutage row) =>
        Enum.IsDefined((OutageKind)row.Kind) ? HistoryMessages.Read(row) : null;

    /// <summary>Takes the damaged rows out of a part, and lists them in it.</summary>
    public static V1.HistoryPart Sift(V1.HistoryPart part)
    {
        Remove(part.Boots, V1.ArchiveTable.Boots, static row => Boot(row) is null ? row.Id : null);
        Remove(part.Outages, V1.ArchiveTable.Outages, static row => Outage(row) is null ? row.Id : null);
        Remove(part.Incidents, V1.ArchiveTable.Incidents, static row => Archived(row) is null ? IdOf(row) : null);
        Remove(part.Acts, V1.ArchiveTable.Acts, static row => AuditEntry(row) is null ? row.Index : null);

        // The row stays for the node's name, which may be stored nowhere else.
        foreach (var node in part.Nodes.Where(static row => BootsOfNode(row.Entries.ToByteArray()) is null))
        {
            node.Entries = ByteString.Empty;
            part.Damaged.Add(new V1.DamagedRow { Table = V1.ArchiveTable.Nodes, Id = node.Node });
        }

        return part;

        void Remove<T>(IList<T> rows, V1.ArchiveTable table, Func<T, long?> idIfDamaged)
        {
            for (var at = rows.Count - 1; at >= 0; at--)
            {
                if (idIfDamaged(rows[at]) is { } id)
                {
                    rows.RemoveAt(at);
                    part.Damaged.Add(new V1.DamagedRow { Table = table, Id = id });
                }
            }
        }
    }

    private static long IdOf(V1.ArchivedIncident row) =>
        row.Id != 0 ? row.Id : -1L - BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(row.Entries.Span));

    // Entries that parse but contradict each other can fail their replay with any exception.
    private static T? Try<T>(Func<T> decode)
    {
        try
        {
            return decode();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return default;
        }
    }
}
