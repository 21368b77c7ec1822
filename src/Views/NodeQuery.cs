using System.Runtime.CompilerServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>One page of a <see cref="NodeQuery"/>.</summary>
/// <param name="More">Further pages follow.</param>
/// <param name="Counts">The matching nodes of all pages, for each state that has any.</param>
public sealed record NodePage(
    IReadOnlyList<TopologyNode> Nodes,
    bool More,
    IReadOnlyList<(NodeState State, int Count)> Counts
);

/// <summary>Selects servers and agents. A filter that is null or empty matches every node.</summary>
public sealed record NodeQuery
{
    /// <summary>The largest page.</summary>
    public const int CountMax = 1000;

    // Sorted once for each set of nodes, not for each page.
    private static readonly ConditionalWeakTable<SiteDirectory, (string Name, NodeId Id)[]> Sorted = [];

    /// <summary>Only these names.</summary>
    public HostList? Hosts { get; init; }

    /// <summary>Any of these states.</summary>
    public EquatableArray<NodeState> States { get; init; }

    /// <summary>Any of these panic reporting states.</summary>
    public EquatableArray<PanicReportingState> PanicReporting { get; init; }

    /// <summary>Any of these capture methods.</summary>
    public EquatableArray<CaptureMethod> Capture { get; init; }

    /// <summary>Only agents, or only servers.</summary>
    public bool? IsAgent { get; init; }

    /// <summary>All of these labels. An empty value matches any value.</summary>
    public EquatableArray<NodeLabel> Labels { get; init; }

    /// <summary>Only nodes with an active condition that is at least this severe.</summary>
    public ConditionSeverity Severity { get; init; }

    /// <summary>Only nodes with an active condition of this type.</summary>
    public string ConditionType { get; init; } = "";

    /// <summary>Only agents that report the health problem with this code.</summary>
    public string Problem { get; init; } = "";

    /// <summary>All of these.</summary>
    public EquatableArray<NodeFact> Facts { get; init; }

    /// <summary>Only nodes that match every word.</summary>
    public Search? Search { get; init; }

    /// <summary>The last name of the previous page.</summary>
    public string After { get; init; } = "";

    /// <summary>The page's size.</summary>
    public int Count { get; init; } = 100;

    /// <summary>Counts every matching node, but allocates only for those of the page.</summary>
    public NodePage Run(NodeStatus status)
    {
        var (site, page, more) = (status.Nodes, new List<TopologyNode>(), false);
        var counts = new int[(int)Enum.GetValues<NodeState>().Max() + 1];
        foreach (var (name, id) in Matching(status))
        {
            counts[(int)status.StateOf(id)]++;
            if (page.Count == Math.Clamp(Count, 1, CountMax))
            {
                more = true;
            }
            else if (page.Count > 0 || After.Length == 0 || Compare(name, After) > 0)
            {
                page.Add(site.Listed(id)!);
            }
        }

        var states = Enum.GetValues<NodeState>().Select(state => (state, Count: counts[(int)state]));
        return new(page, more, [.. states.Where(static state => state.Count > 0)]);
    }

    /// <summary>The matching nodes of all pages, by name.</summary>
    public IEnumerable<(string Name, NodeId Id)> Matching(NodeStatus status)
    {
        var facts = new NodeFacts(status);
        return Ordered(status.Nodes)
            .Where(node => Matches(status, node.Name, node.Id) && Matches(facts, node.Name, node.Id));
    }

    /// <summary>The kernel release of a node's latest boot; empty: not recorded.</summary>
    public static string KernelOf(NodeStatus status, NodeId node) =>
        status.State.NodeBoots.GetValueOrDefault(node) is { } boots
            ? status.State.Boots.Of(node, boots.Current.Id)?.Details.Kernel ?? ""
            : "";

    public static (string Name, NodeId Id)[] Ordered(SiteDirectory site) => Sorted.GetValue(site, Sort);

    private static (string Name, NodeId Id)[] Sort(SiteDirectory site)
    {
        (string Name, NodeId Id)[] nodes =
        [
            .. site.Members.Nodes.Select(static node => (node.Name, node.Id)),
            .. site.Agents.Active.Values.Select(static agent => (agent.Name, agent.Node)),
            .. site.Agents.Expected.Values.Select(static agent => (agent.Name, agent.Node)),
        ];
        Array.Sort(nodes, static (left, right) => Compare(left.Name, right.Name));
        return nodes;
    }

    /// <summary>Puts cn9 before cn10: where two names differ, the longer run of digits comes later.</summary>
    public static int Compare(string left, string right)
    {
        var at = left.AsSpan().CommonPrefixLength(right);
        var (ours, theirs) = (Digits(left.AsSpan(at)), Digits(right.AsSpan(at)));
        var isInNumber = (at > 0 && char.IsAsciiDigit(left[at - 1])) || (ours > 0 && theirs > 0);
        return isInNumber && ours != theirs ? ours - theirs : string.CompareOrdinal(left, right);

        static int Digits(ReadOnlySpan<char> text) =>
            text.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : text.Length;
    }

    private bool Matches(ConditionRecord record) =>
        record.Condition.Severity >= Severity && (ConditionType.Length == 0 || record.Condition.Type == ConditionType);

    private bool Matches(NodeFacts facts, string name, NodeId id)
    {
        foreach (var fact in Facts)
        {
            if (!facts.Has(id, fact))
            {
                return false;
            }
        }

        return Search is not { IsEmpty: false } search || facts.Matches(id, name, search);
    }

    private bool Matches(NodeStatus status, string name, NodeId id)
    {
        foreach (var wanted in Labels)
        {
            var isFound = false;
            foreach (var label in status.Nodes.LabelsOf(id))
            {
                isFound |= label.Key == wanted.Key && (wanted.Value.Length == 0 || label.Value == wanted.Value);
            }

            if (!isFound)
            {
                return false;
            }
        }

        return (IsAgent ?? id.IsAgent) == id.IsAgent
            && (Hosts?.Contains(name) ?? true)
            && (States.Count == 0 || States.Contains(status.StateOf(id)))
            && (
                Problem.Length == 0
                || Views.AgentFaultViewBuilder.CodesOf(Views.AgentFaultViewBuilder.Of(status, id)).Contains(Problem)
            )
            && ((Severity == default && ConditionType.Length == 0) || status.State.Conditions.ActiveOf(id).Any(Matches))
            && (Capture.Count == 0 || Capture.Contains(status.PanicReporting.CaptureOf(id).Method))
            && (PanicReporting.Count == 0 || PanicReporting.Contains(status.PanicReporting.Of(id)));
    }
}
