namespace ClusterRas.Node;

/// <summary>The log lines of what operators do, as the ledger has it.</summary>
internal static partial class AuditLines
{
    /// <summary group="Operators">An operator requested a master transfer.</summary>
    /// <remarks>rasctl audit.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "operator.transfer",
        Message = "{By} requested a master transfer to {To}: {Why} (entry {Index})"
    )]
    public static partial void TransferAsked(this ILogger log, string by, string to, string why, long index);

    /// <summary group="Operators">An operator drained a node or cancelled a drain.</summary>
    /// <remarks>Before stopping the node, wait until rasctl status no longer lists it as a voter.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "operator.drain",
        Message = "{By} requested that {Node} {What}: {Why} (entry {Index})"
    )]
    public static partial void DrainAsked(
        this ILogger log,
        string by,
        string node,
        string what,
        string why,
        long index
    );

    /// <summary group="Operators">An operator removed agents. Their names are free again.</summary>
    /// <remarks>rasctl audit.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "operator.remove",
        Message = "{By} removed the agents {Nodes}: {Why} (entry {Index})"
    )]
    public static partial void AgentsRemoved(this ILogger log, string by, string nodes, string why, long index);

    /// <summary group="Operators">An operator, or a server's inventory file, declared agents that are expected to join.</summary>
    /// <remarks>rasctl nodes --state never_joined.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "operator.add",
        Message = "{By} added the agents {Nodes}: {Why} (entry {Index})"
    )]
    public static partial void NodesDeclared(this ILogger log, string by, string nodes, string why, long index);

    /// <summary group="Operators">An operator changed the labels of some nodes.</summary>
    /// <remarks>rasctl nodes.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "operator.label",
        Message = "{By} changed the labels of {Nodes} ({Labels}): {Why} (entry {Index})"
    )]
    public static partial void NodesLabelled(
        this ILogger log,
        string by,
        string nodes,
        string labels,
        string why,
        long index
    );

    /// <summary group="Agents">A new agent is in the log, or a known one has new addresses.</summary>
    /// <remarks>rasctl nodes.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "agents.registered",
        Message = "Agent {Node} is registered at {Addresses} with the join token of serial {Serial} (entry {Index})"
    )]
    public static partial void AgentRegistered(
        this ILogger log,
        string node,
        string addresses,
        string serial,
        long index
    );

    /// <summary group="Operators">An operator added a note to an incident, changed its owner, or changed a known issue.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "operator.triage",
        Message = "{By} {Action} (entry {Index})"
    )]
    public static partial void Triaged(this ILogger log, string by, string action, long index);

    /// <summary group="Operators">An operator bootstrapped the cluster without some control nodes. They become voters
    /// when they start.</summary>
    /// <remarks>If one is rejected, it holds another cluster's data: move its data directory aside.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "operator.init",
        Message = "{By} bootstrapped the cluster without {Missing}: {Why}"
    )]
    public static partial void BootstrappedWithout(this ILogger log, string by, string missing, string why);

    /// <summary group="Operators">An operator recovered the quorum from one node. Entries that only the lost voters had
    /// are gone.</summary>
    /// <remarks>rasctl audit.</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "operator.recover",
        Message = "Quorum recovery {Epoch} by {By} made {Survivor} the only voter and removed {Lost}: {Why} (entry {Index})"
    )]
    public static partial void Recovered(
        this ILogger log,
        long epoch,
        string by,
        string survivor,
        string lost,
        string why,
        long index
    );
}
