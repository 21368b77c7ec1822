using System.Collections.Immutable;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>In order of urgency.</summary>
public enum StepKind
{
    /// <summary>Takes a failed node out of service, and ends its jobs.</summary>
    Mark,

    /// <summary>Declares a node out of service, if it is proven dead.</summary>
    Evict,

    EndEviction,

    /// <summary>Keeps a job that is a repeat suspect from starting again.</summary>
    Hold,

    /// <summary>Stops new work on a node.</summary>
    Drain,

    /// <summary>Returns a node to service, if it passes the check.</summary>
    Release,

    Reboot,

    /// <summary>Creates the Events of a crash.</summary>
    Announce,

    /// <summary>Writes Node conditions.</summary>
    Publish,
}

/// <summary>One change to one node of the scheduler.</summary>
/// <param name="Node">Our name for the node.</param>
/// <param name="Name">The scheduler's.</param>
/// <param name="Incident">The failure or condition that it is about; 0: none.</param>
public sealed record Step(StepKind Kind, string Node, string Name, ulong Incident, string Text)
{
    /// <summary>The mark that the plan saw.</summary>
    public Mark? From { get; init; }

    /// <summary>The history that a new mark carries.</summary>
    public HistoryId History { get; init; }

    /// <summary><see cref="From"/> is from lost history, so the node must stay out of service after this failure too.</summary>
    public bool KeepsLostMark { get; init; }

    /// <summary>This mark replaces the scheduler's own reboot order, which would resume the node before its checks.</summary>
    public bool EndsReboot { get; init; }

    /// <summary>The boot that the plan saw.</summary>
    public string Boot { get; init; } = "";

    public bool IsPoweredDown { get; init; }

    /// <summary>A new automatic drain, which needs room below the cap: the number of the node's oldest fault.</summary>
    public ulong? QueuedSince { get; init; }

    /// <summary>What <see cref="StepKind.Publish"/> writes.</summary>
    public ImmutableArray<PublishedCondition> Conditions { get; init; } = [];

    /// <summary>The pods that <see cref="StepKind.Announce"/> gives an Event.</summary>
    public Casualties? Lost { get; init; }

    /// <summary>The latest run of the job that <see cref="StepKind.Hold"/> holds.</summary>
    public Workload? Suspect { get; init; }

    /// <summary>Its number, or that of its array or heterogeneous job.</summary>
    public string Job => Suspect?.Family()?.Id ?? "";

    /// <summary>The node has the mark that this step would make for a failure.</summary>
    public bool IsMarkedIn(SchedulerNode target) =>
        target.Mark is { IsFailure: true } mark && (mark.Incident, mark.History) == (Incident, History);

    /// <summary>As rasctl shows it.</summary>
    public string Action => Kind == StepKind.EndEviction ? "end_eviction" : Kind.ToString().ToLowerInvariant();
}

/// <summary>Why a node is not in the state that its health calls for.</summary>
public sealed record Obstacle(string Node, string Reason);

/// <summary>A node that the scheduler has out of service, or that the drain cap keeps in.</summary>
public sealed record ObservedNode(SchedulerState State, SchedulerNode Target);

/// <summary>A mark that only a person can end, because the record of its causes is lost or incomplete.</summary>
/// <param name="Name">The scheduler's name for the node.</param>
public sealed record LostMark(string Name, Mark Mark)
{
    /// <summary>The command that ends it.</summary>
    public string Command(string scheduler) =>
        scheduler == "slurm"
            ? $"scontrol update NodeName={Name} State=RESUME"
            : $"kubectl taint node {Name} {(Mark.IsFailure ? KubernetesNode.Failed : KubernetesNode.Drained)}-";
}

/// <param name="Names">The scheduler's name for each of our nodes that it knows.</param>
/// <param name="Unknown">Our nodes that it does not know.</param>
/// <param name="Capped">Unhealthy nodes that stay in service, the next first.</param>
/// <param name="Cap">How many nodes may be out of service for a condition before new automatic drains wait.</param>
public sealed record Plan(
    IReadOnlyList<Step> Steps,
    IReadOnlyList<Obstacle> Obstacles,
    IReadOnlyDictionary<string, string> Names,
    IReadOnlyList<string> Unknown,
    IReadOnlyList<string> Capped,
    int Cap,
    int JoinedCount
)
{
    public IReadOnlyList<UnprovenNode> Unproven { get; init; } = [];

    public IReadOnlyList<LostMark> LostMarks { get; init; } = [];

    /// <summary>By our name. The other nodes of <see cref="Names"/> are in service.</summary>
    public IReadOnlyDictionary<string, ObservedNode> Observed { get; init; } = new Dictionary<string, ObservedNode>();

    /// <summary>The nodes that count towards the cap, or would once they are marked or drained.</summary>
    public IReadOnlyList<string> DrainedOrUnhealthy { get; init; } = [];

    public string? CapProblem =>
        Capped.Count switch
        {
            0 => null,
            1 => $"1 unhealthy node stays in service (next: {Capped[0]}): {Allowance}",
            _ => $"{Capped.Count} unhealthy nodes stay in service (next: {Capped[0]}): {Allowance}",
        };

    private string Allowance => $"drain_max_percent allows {Cap} of {JoinedCount}";

    public static string NoMatchFix(string scheduler) =>
        scheduler == "slurm"
            ? "check that SLURM_CONF names the right cluster, and that each NodeName is the node's name here"
            : "check the kubeconfig, or label the nodes: kubectl label node NAME clusterras/node=NODE";

    /// <summary>The problem if <see cref="Names"/> is empty.</summary>
    public string NoMatch(string scheduler) =>
        $"{scheduler} knows no node of this cluster" + (Unknown is [var first, ..] ? $", such as {first}" : "");
}
