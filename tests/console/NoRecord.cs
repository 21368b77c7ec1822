using ClusterRas.Console.Stream;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

/// <summary>For tests of the event stream, which only counts incidents.</summary>
internal sealed class NoRecord : IRecordSource
{
    public long IncidentCount(NodeStatus status) => status.Book.Incidents.Count;

    public IReadOnlyList<string> Warnings(NodeStatus status) => [];

    public Task<IncidentContext?> FindAsync(NodeStatus status, long id, CancellationToken stop) =>
        throw new NotSupportedException();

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
