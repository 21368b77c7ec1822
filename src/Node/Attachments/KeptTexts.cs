using ClusterRas.Fabric;
using ClusterRas.Node.Archive;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Attachments;

/// <summary>Which attachment texts the cluster keeps: those that the archive lists, and those that it has not seen yet.</summary>
internal sealed class KeptTexts(ArchiveAccess archive)
{
    // A gap that no server can fill must not stop the expiry of texts for good.
    private static readonly TimeSpan GapAwaitedFor = TimeSpan.FromDays(7);

    /// <returns>The digests. Unless they are complete, no text may be deleted for lacking among them.</returns>
    public async Task<(HashSet<string> Digests, bool IsComplete)> ListAsync(NodeStatus status, CancellationToken stop)
    {
        var ((digests, mayGrow), warning) = await archive.TryReadAsync(
            status,
            ArchiveAccess.OverlapEntries,
            Read,
            stop
        );
        return (digests, warning is null && !mayGrow);

        (HashSet<string>, bool) Read(ArchiveReader? reader) =>
            (List(status, reader), reader is not null && MayGetIncidents(reader.Summary.Archive, ClusterTime.UnixMs));
    }

    /// <summary>The archive lacks incidents that a peer may still supply, and so does not know their texts.</summary>
    public static bool MayGetIncidents(V1.ArchiveExtent extent, long nowUnixMs) =>
        ArchiveGaps.Missed(extent).Any(gap => nowUnixMs - gap.UntilUnixMs < GapAwaitedFor.TotalMilliseconds)
        || extent.Damaged.Any(static row => row is { Table: V1.ArchiveTable.Incidents, LostUnixMs: 0 });

    /// <summary>For a backup, which must fail rather than leave texts out.</summary>
    public async Task<HashSet<string>> ListAllAsync(NodeStatus status, CancellationToken stop) =>
        (await archive.ReadAsync(status, reader => List(status, reader), stop)).Result;

    public async Task<bool> ContainsAsync(NodeStatus status, string digest, CancellationToken stop)
    {
        var (isKept, _) = await archive.TryReadAsync(
            status,
            ArchiveAccess.OverlapEntries,
            reader =>
                reader?.KeepsText(digest) == true
                || After(status, reader?.Summary.Archive.LogIndex ?? 0).Contains(digest),
            stop
        );
        return isKept;
    }

    private static HashSet<string> List(NodeStatus status, ArchiveReader? reader) =>
        [.. reader?.Texts() ?? [], .. After(status, reader?.Summary.Archive.LogIndex ?? 0)];

    private static IEnumerable<string> After(NodeStatus status, long index) =>
        from incident in status.State.Incidents.Values
        from record in incident.Attachments
        where record.Index.Value > index && record.Attachment.Sha256.Length > 0
        select record.Attachment.Sha256;
}
