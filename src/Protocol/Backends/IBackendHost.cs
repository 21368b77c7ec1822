using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What a <see cref="Backend"/> needs from the rest of its node.</summary>
internal interface IBackendHost : ILogListener
{
    /// <summary>Why the ledger takes no writes; null: it does.</summary>
    string? StorageStalled { get; }

    /// <summary>A report, committed or not, that says that the node's current boot is ending; null if this node knows none.</summary>
    Report? ReportOn(NodeId node);

    /// <summary>Whether a report says that the node's current boot is ending.</summary>
    bool IsAbout(Report report, NodeId node);
}
