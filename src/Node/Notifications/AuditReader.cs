using ClusterRas.Master.Notifications;
using ClusterRas.Node.Archive;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node;

/// <summary>Reads the audit entries that a channel is owed, from the working set and the archive.</summary>
internal sealed class AuditReader(
    StatusFeed feed,
    ArchiveAccess archive,
    ArchiveRepairer repairer,
    ChannelHealth health
)
{
    /// <returns>None while the archive may yet get an entry that it lacks.</returns>
    public async Task<IReadOnlyList<AuditEvent>> ReadAsync(LogIndex after, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        var needed = AuditBacklog.NeededOfArchive(status.State.Audit, after);
        var lag = status.CommitIndex.Value - needed;
        var ((notifications, waitsFor), warning) = await archive.TryReadAsync(status, lag, Read, stop);
        if ((needed > 0 ? warning ?? waitsFor : null) is { } reason)
        {
            health.NoteAuditWait(after, reason);
            return [];
        }

        return notifications;

        (List<AuditEvent>, string?) Read(ArchiveReader? reader)
        {
            var backlog = AuditBacklog.Of(status.State.Audit, after, reader, repairer.IsPending);
            var record = new ClusterRecord(status, reader);
            var rows = new AuditRows(record.Names(), record.FindAuditEntry, record.Find);
            return (
                backlog.Entries.ConvertAll(one =>
                    NotificationOf(rows.Of(one.AuditEntry)) with
                    {
                        Warning = one.Warning,
                    }
                ),
                backlog.WaitsFor
            );
        }
    }

    private static AuditEvent NotificationOf(V1.Act entry) =>
        new(
            new((long)entry.LogIndex),
            AuditView.Word(entry),
            entry.By,
            AuditView.About(entry, static ms => $"{TimeOf(ms):u}"),
            entry.Why
        )
        {
            At = entry.HasSaidUnixMs ? TimeOf(entry.SaidUnixMs) : null,
        };

    private static DateTimeOffset TimeOf(ulong unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(
            (long)Math.Min(unixMs, (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
        );
}
