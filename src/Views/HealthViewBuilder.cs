using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>A problem of the health judgement, with the fields of <c>rasctl health --json</c>.</summary>
public sealed record ProblemView(string Severity, string Code, string? Node, string Message, string Fix);

/// <summary>Applies <see cref="HealthJudgement"/> to a node's own status.</summary>
public static class HealthViewBuilder
{
    /// <summary>Critical problems come first.</summary>
    public static List<HealthProblem> Of(NodeStatus status) =>
        HealthJudgement.Of(
            Facts(status),
            [.. CatchingUp(status), .. status.Problems, .. AgentSummary.Of(status)?.Problems() ?? []]
        );

    /// <param name="what">What the node does not have yet.</param>
    public static HealthProblem CatchingUp(NodeStatus status, string what) =>
        HealthProblem.Warning(
            "catching_up",
            status.Of(status.Node),
            $"{status.Of(status.Node)} is still copying {what} from the other servers",
            "wait for it to finish before you stop or replace another server"
        );

    /// <summary>What follows from the members' states alone. Its cost does not depend on the number of agents.</summary>
    public static List<HealthProblem> OfMembers(NodeStatus status) => HealthJudgement.Of(Facts(status), []);

    /// <summary>Why this server cannot get a report committed; null: it can.</summary>
    public static HealthProblem? Blocker(NodeStatus status) =>
        OfMembers(status).Find(static problem => problem.Level == HealthLevel.Critical);

    public static ProblemView View(HealthProblem problem) =>
        new(problem.Level.ToString().ToLowerInvariant(), problem.Code, problem.Node, problem.Message, problem.Fix);

    private static HealthProblem[] CatchingUp(NodeStatus status) =>
        status.IsCatchingUp ? [CatchingUp(status, "the ledger")] : [];

    private static HealthFacts Facts(NodeStatus status) =>
        new(
            status.Of(status.Node),
            status.Master is not null,
            [.. status.TopologyStatus.Topology.Nodes.Select((node, at) => Facts(status, node, status.Health[at]))],
            [
                .. status.Voters.Select(voter => new VoterCondition(
                    status.Of(voter.Node),
                    status.IsHeard(voter.Node),
                    status.VotersWithReplacedData.Contains(voter.Node)
                )),
            ]
        )
        {
            Excluded = status.Out,
            StorageError = status.StorageStalled,
            EtcdError = status.Store is { } store ? store.Problem ?? "" : null,
            BootstrapWait = status.FirstStartWaits,
            LedgerLoss = status.LedgerLoss is { } loss
                ? (
                    [.. loss.Lost.Select(node => status.Of(node))],
                    [.. loss.Unreachable.Select(node => status.Of(node))]
                )
                : null,
            IsLedgerEmpty = status.LastIndex.Value <= 1,
            MasterAge = status.MasterHeardAgo,
        };

    private static MemberFacts Facts(NodeStatus status, TopologyNode node, NodeHealth health) =>
        new(
            node.Name,
            health switch
            {
                NodeHealth.Up => Reachability.Up,
                NodeHealth.Degraded => Reachability.Degraded,
                NodeHealth.AgentDown => Reachability.AgentDown,
                _ => Reachability.Unreachable,
            },
            status.VotersWithReplacedData.Contains(node.Id),
            status.State.OpenFatal(node.Id)?.Id.Index.Value
        )
        {
            IsOff = status.StateOf(node.Id) == NodeState.Off,
            IsShuttingDown = status.StateOf(node.Id) == NodeState.ShuttingDown,
            IsAbsencePlanned = new PlannedAbsences(status).Covers(node.Id, status.StateOf(node.Id)),
            PanicReporting = PanicReportingViewBuilder.Of(status, node.Id) is { Level: Level.Weak or Level.Bad } view
                ? (view.Reason, view.Fix)
                : null,
        };
}
