using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>What an operator orders for some nodes.</summary>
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
}

/// <summary>Why the master has refused an order.</summary>
public enum OrderRefusal
{
    /// <summary>It is accepted.</summary>
    None = 0,

    /// <summary>The nodes have been removed.</summary>
    Removed = 1,

    /// <summary>The nodes have another quarantine or condition than the one that the order names.</summary>
    Replaced = 2,

    /// <summary>The nodes would have more than <see cref="NodeLabel.CountMax"/> labels.</summary>
    TooManyLabels = 3,

    /// <summary>A removal would end the nodes' quarantine.</summary>
    Quarantined = 4,

    /// <summary>The machine cannot be let in; <see cref="Order.Reason"/> says why.</summary>
    NotApprovable = 5,
}

/// <summary>One boot of a machine whose join is refused.</summary>
/// <param name="Source">The IP address that it calls from.</param>
public sealed record WaitingJoin(string Name, string Source, BootId Boot);

/// <summary>An operator's intent, which the master checks against its own state.</summary>
/// <param name="Id">A random number, by which a repeated copy and the caller find the decision.</param>
/// <param name="Nodes">Ascending.</param>
public sealed record Order(ulong Id, OrderKind Kind, EquatableArray<NodeId> Nodes, Warrant Warrant)
{
    /// <summary>Most <see cref="Joins"/> of one order, which keeps its entry small enough for etcd.</summary>
    public const int JoinsMax = 500;

    /// <summary>Of a quarantine: the reason of its condition. Of a refused approval: why, for people.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Clear only conditions of this type; empty: any but quarantine.</summary>
    public string Type { get; init; } = "";

    /// <summary>Clear only conditions with this subject; empty: any.</summary>
    public string Subject { get; init; } = "";

    /// <summary>Release or clear only what this order or incident has set; zero: whatever is active.</summary>
    public LogIndex Only { get; init; }

    public EquatableArray<NodeLabel> SetLabels { get; init; }

    public EquatableArray<string> RemoveKeys { get; init; }

    /// <summary>Remove quarantined nodes too.</summary>
    public bool IsForced { get; init; }

    /// <summary>The machines to approve. The master fills in <see cref="Nodes"/> with those whose name or address they take.</summary>
    public EquatableArray<WaitingJoin> Joins { get; init; }

    /// <summary>A release or clear selects this condition, apart from <see cref="Only"/>.</summary>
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
