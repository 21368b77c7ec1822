using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Where <see cref="ReporterMachine"/> sends reports and their outcomes.</summary>
internal interface IReportRoute
{
    /// <summary>The known master, which may be this node; null: none.</summary>
    NodeId? Master { get; }

    /// <summary>How many agents may report through this node. Each raises the outbox's limit by one.</summary>
    int AgentCount { get; }

    /// <summary>The known master first, then the nodes that may succeed it.</summary>
    IEnumerable<NodeId> Targets();

    /// <summary>The node that a report is about; null: unknown.</summary>
    NodeId? VictimOf(EventReport report);

    /// <summary>Delivers a report whose target is this node.</summary>
    void ToOwnMaster(Report report);

    /// <summary>Sends the outcome of an ack to the known master.</summary>
    void TellReleasing(Message.Releasing releasing);

    /// <summary>Whether the committed log has this outcome.</summary>
    bool IsRecorded(Message.Releasing releasing);
}
