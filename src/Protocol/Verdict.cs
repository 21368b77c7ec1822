namespace ClusterRas.Protocol;

/// <summary>The master's answer to a report. Only <see cref="Recorded"/> can later change to another verdict.</summary>
public enum Verdict
{
    /// <summary>Not set. The decoder refuses this value.</summary>
    None = 0,

    /// <summary>Committed on a majority. There is no required handler, or they have not finished in time.</summary>
    Recorded = 1,

    /// <summary>Committed, and every required handler did its work.</summary>
    Handled = 2,

    /// <summary>Committed, and at least one required handler failed, was absent or is unknown.</summary>
    Failed = 3,

    /// <summary>The incident was already closed. The report is stored as evidence and changes nothing (F4).</summary>
    Closed = 4,

    /// <summary>The victim is not in the topology, so no incident was opened (F5).</summary>
    UnknownVictim = 5,
}

/// <summary>The result of an attempt to ack. Only <see cref="Acked"/> may be shown as "acked".</summary>
public enum ReleaseOutcome
{
    /// <summary>Not set. The decoder refuses this value.</summary>
    None = 0,

    /// <summary>The waiting kernel or caller took the answer: sysSentry's MSG_ACK ioctl returned 0, or the caller read it.</summary>
    Acked = 1,

    /// <summary>The window was over by the witness's clock; nothing was written.</summary>
    Late = 2,

    /// <summary>The kernel knows no such message any more (ENOENT).</summary>
    NoSuchMessage = 3,

    /// <summary>The device was reopened, or another event has reused the kernel's message id. Nothing was written, because the ack could
    /// have released the wrong event (D1, D2).</summary>
    Overtaken = 4,

    /// <summary>Writing failed otherwise, or the caller had gone.</summary>
    Failed = 5,

    /// <summary>Nobody waited for this report.</summary>
    NobodyWaits = 6,
}

/// <summary>Why an incident ended.</summary>
public enum CloseReason
{
    /// <summary>Not set. The decoder refuses this value.</summary>
    None = 0,

    /// <summary>The victim has joined with a new boot.</summary>
    Rebooted = 1,

    /// <summary>The victim has withdrawn its own report.</summary>
    Cancelled = 2,

    /// <summary>The boot that was reported to be ending still runs long after the window.</summary>
    Contradicted = 3,

    /// <summary>An operator closed it.</summary>
    Operator = 4,

    /// <summary>The node survives this kind of event, so the incident closed at once.</summary>
    Noted = 5,

    /// <summary>An unresponsive node has responded again in the same boot.</summary>
    HeardAgain = 6,
}

/// <summary>What one handler answered for one incident.</summary>
public enum HandlerOutcome
{
    /// <summary>Not set. The decoder refuses this value.</summary>
    None = 0,

    /// <summary>Did its work.</summary>
    Done = 1,

    /// <summary>Says that it failed, or threw, or exited non-zero.</summary>
    Failed = 2,

    /// <summary>Was not connected within <see cref="ProtocolOptions.HandlerPresentWithin"/> of its start.</summary>
    Absent = 3,

    /// <summary>Did not answer by its deadline.</summary>
    TimedOut = 4,

    /// <summary>The master or the <c>rasd</c> that started it is gone. The handler is not idempotent, so it is not started again
    /// (H3).</summary>
    Unknown = 5,
}
