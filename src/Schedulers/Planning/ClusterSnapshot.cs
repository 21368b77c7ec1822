using System.Collections.Immutable;
using ClusterRas.Options;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Schedulers;

/// <summary>What the cluster knows about its nodes, while it has a master.</summary>
/// <param name="Index">The commit index. Incident numbers are log indexes too.</param>
public sealed record ClusterSnapshot(ulong Index, long UnixMs, IReadOnlyList<ClusterNode> Nodes)
{
    /// <summary>The reboots that the controller has ordered in the last hour.</summary>
    public int RecentReboots { get; init; }

    /// <summary>What new marks carry. A mark with another is from lost history, or another cluster's.</summary>
    public HistoryId History { get; init; }

    /// <summary>A mark without a history can be ours only below this number, while a master of release 0.5.0 could write it.</summary>
    public ulong UnnamedMarksBelow { get; init; }

    /// <summary>See <see cref="LostHistory.IsUnconfirmed"/>.</summary>
    public bool IsLossUnconfirmed { get; init; }

    /// <summary>History was lost in the last hour, so <see cref="RecentReboots"/> may be too low.</summary>
    public bool IsLossRecent { get; init; }
}

public enum Presence
{
    /// <summary>It sends heartbeats and has no open failure.</summary>
    Running,

    /// <summary>It has failed, or is not heard.</summary>
    Missing,

    /// <summary>It is shutting down or was switched off on purpose, or is in a state that this version does not know.</summary>
    Off,

    NeverJoined,
}

/// <summary>A server or agent.</summary>
public sealed record ClusterNode(string Name, Presence Presence)
{
    public string Boot { get; init; } = "";

    public ulong? OpenIncident { get; init; }

    /// <summary>The open incident, if automatic actions may start for it.</summary>
    public Failure? Failure { get; init; }

    /// <summary>Its latest crash, open or closed, if that was recent.</summary>
    public Failure? Crash { get; init; }

    /// <summary>The active warnings and critical conditions.</summary>
    public ImmutableArray<NodeCondition> Conditions { get; init; } = [];

    /// <summary>Null: its checks have passed in this boot, or it has none.</summary>
    public AwaitedChecks? AwaitedChecks { get; init; }

    /// <summary>It has checks, or has not said so yet.</summary>
    public bool MayHaveChecks { get; init; }

    public bool InMaintenance { get; init; }

    /// <summary>The Slurm job that has just been running in the same crash here as elsewhere, unless it has had its hold. It searches all incidents.</summary>
    public Func<Workload?> FindSuspect { get; init; } = static () => null;

    /// <summary>Its quarantines from before history was lost that still hold, or that an operator has released since.</summary>
    public ImmutableArray<ulong> SurvivingQuarantines { get; init; } = [];

    /// <summary>Neither the working set nor the archive has the incident of that number for this node.</summary>
    public Func<ulong, bool> IsForeignIncident { get; init; } = static _ => false;

    public static ClusterNode Of(V1.NodeView view) =>
        new(view.Name, PresenceOf(view))
        {
            Boot = view.Life?.Boot ?? "",
            OpenIncident = view.HasOpenIncident ? view.OpenIncident : null,
            Conditions =
            [
                .. view
                    .Conditions.Where(static one => one.Condition.Severity >= V1.ConditionSeverity.Warning)
                    .Select(NodeCondition.Of),
            ],
        };

    private static Presence PresenceOf(V1.NodeView view) =>
        view.State switch
        {
            V1.NodeState.Up or V1.NodeState.Degraded when !view.HasOpenIncident => Presence.Running,
            V1.NodeState.NeverJoined => Presence.NeverJoined,
            _ when view.Life is null => Presence.NeverJoined,
            V1.NodeState.Unknown or V1.NodeState.AgentDown or V1.NodeState.Unreachable => Presence.Missing,
            V1.NodeState.Silent or V1.NodeState.Panicked or V1.NodeState.Rebooting => Presence.Missing,
            _ => Presence.Off,
        };
}

/// <param name="Text">Such as "panic: Oops (signature ab12)", as <see cref="PlainText"/>.</param>
public sealed record Failure(ulong Incident, FailureKind Kind, string Text, long UnixMs)
{
    /// <summary>The node has been marked for it. If the mark is gone, an administrator has removed it.</summary>
    public bool IsMarked { get; init; }

    /// <summary>What was recorded with the mark.</summary>
    public Casualties? Lost { get; init; }

    public static string Describe(FailureKind kind, string cause, string signature, bool isDumping)
    {
        var text = kind.ToString().ToLowerInvariant();
        text += cause.Length > 0 ? $": {PlainText.Of(cause)}" : "";
        text += signature.Length > 0 ? $" (signature {PlainText.Of(signature)})" : "";
        return isDumping ? $"{text} (writing a dump)" : text;
    }
}

/// <param name="Text">Such as "check disk: sda is full", as <see cref="PlainText"/>.</param>
public sealed record NodeCondition(ulong Incident, string Type, string Text, bool IsCritical)
{
    public const string Quarantine = "quarantine";

    public bool IsQuarantine => Type == Quarantine;

    public bool ClearsOnReboot { get; init; }

    /// <summary>The controller has already rebooted the node for this fault.</summary>
    public bool HadReboot { get; init; }

    public static NodeCondition Of(V1.ConditionView view)
    {
        var condition = view.Condition;
        var title = $"{condition.Type} {condition.Subject}".TrimEnd();
        var words = PlainText.Of($"{title}: {condition.Reason}").Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return new(
            view.Incident,
            condition.Type,
            string.Join(' ', words),
            condition.Severity == V1.ConditionSeverity.Critical
        )
        {
            ClearsOnReboot = condition.Clearing == V1.ConditionClearing.Reboot,
        };
    }
}
