using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>Decides which facts apply to each node at one moment, for the filters, the search and the heat map.</summary>
public sealed class NodeFacts(NodeStatus status, long? nowUnixMs = null)
{
    private static readonly NodeFact[] All = Enum.GetValues<NodeFact>();

    private static readonly Dictionary<NodeState, string[]> StateKeywords = Enum.GetValues<NodeState>()
        .ToDictionary(
            static state => state,
            static state => EnumNames.Text(state).Split(' ').Append(state.Name()).ToArray()
        );

    private readonly long now = nowUnixMs ?? ClusterTime.UnixMs;
    private readonly PlannedAbsences absences = new(status, nowUnixMs);
    private readonly OutageFinder outages = new(status);
    private readonly bool isCurrent = HealthViewBuilder.Blocker(status) is null;

    /// <summary>The word of each <see cref="NodeFact"/>, in its order.</summary>
    public static IReadOnlyList<string> Words { get; } =
    ["down", "quarantined", "critical", "warning", "unknown", "never_joined", "maintenance", "healthy", "off", "out"];

    /// <exception cref="FormatException">No fact has this word.</exception>
    public static NodeFact Parse(string word) =>
        Array.FindAll(All, fact => WordOf(fact) == word) is [var found]
            ? found
            : throw new FormatException($"a fact is one of {string.Join(", ", Words)}, not {Spelling.Shown(word)}");

    public static string WordOf(NodeFact fact) => Words[(int)fact];

    public IEnumerable<NodeFact> Of(NodeId node) => All.Where(fact => Has(node, fact));

    public bool Has(NodeId node, NodeFact fact) => Has(node, status.StateOf(node), fact);

    /// <summary>See <see cref="PlannedAbsences"/>.</summary>
    public bool IsPlanned(NodeId node) => absences.IsIntended(node, status.StateOf(node));

    /// <summary>The fact that colours the node. A planned absence is no problem, so it yields to maintenance.</summary>
    public NodeFact Foremost(NodeId node)
    {
        var state = status.StateOf(node);
        foreach (var fact in All.AsSpan(..(int)NodeFact.NeverJoined))
        {
            if (Has(node, state, fact))
            {
                return fact;
            }
        }

        return state switch
        {
            NodeState.Off or NodeState.ShuttingDown => NodeFact.Off,
            _ when Has(node, state, NodeFact.Maintenance) => NodeFact.Maintenance,
            _ when Has(node, state, NodeFact.Out) => NodeFact.Out,
            NodeState.NeverJoined => NodeFact.NeverJoined,
            _ => NodeFact.Healthy,
        };
    }

    public bool Matches(NodeId node, string name, Search search) =>
        search.Matches(
            [name],
            LabelsOf(node),
            TextsOf(node),
            StateKeywords[status.StateOf(node)].Concat(Of(node).Select(WordOf))
        );

    private bool Has(NodeId node, NodeState state, NodeFact fact) =>
        fact switch
        {
            // Without its rasd, a node may well be running.
            NodeFact.Down => state != NodeState.AgentDown && state.Severity() == Level.Bad,
            NodeFact.Quarantined => status.State.Conditions.IsQuarantined(node),
            NodeFact.Critical => HasCondition(node, ConditionSeverity.Critical),
            NodeFact.Warning => HasCondition(node, ConditionSeverity.Warning) || IsImpaired(node, state),
            NodeFact.Unknown => state == NodeState.Unknown || (state == NodeState.Up && !isCurrent),
            NodeFact.NeverJoined => state == NodeState.NeverJoined,
            NodeFact.Maintenance => status.State.NotificationRules.IsInMaintenance(node, now),
            NodeFact.Healthy => Foremost(node) == NodeFact.Healthy,
            NodeFact.Out => outages.Of(node) is not null,
            _ => state == NodeState.Off,
        };

    private bool HasCondition(NodeId node, ConditionSeverity severity) =>
        status.State.Conditions.ActiveOf(node).Any(record => record.Condition.Severity == severity);

    private bool IsImpaired(NodeId node, NodeState state) =>
        state switch
        {
            NodeState.Degraded or NodeState.AgentDown => true,
            NodeState.Off or NodeState.ShuttingDown => !absences.IsIntended(node, state),
            NodeState.Up => status.PanicReporting.CaptureOf(node).IsImpaired,
            _ => false,
        };

    private IEnumerable<(string Key, string Value)> LabelsOf(NodeId node) =>
        status.Nodes.LabelsOf(node).Select(static label => (label.Key, label.Value));

    private IEnumerable<string> TextsOf(NodeId node)
    {
        yield return NodeQuery.KernelOf(status, node);
        foreach (var record in status.State.Conditions.ActiveOf(node))
        {
            yield return record.Condition.Type;
            yield return record.Condition.Subject;
            yield return record.Condition.Reason;
        }

        foreach (var (_, mute) in status.State.NotificationRules.Covering(node, now))
        {
            yield return mute.Audit.Why;
        }
    }
}
