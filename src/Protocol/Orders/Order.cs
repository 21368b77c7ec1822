using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What an operator orders for some nodes, an incident or a crash signature.</summary>
public enum OrderKind
{
    /// <summary>Not set; refused.</summary>
    None = 0,
    Quarantine = 1,
    Release = 2,
    Clear = 3,
    Label = 4,
    Remove = 5,
    Approve = 6,

    /// <summary>The tokens that were issued to the name in <see cref="Order.Subject"/> before the order.</summary>
    RevokeHolder = 17,

    /// <summary>The token whose serial number is <see cref="Order.Subject"/>.</summary>
    RevokeSerial = 18,

    /// <summary>For this kind and the next two, the note's text is <see cref="AuditDetails.Why"/>.</summary>
    Note = 20,

    /// <summary>Become the owner of an incident.</summary>
    Take = 21,

    /// <summary>Leave an incident without an owner.</summary>
    Untake = 22,
    MarkKnown = 23,
    MarkFixed = 24,
    ForgetIssue = 25,
}

/// <summary>Why the master has refused an order.</summary>
public enum OrderRefusal
{
    /// <summary>It is accepted.</summary>
    None = 0,

    /// <summary>The nodes have been removed.</summary>
    Removed = 1,

    /// <summary>The quarantine, condition or known issue is not the one that the order names.</summary>
    Replaced = 2,

    /// <summary>The nodes would have more than <see cref="NodeLabel.CountMax"/> labels.</summary>
    TooManyLabels = 3,

    /// <summary>A removal would end the nodes' quarantine.</summary>
    Quarantined = 4,

    /// <summary>The machine cannot be let in; <see cref="Order.Reason"/> says why.</summary>
    NotApprovable = 5,

    /// <summary>The ledger has <see cref="RevocationRecord.CountMax"/> revocations.</summary>
    TooManyRevocations = 16,

    /// <summary>The incident has <see cref="IncidentNote.CountMax"/> notes.</summary>
    TooManyNotes = 19,

    /// <summary><see cref="Order.Owner"/> has taken the incident.</summary>
    Taken = 20,

    /// <summary>There are <see cref="KnownIssues.CountMax"/> known issues.</summary>
    TooManyIssues = 21,

    /// <summary>The signature is not known, and the order does not describe a new issue.</summary>
    NoSuchIssue = 22,
}

/// <summary>One boot of a machine whose join is refused.</summary>
/// <param name="Source">The IP address that it calls from.</param>
public sealed record WaitingJoin(string Name, string Source, BootId Boot);

/// <summary>An operator's intent, which the master checks against its own state.</summary>
/// <param name="Id">A random number. The master uses it to recognize a repeated request, and the caller to find the decision.</param>
/// <param name="Nodes">Ascending.</param>
public sealed record Order(ulong Id, OrderKind Kind, EquatableArray<NodeId> Nodes, AuditDetails Audit)
{
    /// <summary>Most <see cref="Joins"/> of one order, which keeps its entry small enough for etcd.</summary>
    public const int JoinsMax = 500;

    /// <summary>For a quarantine, the reason of its condition. For a refused approval, the explanation for the operator.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Clear only conditions of this type; empty: any but quarantine.</summary>
    public string Type { get; init; } = "";

    /// <summary>For a clear, the subject of the conditions to clear; empty matches any. For a revocation, the name or serial number; the
    /// master empties it if that is already revoked.</summary>
    public string Subject { get; init; } = "";

    /// <summary>
    /// If set, the order applies only to what the order or incident at this index created. A caller can thus release its own quarantine
    /// without releasing one that someone else has set since. For a known issue, it is the version that the caller read.
    /// </summary>
    public LogIndex Only { get; init; }

    public EquatableArray<NodeLabel> SetLabels { get; init; }

    public EquatableArray<string> RemoveKeys { get; init; }

    /// <summary>Remove quarantined nodes too, or override the owner of an incident.</summary>
    public bool IsForced { get; init; }

    /// <summary>The machines to approve. The master fills in <see cref="Nodes"/> with those whose name or address they take.</summary>
    public EquatableArray<WaitingJoin> Joins { get; init; }

    /// <summary>It is a revocation that changes something. The master empties the subject of one that does not.</summary>
    public bool Revokes => Kind is OrderKind.RevokeHolder or OrderKind.RevokeSerial && Subject.Length > 0;

    /// <summary>The incident of a note, or the one to take or give up.</summary>
    public IncidentId? Incident { get; init; }

    /// <summary>How many notes that incident has before the order.</summary>
    public int NoteCount { get; init; }

    /// <summary>The incident's owner before the order; empty if it has none.</summary>
    public string Owner { get; init; } = "";

    /// <summary>The known issue to add, change or forget.</summary>
    public IssueDetails? Issue { get; init; }

    /// <summary>It is about an incident or a known issue, so its decision is all that it appends.</summary>
    public bool IsTriage => Kind is >= OrderKind.Note and <= OrderKind.ForgetIssue;

    /// <summary>Whether this release or clear matches the condition, ignoring <see cref="Only"/>. Only a release matches a quarantine.</summary>
    internal bool Selects(Condition condition) =>
        condition.Type == Condition.Quarantine
            ? Kind == OrderKind.Release
            : Kind == OrderKind.Clear
                && (Type.Length == 0 || condition.Type == Type)
                && (Subject.Length == 0 || condition.Subject == Subject);

    /// <summary>A release or clear ends this condition.</summary>
    internal bool Ends(ConditionRecord record) =>
        Selects(record.Condition) && (Only == default || Only == record.Order || Only == record.Incident.Index);

    /// <summary>A node's labels after the order, sorted by key.</summary>
    internal EquatableArray<NodeLabel> Relabel(EquatableArray<NodeLabel> labels) =>
        [
            .. labels
                .Where(label => !RemoveKeys.Contains(label.Key) && SetLabels.All(set => set.Key != label.Key))
                .Concat(SetLabels)
                .OrderBy(static label => label.Key, StringComparer.Ordinal),
        ];
}
