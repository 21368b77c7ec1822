namespace ClusterRas.Protocol;

/// <summary>What happened to a node. The values are our own; the Sentry project maps sysSentry's to them.</summary>
/// <remarks>The alarm numbers are sysSentry's alarm ids (docs/reference/sysSentry.md).</remarks>
public enum EventKind
{
    /// <summary>Not set; refused everywhere.</summary>
    None = 0,

    /// <summary>The node became unresponsive without a report. Only the master declares this; no source reports it.</summary>
    Silent = 1,

    /// <summary>The BMC asked the node to power off; handlers may veto. Alarm 1003.</summary>
    PowerOff = 2,

    /// <summary>The kernel restarts, halts or powers off in good order. Alarm 1009.</summary>
    KernelReboot = 3,

    /// <summary>The kernel panics. Alarm 1007.</summary>
    Panic = 4,

    /// <summary>Memory is short on the node. Alarm 1005.</summary>
    OutOfMemory = 5,

    /// <summary>A UnifiedBus memory fault. Alarm 1013.</summary>
    MemoryFault = 6,

    /// <summary>A UnifiedBus port went up or down. Alarm 1016.</summary>
    LinkChange = 7,

    /// <summary>A <see cref="Protocol.Condition"/> was set. Never reported.</summary>
    Condition = 8,

    /// <summary>Slurm or Kubernetes has a node out of service that no other incident explains. Never reported, and has no handlers.</summary>
    Scheduler = 9,
}

/// <summary>What an <see cref="EventKind"/> means for the protocol (protocol.md 9).</summary>
public static class EventKindRules
{
    /// <summary>The event ends the victim's boot. Any witness may report it, and the reports about one boot are merged.</summary>
    public static bool IsFatal(this EventKind kind) =>
        kind is EventKind.Silent or EventKind.KernelReboot or EventKind.Panic;

    /// <summary>Whether an incident of this kind is of the other kind, or can still escalate to it.</summary>
    public static bool MayBecome(this EventKind kind, EventKind other) =>
        other == kind || (kind.IsFatal() && other.IsFatal() && other > kind);

    /// <summary>The node survives the event and no decision depends on it, so its incident closes at once.</summary>
    public static bool IsOnlyNoted(this EventKind kind) =>
        kind
            is EventKind.OutOfMemory
                or EventKind.MemoryFault
                or EventKind.LinkChange
                or EventKind.Condition
                or EventKind.Scheduler;

    /// <summary>A kind that a source may raise.</summary>
    public static bool IsReportable(this EventKind kind) => kind is >= EventKind.PowerOff and <= EventKind.LinkChange;
}
