namespace ClusterRas.Protocol;

/// <summary>What a caller can do about a refused request.</summary>
public enum RefusalCode
{
    /// <summary>Repeating it does not help, or is an operator's decision.</summary>
    Final = 0,

    /// <summary>Nothing was appended, because the master or the state that the request was based on has changed.</summary>
    TryAgain = 1,

    /// <summary>A handover has not begun, because the successor's log is behind.</summary>
    SuccessorBehind = 2,

    /// <summary>It is not yet known whether the machine that had a joining agent's name or address is down.</summary>
    Undecided = 3,
}

/// <summary>The master's judgement of a request. A plain text converts to a final refusal.</summary>
/// <param name="Refusal">For people; empty: the request is accepted.</param>
public readonly record struct MasterReply(string Refusal, RefusalCode Code = RefusalCode.Final)
{
    public static MasterReply Busy { get; } =
        new("the master is handing over or waiting for its disk; try again", RefusalCode.TryAgain);

    public static MasterReply Changing { get; } = new("the master is changing; try again", RefusalCode.TryAgain);

    /// <summary>The request may succeed if it is made again from the current state.</summary>
    public static MasterReply Outdated { get; } =
        new("the incident or the master has changed; try again", RefusalCode.TryAgain);

    public static MasterReply Undecided { get; } =
        new(
            "the node that had this name or address may still be running; ask again in a few seconds",
            RefusalCode.Undecided
        );

    public bool IsRefused => Refusal.Length > 0;

    public static implicit operator MasterReply(string refusal) => new(refusal);
}
