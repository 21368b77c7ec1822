using ClusterRas.Console.Stream;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

/// <summary>For tests of a console without a daemon. It has only the working set, and no pages.</summary>
internal sealed class NoArchive : IRecordSource
{
    public long IncidentCount(NodeStatus status) => status.Book.Incidents.Count;

    public IReadOnlyList<string> Warnings(NodeStatus status) => [];

    public Task<IncidentContext?> FindAsync(NodeStatus status, long id, CancellationToken stop) =>
        Task.FromResult(
            status.Book.Incidents.TryGetValue(new(new(id)), out var incident)
                ? IncidentContext.Of(status.Book, incident)
                : null
        );

    public Task<RecordPage<Protocol.Incident>> IncidentsAsync(
        NodeStatus status,
        long before,
        int count,
        CancellationToken stop
    ) => throw new NotSupportedException();

    public Task<RecordPage<Protocol.Entry>> AuditAsync(
        NodeStatus status,
        long before,
        int count,
        CancellationToken stop
    ) => throw new NotSupportedException();
}
