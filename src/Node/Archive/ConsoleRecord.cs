using ClusterRas.Console.Stream;
using ClusterRas.Local;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;

namespace ClusterRas.Node.Archive;

/// <summary>Gives the web console the archive.</summary>
internal sealed class ConsoleRecord(ArchiveKeeper keeper, ArchiveAccess archive) : IRecordSource
{
    public long IncidentCount(NodeStatus status)
    {
        var extent = keeper.Summary?.Archive ?? new();
        var unarchived = status.Book.NewestFirst().TakeWhile(one => one.Id.Index.Value > extent.LogIndex).Count();
        return Math.Max(status.Book.Incidents.Count, extent.IncidentCount + unarchived);
    }

    public IReadOnlyList<string> Warnings(NodeStatus status) =>
        [
            .. new ArchiveWarnings(status.OwnName(), keeper.Summary?.Archive, 0, long.MaxValue)
                .OfIncidents()
                .Concat(keeper.Problem is { } problem ? [problem] : []),
        ];

    public async Task<IncidentContext?> FindAsync(NodeStatus status, long id, CancellationToken stop)
    {
        var lag = RecordRpcs.LagFor(status, id);
        var (context, _) = await archive
            .TryReadAsync(status, lag, reader => new ClusterRecord(status, reader).ContextOf(id), stop)
            .ConfigureAwait(false);
        return context;
    }

    public Task<RecordPage<Incident>> IncidentsAsync(
        NodeStatus status,
        long before,
        int count,
        CancellationToken stop
    ) => PageAsync(status, record => record.Incidents(new IncidentFilter { Before = before }, count), stop);

    public Task<RecordPage<Entry>> AuditAsync(NodeStatus status, long before, int count, CancellationToken stop) =>
        PageAsync(status, record => record.Audit(before, count), stop);

    private async Task<RecordPage<T>> PageAsync<T>(
        NodeStatus status,
        Func<ClusterRecord, RecordPage<T>> read,
        CancellationToken stop
    )
    {
        var (page, warning) = await archive
            .TryReadAsync(status, ArchiveAccess.OverlapEntries, reader => read(new(status, reader)), stop)
            .ConfigureAwait(false);
        return warning is null ? page : page with { Warnings = [.. page.Warnings, warning] };
    }
}
