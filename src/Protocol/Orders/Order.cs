using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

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

    /// <summary>The machine cannot be let in; <see cref="Order.Approve.Obstacle"/> says why.</summary>
    NotApprovable = 5,

    /// <summary>The nodes have <see cref="QuarantineHolds.PerNodeMax"/> holds.</summary>
    TooManyHolds = 6,

    /// <summary>None of the nodes has an outage.</summary>
    InService = 7,

    /// <summary>The ledger has <see cref="RevocationRecord.CountMax"/> revocations.</summary>
    TooManyRevocations = 16,

    /// <summary>The incident has <see cref="IncidentNote.CountMax"/> notes.</summary>
    TooManyNotes = 19,

    /// <summary><see cref="Order.Annotate.Owner"/> has taken the incident.</summary>
    Taken = 20,

    /// <summary>There are <see cref="KnownIssues.CountMax"/> known issues.</summary>
    TooManyIssues = 21,

    /// <summary>The signature is not known, and the order does not describe a new issue.</summary>
    NoSuchIssue = 22,
}

/// <summary>One boot of a machine whose join is refused.</summary>
/// <param name="Source">The IP address that it calls from.</param>
public sealed record WaitingJoin(string Name, string Source, BootId Boot);

/// <summary>A command about nodes, credentials, an incident or a known issue. The master checks it against its own state, and appends it
/// reduced to what it changes.</summary>
public closed record Order(AuditDetails Audit)
{
    /// <summary>The master uses it to recognize a repeated request, and the caller to find the decision.</summary>
    public ulong Id { get; init; }

    /// <summary>The nodes that it concerns, ascending.</summary>
    public EquatableArray<NodeId> Nodes { get; init; }

    /// <summary>What a quarantine or <see cref="AnnotateOutages"/> adds to the nodes' outages. From feature level 10.</summary>
    public EquatableArray<OutageNote> Notes { get; init; }

    /// <summary>Only adds its <see cref="Notes"/>. Nodes that are in service are left out.</summary>
    /// <param name="IsForced">Change the owner although it is another operator.</param>
    public sealed record AnnotateOutages(bool IsForced, AuditDetails Audit) : Order(Audit)
    {
        /// <summary>In a refusal, that other operator.</summary>
        public string Owner { get; init; } = "";
    }

    /// <summary>Adds a hold.</summary>
    /// <param name="Reason">The reason of the condition.</param>
    public sealed record Quarantine(string Reason, AuditDetails Audit) : Order(Audit);

    /// <summary>Ends some of the nodes' conditions.</summary>
    public closed record EndConditions(AuditDetails Audit) : Order(Audit)
    {
        /// <summary>If set, the order applies only to what the order or incident at this index created. A caller can thus release its own
        /// quarantine without releasing one that someone else has set since.</summary>
        public LogIndex Only { get; init; }

        /// <summary>Whether the condition matches, ignoring <see cref="Only"/>.</summary>
        internal abstract bool Selects(Condition condition);

        internal bool Ends(ConditionRecord record) =>
            Selects(record.Condition) && (Only == default || Only == record.Order || Only == record.Incident.Index);
    }

    /// <summary>Ends all holds, or the one that <see cref="EndConditions.Only"/> names.</summary>
    public sealed record Release(AuditDetails Audit) : EndConditions(Audit)
    {
        internal override bool Selects(Condition condition) => condition.Type == Condition.Quarantine;
    }

    /// <param name="Type">Empty: any but quarantine.</param>
    /// <param name="Subject">Empty: any.</param>
    public sealed record Clear(string Type, string Subject, AuditDetails Audit) : EndConditions(Audit)
    {
        internal override bool Selects(Condition condition) =>
            condition.Type != Condition.Quarantine
            && (Type.Length == 0 || condition.Type == Type)
            && (Subject.Length == 0 || condition.Subject == Subject);
    }

    public sealed record Label(EquatableArray<NodeLabel> Added, EquatableArray<string> RemovedKeys, AuditDetails Audit)
        : Order(Audit)
    {
        /// <summary>A node's labels after the order, sorted by key.</summary>
        internal EquatableArray<NodeLabel> Relabel(EquatableArray<NodeLabel> labels) =>
            [
                .. labels
                    .Where(label => !RemovedKeys.Contains(label.Key) && Added.All(added => added.Key != label.Key))
                    .Concat(Added)
                    .OrderBy(static label => label.Key, StringComparer.Ordinal),
            ];
    }

    /// <param name="IsForced">Remove quarantined nodes too.</param>
    public sealed record Remove(bool IsForced, AuditDetails Audit) : Order(Audit);

    /// <summary>Lets refused machines join. The master fills in <see cref="Nodes"/> with those whose name or address they take.</summary>
    public sealed record Approve(EquatableArray<WaitingJoin> Joins, AuditDetails Audit) : Order(Audit)
    {
        /// <summary>The most joins of one order, which keeps its entry small enough for etcd.</summary>
        public const int JoinsMax = 500;

        /// <summary>In a refusal, the explanation for the operator.</summary>
        public string Obstacle { get; init; } = "";
    }

    /// <param name="Subject">The serial number of a token, or a name whose tokens are revoked up to the time of the order. The master
    /// empties it if that is already revoked.</param>
    public sealed record Revoke(bool IsSerial, string Subject, AuditDetails Audit) : Order(Audit);

    /// <summary>Adds a note to an incident, or changes its owner. The text is <see cref="AuditDetails.Why"/>.</summary>
    /// <param name="Incident">The master removes it if nothing changes.</param>
    public sealed record Annotate(NoteKind Kind, IncidentId? Incident, AuditDetails Audit) : Order(Audit)
    {
        /// <summary>How many notes the incident has before the order.</summary>
        public int NoteCount { get; init; }

        /// <summary>The incident's owner before the order; empty if it has none.</summary>
        public string Owner { get; init; } = "";

        /// <summary>Override that owner, but not a later one.</summary>
        public bool IsForced { get; init; }
    }

    /// <summary>Adds, changes or forgets a known issue.</summary>
    /// <param name="Issue">The master removes it if nothing changes.</param>
    public sealed record ChangeIssue(IssueChange Change, IssueDetails? Issue, AuditDetails Audit) : Order(Audit)
    {
        /// <summary>If set, the version of the issue that the caller read.</summary>
        public LogIndex Only { get; init; }

        /// <summary>The master fills in <see cref="KnownIssue.Transitions"/> as they were before the order. From feature level 10.</summary>
        public EquatableArray<LogIndex> Transitions { get; init; }
    }
}
