using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>An agent's registration in the log.</summary>
/// <param name="Token">The serial of the join token in its newest registration; empty if it has never joined.</param>
/// <param name="Index">The log entry of its newest registration.</param>
public sealed record AgentRecord(
    NodeId Node,
    string Name,
    EquatableArray<HostPort> Addresses,
    string Token,
    LogIndex Index
)
{
    /// <summary>What that token allows.</summary>
    public AgentTerms Terms { get; init; }

    /// <summary>The entry that removed it; null: it is monitored.</summary>
    public LogIndex? RemovedAt { get; init; }

    /// <summary>The entry that declared it before it joined; null if none did, or if a snapshot has dropped that entry.</summary>
    public LogIndex? DeclaredAt { get; init; }

    /// <summary>The later declarations, which corrected its addresses. Replaying any of them would declare the agent again.</summary>
    internal EquatableArray<LogIndex> CorrectedAt { get; init; }
}
