using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What <see cref="RaftMachine"/> needs to know about the voters beyond its own log.</summary>
internal interface IRaftHost
{
    /// <summary>This node's disk takes no writes.</summary>
    bool IsDiskStalled { get; }

    /// <inheritdoc cref="BackendContext.MasterGrace"/>
    TimeSpan MasterGrace { get; }

    /// <inheritdoc cref="IBackendHost.ReportOn"/>
    Report? ReportOn(NodeId node);

    /// <inheritdoc cref="IBackendHost.IsAbout"/>
    bool IsAbout(Report report, NodeId node);

    /// <summary>Heard within the silence timeout.</summary>
    bool IsHeard(NodeId node);

    /// <summary>The same, not counting frames that were delayed in transit.</summary>
    bool IsHeardInTime(NodeId node);

    /// <summary>The committed log declares this disk lost.</summary>
    bool IsLost(Voter voter);

    /// <summary>The node is being drained or removed, or is to have no vote.</summary>
    bool IsStopping(NodeId node);

    string NameOf(NodeId node);
}
