using System.Runtime.CompilerServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>The agents that are in one state.</summary>
/// <param name="Hosts">A host list, cut after about <see cref="AgentSummary.HostsLengthMax"/> characters; empty if the state is no problem.</param>
public sealed record AgentGroup<TState>(TState State, int Count, string Hosts)
{
    /// <summary>Of <see cref="Count"/>, those whose absence is planned. <see cref="Hosts"/> leaves them out.</summary>
    public int Planned { get; init; }
}

/// <summary>All agents in a few lines. Its size does not depend on their number.</summary>
/// <param name="States">The states that any agent is in.</param>
/// <param name="PanicReporting">Of the running agents only.</param>
public sealed record AgentSummary(
    int Count,
    IReadOnlyList<AgentGroup<NodeState>> States,
    IReadOnlyList<AgentGroup<NodeCapture>> PanicReporting
)
{
    /// <summary>Where a group's host list is cut.</summary>
    public const int HostsLengthMax = 120;

    private const int MassOutageFrom = 1000;

    // In a mass outage, every status differs from the last, and a console asks for 20 a second.
    private static readonly TimeSpan ReusedInMassOutageFor = TimeSpan.FromSeconds(2);

    // A shutdown comes to hang without any other change.
    private static readonly TimeSpan CachedFor = TimeSpan.FromSeconds(10);

    // Watchers, the console and the health judgement read each status several times.
    private static readonly ConditionalWeakTable<AgentRegistry, Cached> Last = [];

    /// <summary>So many nodes have an open incident that views of all of them are refreshed less often.</summary>
    public static bool IsMassOutage(ClusterState state) => state.Open.Count > MassOutageFrom;

    /// <summary>Null: the cluster has no agents and takes none.</summary>
    public static AgentSummary? Of(NodeStatus status)
    {
        var state = status.State;
        if (state.Agents.Count == 0 && status.TopologyStatus.Topology.Tuning[ClusterOption.AgentPort] == 0)
        {
            return null;
        }

        Last.TryGetValue(state.Agents, out var cached);
        if (
            cached is { IsOfMassOutage: true }
            && IsMassOutage(state)
            && (status.At - cached.At).Duration() < ReusedInMassOutageFor
        )
        {
            return cached.Summary;
        }

        object?[] inputs =
        [
            state.NodeBoots,
            state.Incidents,
            status.AgentsSeen,
            status.PanicReporting.Agents,
            status.PanicReporting.AgentPaths,
            status.TopologyStatus.Topology,
            state.NotificationRules,
            state.NotificationRules.Active(ClusterTime.UnixMs).LastOrDefault().Mute,
        ];
        if (
            cached is null
            || (status.At - cached.At).Duration() > CachedFor
            || !cached.Inputs.SequenceEqual(inputs, ReferenceEqualityComparer.Instance)
        )
        {
            cached = new(inputs, status.At, IsMassOutage(state), Summarize(status));
            Last.AddOrUpdate(state.Agents, cached);
        }

        return cached.Summary;
    }

    /// <summary>The agents that are up on every rail.</summary>
    public int Up => States.FirstOrDefault(static group => group.State == NodeState.Up)?.Count ?? 0;

    /// <summary>The unreachable agents whose outage an operator has closed.</summary>
    private (int Count, string? Hosts) KnownDown { get; init; }

    /// <summary>At most one problem for each cause, however many agents have it.</summary>
    public IEnumerable<HealthProblem> Problems()
    {
        var groups = States.Where(static group => group.Hosts.Length > 0).Reverse();
        foreach (var same in groups.GroupBy(static group => Cause(group.State)))
        {
            var filter = string.Concat(same.Select(static group => $" --state {group.State.Name()}"));
            var fix =
                same.Key.Code == "agents_unreachable"
                    ? UnreachableFix(same.Key.Fix, same.Sum(static group => group.Count))
                    : same.Key.Fix;
            yield return same.Key with
            {
                Message = string.Join(
                    "; ",
                    same.Select(static group =>
                        $"{Agents(group.Count - group.Planned)} {Words(group.State)}: {group.Hosts}"
                    )
                ),
                Fix = $"{fix}; list them with rasctl nodes{filter}",
            };
        }

        var unarmed = PanicReporting
            .Where(static group => group.Hosts.Length > 0)
            .OrderByDescending(static group => group.Count)
            .Select(static group => (group.Count, group.Hosts, View: PanicReportingViewBuilder.OfAgents(group.State)))
            .ToList();
        if (unarmed is [{ View: var most }, ..])
        {
            yield return HealthProblem.Warning(
                "agents_panic_reporting",
                null,
                string.Join(
                    "; ",
                    unarmed.Select(static group =>
                        $"panic reporting on {Agents(group.Count)} ({group.Hosts}): {group.View.Reason}"
                    )
                ),
                $"{most.Fix}; list them with rasctl nodes --panic-reporting {most.State} --capture {most.Capture}"
            );
        }
    }

    internal static string Agents(int count) => count == 1 ? "1 agent" : $"{count} agents";

    private string UnreachableFix(string usual, int count)
    {
        if (KnownDown.Count == 0)
        {
            return usual;
        }

        var others = count > KnownDown.Count ? $"; for the others, {usual}" : "";
        return $"an operator closed the incident of {KnownDown.Hosts}, so this lasts until the node boots, or until rasctl nodes remove{others}";
    }

    private static HealthProblem Cause(NodeState state) =>
        state switch
        {
            NodeState.Degraded => HealthProblem.Warning("agents_degraded", null, "", "check their links"),
            NodeState.AgentDown => HealthProblem.Warning(
                "agents_down",
                null,
                "",
                "run rasctl health on them; start rasd-agent if it is stopped, and after a CA rotation copy the new ca.crt and join-token"
            ),
            NodeState.NeverJoined => HealthProblem.Warning(
                "agents_never_joined",
                null,
                "",
                "start rasd-agent on them (if it runs, rasctl health there says why it cannot join), put them in maintenance, or run rasctl nodes remove"
            ),
            NodeState.Off or NodeState.ShuttingDown => HealthProblem.Warning(
                "agents_off",
                null,
                "",
                HealthJudgement.OffFix
            ),
            NodeState.Unknown or NodeState.Unreachable => HealthProblem.Warning(
                "agents_unreachable",
                null,
                "",
                "check the network and the agent port"
            ),
            _ => HealthProblem.Warning("agents_failed", null, "", "see rasctl events list --open"),
        };

    private static string Words(NodeState state) =>
        state switch
        {
            NodeState.Degraded => "not reachable on every rail",
            NodeState.Unknown => "not heard yet",
            NodeState.AgentDown => "stopped or unable to connect",
            _ => EnumNames.Text(state),
        };

    private static AgentSummary Summarize(NodeStatus status)
    {
        var absences = new PlannedAbsences(status);
        var states = new Tally<NodeState>(static state => state != NodeState.Up);
        var reporting = new Tally<NodeCapture>(static capture => capture.IsImpaired);
        var knownDown = new List<string>();
        foreach (var (node, agent) in status.State.Agents.Active.Concat(status.State.Agents.Expected))
        {
            var state = status.StateOf(node);
            states.Add(state, agent.Name, absences.Covers(node, state));
            if (state.IsRunning())
            {
                reporting.Add(Essential(status.PanicReporting.CaptureOf(node)), agent.Name);
            }
            else if (
                state == NodeState.Unreachable
                && status.State.FatalIncidentsOf(node).LastOrDefault() is { Closed: CloseReason.Operator } outage
                && status.State.IsCurrentBoot(outage, announcedBoot: null)
            )
            {
                knownDown.Add(agent.Name);
            }
        }

        return new(
            status.State.Agents.Count,
            states.Groups(static state => state),
            reporting.Groups(static one => (one.Module, one.Paths))
        )
        {
            KnownDown = (knownDown.Count, HostList.Compress(knownDown, HostsLengthMax)),
        };
    }

    /// <summary>Drops the paths that change nothing that is shown, so that such agents share a group.</summary>
    private static NodeCapture Essential(NodeCapture capture) =>
        capture with
        {
            Paths = capture switch
            {
                { Method: CaptureMethod.Notifier } => CapturePaths.NotifierReady,
                { Method: CaptureMethod.Netconsole } => CapturePaths.NetconsoleReady,
                { Module: not (PanicReportingState.Disabled or PanicReportingState.ModuleMissing) } =>
                    CapturePaths.None,
                _ => (capture.Paths & CapturePaths.NotifierSetUp) != 0 ? CapturePaths.NotifierSetUp : capture.Paths,
            },
        };

    private sealed record Cached(object?[] Inputs, Instant At, bool IsOfMassOutage, AgentSummary Summary);

    /// <summary>Counts agents by state, and keeps their names only for the states that are problems.</summary>
    private sealed class Tally<TState>(Func<TState, bool> isProblem)
        where TState : struct
    {
        private readonly Dictionary<TState, (int Count, List<string>? Names)> groups = [];

        public void Add(TState state, string name, bool isPlanned = false)
        {
            var (count, names) = groups.TryGetValue(state, out var known) ? known : (0, isProblem(state) ? [] : null);
            if (!isPlanned)
            {
                names?.Add(name);
            }

            groups[state] = (count + 1, names);
        }

        public List<AgentGroup<TState>> Groups<TKey>(Func<TState, TKey> order) =>
            [
                .. groups
                    .OrderBy(group => order(group.Key))
                    .Select(static group => new AgentGroup<TState>(
                        group.Key,
                        group.Value.Count,
                        HostList.Compress(group.Value.Names ?? [], HostsLengthMax)
                    )
                    {
                        Planned = group.Value.Count - group.Value.Names?.Count ?? 0,
                    }),
            ];
    }
}
