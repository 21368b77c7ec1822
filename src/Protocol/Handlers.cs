using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A handler as it is declared in the log (H1). A connection shows only that a declared handler is present.</summary>
/// <param name="Name">Unique; a DNS label.</param>
/// <param name="Kinds">Which events it reacts to.</param>
/// <param name="Deadline">How long one call may take.</param>
/// <param name="Required">The ack waits for this handler, at most until shortly before the victim's window ends.</param>
/// <param name="Idempotent">A later master may start it again, with the incident id as key.</param>
/// <param name="NeedsSilence">The handler starts only once the victim's heartbeats have stopped too, because a report may be forged
/// (protocol.md 11).</param>
public sealed record HandlerDeclaration(
    string Name,
    EquatableArray<EventKind> Kinds,
    TimeSpan Deadline,
    bool Required,
    bool Idempotent,
    bool NeedsSilence
)
{
    /// <summary>The most handlers that a log, a node or an incident can have. The decoders reject more.</summary>
    public const int CountMax = 256;
}

/// <summary>One start of one handler. The incident id is the idempotency key.</summary>
/// <param name="Report">The incident's first report, or null if the node became unresponsive without one.</param>
/// <param name="Term">The master's term, which external systems can use as a fencing token. Zero if the node made the call itself, for an
/// OOM in which a local task waits for memory.</param>
public sealed record HandlerCall(
    IncidentId Incident,
    string Handler,
    NodeId Victim,
    EventKind Kind,
    EventReport? Report,
    TimeSpan Deadline,
    Term Term
)
{
    /// <summary>The incident's message, which may come from a later report than <see cref="Report"/>; empty: none.</summary>
    public string Message
    {
        get => field ?? EventDetail.TextOf(Report);
        init => field = value.Length == 0 || value == EventDetail.TextOf(Report) ? null : value;
    }

    /// <summary>The best known cause when the call was made; empty: none.</summary>
    public string Cause
    {
        get => field ?? Message;
        init => field = value.Length == 0 || value == Message ? null : value;
    }

    /// <summary>The crash signature when the call was made; empty: none.</summary>
    public string Signature { get; init; } = "";

    /// <summary>See <see cref="Diagnosis.IsDumping"/>.</summary>
    public bool IsDumping { get; init; }

    /// <summary>Set if the kind is <see cref="EventKind.Condition"/>.</summary>
    public Condition? Condition { get; init; }
}

/// <summary>What a handler answered.</summary>
/// <param name="Result">For a power-off, any value but zero is a veto. For an OOM it is the number of freed pages. Otherwise the handler
/// defines it.</param>
/// <param name="Message">Optional text for the operator, at most 512 characters.</param>
public sealed record HandlerResult(string Handler, HandlerOutcome Outcome, ulong Result, string Message);
