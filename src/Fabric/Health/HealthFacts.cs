namespace ClusterRas.Fabric;

/// <summary>How one node reaches another.</summary>
public enum Reachability
{
    /// <summary>On every rail.</summary>
    Up,

    /// <summary>On some rails.</summary>
    Degraded,

    /// <summary>The host answers, but rasd is not running.</summary>
    AgentDown,

    /// <summary>Not at all.</summary>
    Unreachable,
}

/// <summary>One node of the topology, as the judging node sees it.</summary>
public sealed record MemberFacts(string Name, Reachability Reachability, bool DataReplaced, long? OpenIncident)
{
    /// <summary>It was powered off or halted in order.</summary>
    public bool IsOff { get; init; }

    /// <summary>It has announced a power-off or halt, and still answers.</summary>
    public bool IsShuttingDown { get; init; }

    /// <summary>It is off or shutting down, and is in maintenance or may sleep.</summary>
    public bool IsAbsencePlanned { get; init; }

    /// <summary>Why its kernel would not report a panic as configured, and the fix; null: it would.</summary>
    public (string Reason, string Fix)? PanicReporting { get; init; }
}

/// <summary>The input of <see cref="HealthJudgement"/>.</summary>
/// <param name="Node">The judging node.</param>
public sealed record HealthFacts(
    string Node,
    bool HasMaster,
    IReadOnlyList<MemberFacts> Members,
    IReadOnlyList<VoterCondition> Voters
)
{
    /// <summary>Why the node is excluded from the cluster.</summary>
    public string? Excluded { get; init; }

    /// <summary>Why it cannot write its ledger.</summary>
    public string? StorageError { get; init; }

    /// <summary>Null: the embedded Raft. Empty: it can use etcd.</summary>
    public string? EtcdError { get; init; }

    /// <summary>What the first start waits for.</summary>
    public string? BootstrapWait { get; init; }

    /// <summary>Set while no reachable server has a ledger: the servers that have lost theirs, and those that do not answer.</summary>
    public (IReadOnlyList<string> Lost, IReadOnlyList<string> Unreachable)? LedgerLoss { get; init; }

    /// <summary>Its ledger has at most the cluster's first entry.</summary>
    public bool IsLedgerEmpty { get; init; }

    /// <summary>Time since the master's last heartbeat.</summary>
    public TimeSpan? MasterAge { get; init; }
}
