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

    /// <summary>A join must wait until the master knows whether another machine is down.</summary>
    Undecided,

    /// <summary>The request was withdrawn without an answer. A master that had accepted it may still commit it.</summary>
    TimedOut,
}

/// <summary>What became of a request to the master.</summary>
/// <param name="Reason">Text for people; empty exactly if the request was committed.</param>
internal sealed record CommitResult(CommitStatus Status, string Reason)
{
    public static CommitResult Committed { get; } = new(CommitStatus.Committed, "");

    public static CommitResult TimedOut { get; } = new(CommitStatus.TimedOut, "the master did not answer");

    public bool IsCommitted => Status == CommitStatus.Committed;

    public bool IsTimedOut => Status == CommitStatus.TimedOut;

    public static CommitResult Refused(string reason) => new(CommitStatus.Refused, reason);

    public static CommitResult Of(Effect.Granted answer) =>
        answer.Code switch
        {
            _ when answer.Refusal.Length == 0 => Committed,
            RefusalCode.TryAgain => new(CommitStatus.TryAgain, answer.Refusal),
            RefusalCode.SuccessorBehind => new(CommitStatus.SuccessorBehind, answer.Refusal),
            RefusalCode.Undecided => new(CommitStatus.Undecided, answer.Refusal),
            _ => Refused(answer.Refusal),
        };
}
