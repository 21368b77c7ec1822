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
    public async Task<IReadOnlyList<AuditNotice>> ReadAsync(LogIndex after, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        var needed = AuditBacklog.NeededOfArchive(status.Book.Audit, after);
        var lag = status.CommitIndex.Value - needed;
        var ((notices, waitsFor), warning) = await archive.TryReadAsync(status, lag, Read, stop);
        if ((needed > 0 ? warning ?? waitsFor : null) is { } reason)
        {
            health.NoteAuditWait(after, reason);
            return [];
        }

        return notices;

        (List<AuditNotice>, string?) Read(ArchiveReader? reader)
        {
            var backlog = AuditBacklog.Of(status.Book.Audit, after, reader, repairer.IsPending);
            var record = new ClusterRecord(status, reader);
            var rows = new AuditRows(record.Names(), record.FindAct, record.Find);
            return (
                backlog.Entries.ConvertAll(one => NoticeOf(rows.Of(one.Act)) with { Warning = one.Warning }),
                backlog.WaitsFor
            );
        }
    }

    private static AuditNotice NoticeOf(V1.Act act) =>
        new(
            new((long)act.LogIndex),
            ActView.Word(act),
            act.By,
            ActView.About(act, static ms => $"{TimeOf(ms):u}"),
            act.Why
        )
        {
            At = act.HasSaidUnixMs ? TimeOf(act.SaidUnixMs) : null,
        };

    private static DateTimeOffset TimeOf(ulong unixMs) =>
        DateTimeOffset.FromUnixTimeMilliseconds(
            (long)Math.Min(unixMs, (ulong)DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
        );
}
