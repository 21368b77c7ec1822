using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence;

/// <summary>What a collector needs from the daemon. Thread-safe, and usable on any node.</summary>
public interface IEvidenceSink
{
    /// <summary>The cluster as this node knows it now.</summary>
    Task<ClusterView> ViewAsync(CancellationToken stop);

    /// <summary>The cluster now and after each change, at most 20 times a second.</summary>
    IAsyncEnumerable<ClusterView> WatchViewAsync(CancellationToken stop);

    /// <summary>Stores the text and commits the attachment, waiting through elections for as long as it takes.</summary>
    /// <remarks>
    /// Fills in the collector, and the size and digest of the text. Long fields are cut; long text keeps its end.
    /// Nothing is written if the incident has the same attachment already, whatever its time and collector.
    /// </remarks>
    /// <returns>Why it was refused, which is also logged; null: committed.</returns>
    Task<string?> AttachAsync(IncidentId incident, Attachment attachment, string? text, CancellationToken stop);

    /// <summary>Attaches only if the key is free. At most one call in the cluster returns true for an incident and key.</summary>
    Task<bool> ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop);

    /// <summary>Commits an audit record of an action on a node, such as "sysrq" with the detail "c".</summary>
    /// <returns>Why it was refused; null: committed.</returns>
    Task<string?> AuditAsync(string action, NodeId node, string detail, AuditDetails audit, CancellationToken stop);
}
