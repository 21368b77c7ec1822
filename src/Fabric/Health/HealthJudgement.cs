using static ClusterRas.Fabric.HealthProblem;

namespace ClusterRas.Fabric;

/// <summary>The one list of problems behind <c>rasctl health</c>, the doctor, the console and the alert rules.</summary>
/// <remarks>To add a problem, register a source with <c>AddProblemSource</c> in rasd, and list its code in docs/reference/health.md.</remarks>
public static class HealthJudgement
{
    public const string OffFix =
        "if that is planned, use rasctl maintenance, or set limits.nodes_may_sleep to 1 in the topology";

    private static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(10);

    /// <summary>Critical problems come first, and among them the root cause. Warnings start with failed nodes.</summary>
    /// <param name="found">What the daemon's problem sources have found.</param>
    public static List<HealthProblem> Of(HealthFacts facts, IReadOnlyCollection<HealthProblem> found) =>
        [
            .. found
                .Where(problem => problem.Level == HealthLevel.Critical && problem.Node == facts.Node)
                .Append(Blocker(facts, found))
                .Concat(facts.Members.Select(member => OfMember(facts, member)))
                .Concat(found)
                .OfType<HealthProblem>()
                .Where(problem => problem.Code != "agent_down" || !found.Any(cause => KeepsOut(cause, problem.Node)))
                .OrderByDescending(problem => problem.Level)
                .ThenBy(Urgency)
                .DistinctBy(problem => (problem.Code, problem.Node)),
        ];

    private static int Urgency(HealthProblem problem) =>
        problem.Code switch
        {
            "open_incident" or "agents_failed" => 0,
            "condition_critical" => 1,
            _ => 2,
        };

    /// <summary>The node's rasd runs, though it looks as if it were down.</summary>
    private static bool KeepsOut(HealthProblem cause, string? node) =>
        cause.Node == node && cause.Code is "certificate_invalid" or "clock_wrong" or "link_rejected";

    private static HealthProblem? Blocker(HealthFacts facts, IReadOnlyCollection<HealthProblem> found)
    {
        var node = facts.Node;
        if (facts.Excluded is { } reason)
        {
            return Critical(
                "excluded",
                node,
                $"{node} is excluded from the cluster: {reason}",
                "check the cluster from another node: rasctl status --node NAME"
            );
        }

        if (facts.StorageError is { } error)
        {
            return Critical(
                "storage_stalled",
                node,
                $"{node} cannot write its ledger: {error}",
                $"free space in the data directory on {node}, or repair its disk"
            );
        }

        if (string.IsNullOrEmpty(facts.EtcdError) && QuorumDiagnosis.OfLedgerLoss(facts) is { } loss)
        {
            return Critical("ledger_lost", node, loss.Cause, loss.Fix);
        }

        if (facts.EtcdError is { } etcd && QuorumDiagnosis.OfEtcd(node, facts.HasMaster, etcd) is { } outage)
        {
            return etcd.Length > 0
                ? Critical("etcd_unavailable", node, outage.Cause, outage.Fix)
                : Critical("no_master", node, $"no master: {outage.Cause}", outage.Fix);
        }

        if ((QuorumDiagnosis.OfStalledDisks(facts, found) ?? QuorumDiagnosis.Of(facts)) is { } diagnosis)
        {
            // Advice to start or to give up a voter that runs would lead to a needless recovery.
            var keptOut = string.Join(
                ", ",
                facts
                    .Voters.Where(voter =>
                        !voter.Reachable && voter.Name != node && found.Any(cause => KeepsOut(cause, voter.Name))
                    )
                    .Select(voter => voter.Name)
            );
            var fix =
                keptOut.Length > 0
                    ? $"rasd runs on {keptOut} but cannot join; correct that first, as the warning in rasctl health says"
                    : diagnosis.Fix;
            return facts.HasMaster
                ? Critical("no_quorum", node, $"no quorum: {diagnosis.Cause}", fix)
                : Critical("no_master", node, $"no master: {diagnosis.Cause}", fix);
        }

        return facts.MasterAge is { } age && age > StaleAfter
            ? Critical(
                "stale",
                node,
                $"{node} last synced with the master {(long)age.TotalSeconds} s ago",
                LinkFix(facts)
            )
            : null;
    }

    private static HealthProblem? OfMember(HealthFacts facts, MemberFacts member)
    {
        var node = member.Name;
        return member switch
        {
            { IsAbsencePlanned: true } => null,
            { IsOff: true } => Warning("node_off", node, $"{node} is off", $"power it on; {OffFix}"),
            { IsShuttingDown: true } => Warning("node_off", node, $"{node} is shutting down", OffFix),
            { OpenIncident: { } id } => Warning(
                "open_incident",
                node,
                $"{node} has open incident {id}",
                $"see rasctl events show {id}"
            ),
            { Reachability: Reachability.AgentDown } => Warning(
                "agent_down",
                node,
                $"rasd is not running on {node}",
                $"start rasd on {node}"
            ),
            { Reachability: Reachability.Degraded } => Warning(
                "degraded",
                node,
                $"{node} is not reachable on every rail",
                LinkFix(facts)
            ),
            { Reachability: not Reachability.Up } => Warning(
                "unreachable",
                node,
                $"{node} is unreachable",
                LinkFix(facts)
            ),
            { DataReplaced: true } => Warning(
                "data_replaced",
                node,
                $"{node} cannot vote with a wiped or restored data directory",
                "a master with quorum replaces this vote automatically"
            ),
            { PanicReporting: var (reason, fix) } => Warning(
                "panic_reporting",
                node,
                $"panic reporting on {node}: {reason}",
                fix
            ),
            _ => null,
        };
    }

    private static string LinkFix(HealthFacts facts) => $"check the links: rasctl status --links --node {facts.Node}";
}
