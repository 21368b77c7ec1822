using ClusterRas.Protocol;

namespace ClusterRas.Agent;

internal static partial class AgentLog
{
    /// <summary group="Agents">rasd agent has read its options.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "agent.started",
        Message = "rasd {Version} is starting as agent {Name}"
    )]
    public static partial void AgentStarted(this ILogger log, string version, string name);

    /// <summary group="Agents">The servers have registered this node and boot, and given it its keys.</summary>
    [LoggerMessage(EventName = "agent.joined", Message = "Joined cluster {Cluster} as {Name} at {Addresses}")]
    public static partial void AgentJoined(
        this ILogger log,
        LogLevel level,
        string cluster,
        string name,
        string addresses
    );

    /// <summary group="Agents">A restarted agent sends heartbeats and arms the kernel without waiting for a
    /// server.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "agent.resumed",
        Message = "Resumed as {Name} in cluster {Cluster} with the stored keys of this boot"
    )]
    public static partial void AgentResumed(this ILogger log, string name, string cluster);

    /// <summary group="Agents">No server took the join. Each reason is logged once.</summary>
    /// <remarks>Check the servers with rasctl status, and servers and ca in agent.json.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "agent.join_failed",
        Message = "Cannot join: {Reason}; retrying"
    )]
    public static partial void AgentJoinFailed(this ILogger log, string reason);

    /// <summary group="Agents">The token or credential is not valid, or the name is not allowed. The agent retries
    /// about once a minute.</summary>
    /// <remarks>Do what the message says. A new token file needs no restart.</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "agent.join_refused",
        Message = "The join was refused: {Reason}"
    )]
    public static partial void AgentJoinRefused(this ILogger log, string reason);

    /// <summary group="Agents">The host name has changed before the agent has joined. It exits with 75, and systemd
    /// starts it again.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "agent.renamed",
        Message = "The host name has changed from {Before} to {Name}; exiting, to be started again with it"
    )]
    public static partial void AgentRenamed(this ILogger log, string before, string name);

    /// <summary group="Agents">The data directory is that of another node, as on a cloned disk. Its unsent reports,
    /// conditions and unfinished boots are not reported for this one.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "agent.files_set_aside",
        Message = "The data directory was written by {Owner}; moved that node's files to {Path}"
    )]
    public static partial void AgentFilesSetAside(this ILogger log, string owner, string path);

    /// <summary group="Agents">The servers refused a report, or 256 were waiting for them. Reboots are dropped
    /// last.</summary>
    /// <remarks>Look for the event in this node's journal.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "agent.report_dropped",
        Message = "Dropped a report of kind {Kind}: {Reason}"
    )]
    public static partial void AgentReportDropped(this ILogger log, EventKind kind, string reason);

    /// <summary group="Agents">The data directory is full or read-only. The agent works from memory and
    /// retries.</summary>
    /// <remarks>Free space there, or name a writable directory, such as one in /run, as data.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "agent.not_kept",
        Message = "Cannot write {Path}: {Reason}; its content is lost if the agent stops"
    )]
    public static partial void AgentFileNotKept(this ILogger log, string path, string reason);

    /// <summary group="Agents">The stored credential or spool is damaged. The agent joins with its token, and
    /// replaces the file.</summary>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "agent.file_ignored", Message = "Ignoring {Path}: {Reason}")]
    public static partial void AgentFileIgnored(this ILogger log, string path, string reason);
}
