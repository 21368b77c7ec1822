using ClusterRas.Protocol;

namespace ClusterRas.Node;

internal enum CommitStatus
{
    Committed,

    /// <summary>The same request would be refused again.</summary>
    Refused,

    /// <summary>Nothing was committed, because the master or the state that the request was based on has changed.</summary>
    TryAgain,

    /// <summary>A handover has not begun, because the successor's log is behind.</summary>
    SuccessorBehind,

    /// <summary>The request was withdrawn without an answer. A master that had accepted it may still commit it.</summary>
    TimedOut,
}

/// <summary>What became of a request to the master.</summary>
/// <param name="Reason">Text for people; empty exactly if the request was committed.</param>
internal sealed record CommitResult(CommitStatus Status, string Reason)
{
    public const string MasterChanging = "the master is changing; try again";
    public const string MasterBusy = "the master is handing over or waiting for its disk; try again";
    public const string NotCaughtUp = "it is not caught up";
    public const string HandoverFailed = "is still master";

    public static CommitResult Committed { get; } = new(CommitStatus.Committed, "");

    public static CommitResult TimedOut { get; } = new(CommitStatus.TimedOut, "the master did not answer");

    public bool IsCommitted => Status == CommitStatus.Committed;

    public bool IsTimedOut => Status == CommitStatus.TimedOut;

    public static CommitResult Refused(string reason) => new(CommitStatus.Refused, reason);

    /// <summary>Classifies the master's answer, which every release sends as text.</summary>
    /// <remarks>Other refusals also say "try again", but to an operator, whose credential must be checked again.</remarks>
    public static CommitResult Of(string refusal) =>
        refusal switch
        {
            "" => Committed,
            AttachmentRules.Retry or MasterChanging or MasterBusy => new(CommitStatus.TryAgain, refusal),
            _ when IsSuccessorBehind(refusal) => new(CommitStatus.SuccessorBehind, refusal),
            _ => Refused(refusal),
        };

    /// <summary>Not a handover that began and failed: that one is in the audit log already.</summary>
    private static bool IsSuccessorBehind(string refusal) =>
        refusal.Contains(NotCaughtUp, StringComparison.Ordinal)
        && !refusal.EndsWith(HandoverFailed, StringComparison.Ordinal);
}
