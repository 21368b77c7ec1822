using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public enum ConditionSeverity
{
    /// <summary>Not set; refused.</summary>
    None = 0,

    /// <summary>Recorded, but the node counts as healthy.</summary>
    Info = 1,

    /// <summary>Someone should look.</summary>
    Warning = 2,

    /// <summary>The node should get no new work.</summary>
    Critical = 3,
}

/// <summary>What clears a condition. An operator can clear any.</summary>
public enum ConditionClearing
{
    /// <summary>Not set; refused.</summary>
    None = 0,

    /// <summary>The node's next boot.</summary>
    Reboot = 1,

    /// <summary>Some time without a repeat.</summary>
    QuietTime = 2,

    /// <summary>Its check passes.</summary>
    Check = 3,

    /// <summary>Only an operator.</summary>
    Operator = 4,
}

/// <summary>A fault that a node survives. Its texts come from the node and are untrusted.</summary>
/// <param name="Type">A DNS label, such as "hung-task".</param>
/// <param name="Subject">The device, process or check; empty: the whole node.</param>
/// <param name="Reason">One line, such as the kernel's message.</param>
public sealed record Condition(
    string Type,
    string Subject,
    ConditionSeverity Severity,
    string Reason,
    ConditionClearing Clearing
)
{
    /// <summary>The type that keeps a node out of service. A node cannot set it on itself.</summary>
    public const string Quarantine = "quarantine";

    /// <summary>
    /// The most active conditions of one node. Beyond it, a new one is accepted only if it is more severe than all that the node has.
    /// </summary>
    public const int PerNodeMax = 32;

    /// <summary>The most active conditions in the cluster, with the same exception as <see cref="PerNodeMax"/>.</summary>
    public const int PerClusterMax = 10_000;

    /// <summary>Longest subject or signature, in UTF-8 bytes.</summary>
    public const int MaxLabelBytes = 64;

    /// <summary>Longest reason or location, in UTF-8 bytes.</summary>
    public const int MaxTextBytes = 256;

    /// <summary>How often it has occurred.</summary>
    public long Count { get; init; } = 1;

    /// <summary>The crash signature of an oops; empty: none.</summary>
    public string Signature { get; init; } = "";

    /// <summary>Where a core file is; empty: there is none.</summary>
    public string Location { get; init; } = "";

    /// <summary>The boot in which it last occurred.</summary>
    public BootId Boot { get; init; }

    /// <summary>A node has at most one active condition with each key.</summary>
    public (string Type, string Subject) Key => (Type, Subject);

    /// <summary>"info", "warning" or "critical".</summary>
    public string SeverityName => Severity.ToString().ToLowerInvariant();

    /// <summary>Such as "critical filesystem (sda1): Remounting filesystem read-only".</summary>
    public string Summary => $"{SeverityName} {Type}{(Subject.Length > 0 ? $" ({Subject})" : "")}: {Reason}";

    /// <summary>Whether its fields are within the limits of a log entry.</summary>
    public bool IsValid =>
        DnsLabel.IsValid(Type)
        && Severity is >= ConditionSeverity.Info and <= ConditionSeverity.Critical
        && Clearing is >= ConditionClearing.Reboot and <= ConditionClearing.Operator
        && Count > 0
        && Math.Max(Bytes(Subject), Bytes(Signature)) <= MaxLabelBytes
        && Math.Max(Bytes(Reason), Bytes(Location)) <= MaxTextBytes;

    /// <summary>The condition of a quarantined node.</summary>
    public static Condition OfQuarantine(string reason) =>
        new(Quarantine, "", ConditionSeverity.Critical, reason, ConditionClearing.Operator);

    private static int Bytes(string text) => Encoding.UTF8.GetByteCount(text);
}

/// <summary>A condition from when it was set until it was cleared or changed its severity.</summary>
/// <param name="Index">Its latest entry.</param>
/// <param name="Incident">The incident that records it, and carries its trace, handlers and notifications.</param>
/// <param name="SinceUnixMs">By the master's clock; null: not recorded.</param>
public sealed record ConditionRecord(
    LogIndex Index,
    NodeId Node,
    Condition Condition,
    IncidentId Incident,
    long? SinceUnixMs
)
{
    /// <summary>
    /// The entry of the operator's order that set it; zero if no operator did, or an older version of rasd did not record the entry.
    /// </summary>
    public LogIndex Order { get; init; }

    /// <summary>Whether an operator set it. Unlike <see cref="Order"/>, this is also known for entries of older versions.</summary>
    public bool IsOrdered { get; init; }

    public bool IsActive { get; init; } = true;

    /// <summary>Null: it is active, or the time was not recorded.</summary>
    public long? ClearedUnixMs { get; init; }

    /// <summary>The operator who cleared it; empty: none did.</summary>
    public string ClearedBy { get; init; } = "";

    /// <summary>Whether it may explain a failure: it was set earlier in the boot that failed, or was still active at the failure.</summary>
    public bool Precedes(Incident failure) =>
        !failure.Kind.IsOnlyNoted()
        && Incident.Index.Value < failure.Id.Index.Value
        // The next boot can set a condition before it records how the last one ended.
        && !(failure.IsFoundAtBoot && Condition.Boot != failure.Boot.Id && SinceUnixMs > failure.OpenedUnixMs)
        && (
            IsActive
            || Index.Value > failure.Id.Index.Value
            || (Condition.Boot != default && Condition.Boot == failure.Boot.Id)
        );

    internal ConditionRecord After(Entry entry, EntryPayload.ConditionChanged change) =>
        this with
        {
            Index = entry.Index,
            Condition = change.Condition,
            IsActive = !change.IsCleared,
            ClearedUnixMs = change.IsCleared ? entry.UnixMs : null,
            ClearedBy = change.By,
        };
}
