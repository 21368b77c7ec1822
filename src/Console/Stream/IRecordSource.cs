using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Stream;

/// <summary>All incidents and audit entries of the serving node, including those that only its archive has.</summary>
public interface IRecordSource
{
    long IncidentCount(NodeStatus status);

    /// <summary>Why the list of all incidents may be incomplete.</summary>
    IReadOnlyList<string> Warnings(NodeStatus status);

    /// <summary>Null: there is no such incident.</summary>
    Task<IncidentContext?> FindAsync(NodeStatus status, long id, CancellationToken stop);

    Task<RecordPage<Incident>> IncidentsAsync(NodeStatus status, long before, int count, CancellationToken stop);

    Task<RecordPage<Entry>> AuditAsync(NodeStatus status, long before, int count, CancellationToken stop);
}
