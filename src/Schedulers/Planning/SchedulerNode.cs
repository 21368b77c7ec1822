using System.Collections.Immutable;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>What we have written on a node in the scheduler.</summary>
/// <param name="IsFailure">The node has failed; otherwise it is drained for a condition.</param>
/// <param name="Text">May end with what the scheduler has added.</param>
public sealed record Mark(bool IsFailure, ulong Incident, string Text)
{
    /// <summary>The history in which it was written. Release 0.5.0 left that out.</summary>
    public HistoryId History { get; init; }

    /// <summary>The mark from lost history whose place it has taken; null: none. Only a person ends such a mark.</summary>
    public string? Replaced { get; init; }

    /// <summary>What a person has to look into before ending it.</summary>
    public string Cause => Replaced ?? $"{this}: {Text}";

    public override string ToString() => $"{(IsFailure ? "incident" : "condition")} {Incident}";
}

/// <summary>A Kubernetes Node condition of ours.</summary>
public sealed record PublishedCondition(string Type, bool IsTrue, string Reason, string Message);

/// <summary>Somebody else, or the scheduler itself, keeps a node out of service.</summary>
/// <param name="Command">What ends that; empty: no command does.</param>
public sealed record ForeignHold(string Reason, string Command)
{
    /// <summary>It may end without a person, as when the node answers again.</summary>
    public bool MayEndByItself { get; init; }

    /// <summary>The scheduler has reacted to a crash or a reboot.</summary>
    public bool FollowsDowntime { get; init; }
}

/// <summary>A node as the scheduler has it, in the terms that the plan needs.</summary>
public record SchedulerNode(string Name)
{
    /// <summary>The name in our cluster that an administrator has assigned to it.</summary>
    public string? Alias { get; init; }

    /// <summary>Its name without the domain, where that may be used to match it.</summary>
    public string? ShortName { get; init; }

    public Mark? Mark { get; init; }

    /// <summary>The name in our cluster for which <see cref="Mark"/> was made, where the scheduler records that.</summary>
    public string? MarkedFor { get; init; }

    /// <summary>The reason for which somebody else keeps it out of service. It is never replaced.</summary>
    public string? HeldFor { get; init; }

    /// <summary>What keeps it out of service began as our mark, so an operator may expect us to release it.</summary>
    public bool WasMarked { get; init; }

    /// <summary>The scheduler will return it to service after a pending reboot, even if we have drained it.</summary>
    public bool ResumesAfterReboot { get; init; }

    /// <summary>An order that a release would cancel, such as "a reboot is pending".</summary>
    public string? Order { get; init; }

    /// <summary>A reboot has begun, and ends with the node in service whatever has been written on it since.</summary>
    public bool ReturnsFromReboot { get; init; }

    public bool IsRebootPending { get; init; }

    /// <summary>How it is out of service, in the scheduler's terms, such as "drained".</summary>
    public string Status { get; init; } = "";

    /// <summary>Unlike <see cref="HeldFor"/>, this only informs the operator.</summary>
    public ForeignHold? Foreign { get; init; }

    /// <summary>The command with which a person removes our mark.</summary>
    public string ReleaseCommand { get; init; } = "";

    /// <summary>It gets no new work.</summary>
    public bool IsOutOfService { get; init; }

    public bool HasJobs { get; init; }

    /// <summary>Power saving has switched it off, and switches it on only if it is in service.</summary>
    public bool IsPoweredDown { get; init; }

    /// <summary>The scheduler itself is booting or rebooting it.</summary>
    public bool IsBooting { get; init; }

    /// <summary>The scheduler would answer a drain by ending its jobs.</summary>
    public bool DrainEndsJobs { get; init; }

    /// <summary>The scheduler can reboot it now without harming a job or a reservation.</summary>
    public bool CanReboot { get; init; }

    /// <summary>When the scheduler last saw it come up.</summary>
    public long? UpSinceUnixMs { get; init; }

    /// <summary>The boot that it last reported to the scheduler, in the form of <see cref="ClusterNode.Boot"/>; null: unknown.</summary>
    public string? Boot { get; init; }

    /// <summary>Its mark asks for its pods to be moved once it is proven dead, and nobody has done that yet.</summary>
    public bool AwaitsEviction { get; init; }

    /// <summary>We have declared it out of service, so its pods start elsewhere.</summary>
    public bool IsEvicted { get; init; }

    /// <summary>It has reported another boot than the one that was evicted.</summary>
    public bool HasRebooted { get; init; }

    /// <summary>Null: the scheduler has neither conditions nor events.</summary>
    public ImmutableArray<PublishedCondition>? Published { get; init; }
}
