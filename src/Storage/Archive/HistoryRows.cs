using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Storage.Archive;

/// <summary>What an incident counts as in the statistics. The numbers are stored.</summary>
public enum OutageKind
{
    /// <summary>A report that the node outlived, or a power-off that did not happen.</summary>
    FalseAlarm = 0,

    /// <summary>A failure: reported as a panic, or shown to be one by evidence.</summary>
    Panic = 1,

    /// <summary>A failure: the heartbeats stopped without a report, and that boot was not heard again.</summary>
    Unresponsive = 2,

    /// <summary>An orderly shutdown, or a reset during maintenance.</summary>
    Planned = 3,

    /// <summary>The heartbeats stopped, and resumed in the same boot.</summary>
    Interruption = 4,
}

/// <summary>A boot, from its registration to that of the node's next one.</summary>
/// <param name="Id">The entry that first named it; negated if it preceded the node's known boots.</param>
/// <param name="RemovedUnixMs">When the node was removed from the cluster in this boot.</param>
/// <param name="Details">Null: not described.</param>
public readonly record struct BootRow(
    long Id,
    NodeId Node,
    BootId Boot,
    long StartUnixMs,
    long? RemovedUnixMs,
    BootDetails? Details
)
{
    /// <summary>The latest entry that changed it.</summary>
    public long Changed { get; init; }
}

/// <summary>A panic, reboot, power-off or heartbeat loss.</summary>
/// <param name="Id">Of the incident.</param>
/// <param name="BootRowId">The <see cref="BootRow"/> in whose time it began.</param>
/// <param name="IsOtherBoot">It concerns a boot that never registered, so its kernel is unknown.</param>
public readonly record struct OutageRow(
    long Id,
    NodeId Node,
    long BootRowId,
    bool IsOtherBoot,
    long StartUnixMs,
    OutageKind Kind,
    bool InMaintenance,
    string Signature,
    string Cause
)
{
    /// <summary>See <see cref="Casualties.NewCount"/>.</summary>
    public int LostJobs { get; init; }

    /// <summary>The latest entry that changed it.</summary>
    public long Changed { get; init; }

    /// <summary>It counts against the node.</summary>
    public bool IsFailure => Kind is OutageKind.Panic or OutageKind.Unresponsive;

    /// <summary>The node is down until its next boot.</summary>
    public bool EndsBoot => IsFailure || Kind == OutageKind.Planned;
}
