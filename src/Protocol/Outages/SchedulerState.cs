namespace ClusterRas.Protocol;

/// <summary>Who keeps a node out of service in the scheduler.</summary>
public enum SchedulerHold
{
    /// <summary>Nobody: the scheduler gives it jobs.</summary>
    None = 0,

    /// <summary>The controller's mark.</summary>
    Ours = 1,

    /// <summary>An administrator, another tool, or the scheduler itself.</summary>
    Foreign = 2,
}

/// <summary>How Slurm or Kubernetes has a node. Its texts are untrusted.</summary>
/// <param name="State">In the scheduler's terms, such as "drained" or "cordoned".</param>
/// <param name="WaitsFor"><see cref="OutageWait.None"/>: the node's other holds decide that.</param>
/// <param name="Detail">The scheduler's reason, or why the controller cannot act.</param>
/// <param name="Command">What a person runs to return the node to service; empty: the controller returns it.</param>
public sealed record SchedulerState(
    SchedulerHold Hold,
    string State,
    OutageWait WaitsFor = OutageWait.None,
    string Detail = "",
    string Command = ""
)
{
    public static SchedulerState InService { get; } = new(SchedulerHold.None, "in service");

    public bool IsOut => Hold != SchedulerHold.None;

    /// <summary>Such as "down: Node unexpectedly rebooted".</summary>
    public string Summary => Detail.Length > 0 ? $"{State}: {Detail}" : State;
}

/// <summary>A change of a node's state in the scheduler.</summary>
public sealed record SchedulerRecord(LogTime At, SchedulerState State)
{
    /// <summary>The most records of one incident. Beyond that, a new one replaces the last.</summary>
    public const int PerIncidentMax = 64;
}
