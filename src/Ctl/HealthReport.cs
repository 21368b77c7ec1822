using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl;

/// <summary>The values are the exit codes of a Nagios plugin.</summary>
internal enum HealthLevel
{
    Ok = 0,
    Warning = 1,
    Critical = 2,
    Unknown = 3,
}

/// <param name="Code">A stable name for scripts.</param>
internal sealed record HealthProblem(HealthLevel Level, string Code, string? Node, string Message, string Fix);

/// <summary>Finds what needs attention in one node's status.</summary>
internal static class HealthReport
{
    private const ulong StaleAfterMs = 10_000;

    /// <summary>Critical problems come first.</summary>
    public static List<HealthProblem> Of(Status status) =>
        [
            .. new[] { Blocker(status) }
                .Concat(status.Members.Select(member => OfMember(status, member)))
                .OfType<HealthProblem>(),
        ];

    /// <summary>The root cause that keeps this node from getting events committed; null if there is none.</summary>
    public static HealthProblem? Blocker(Status status)
    {
        var node = status.NodeName;
        if (status.OutReason.Length > 0)
        {
            return Critical(
                "excluded",
                $"{node} is excluded from the cluster: {status.OutReason}",
                "check the cluster from another node: rasctl status --node NAME"
            );
        }

        if (status.Storage == StorageCondition.Stalled)
        {
            return Critical(
                "storage_stalled",
                $"{node} cannot write its ledger: {status.StorageReason}",
                $"free space in the data directory on {node}, or repair its disk"
            );
        }

        var hasMaster = status.Master is { HasNode: true };
        if (status.Etcd is { } etcd && QuorumDiagnosis.OfEtcd(node, hasMaster, etcd.Problem) is { } outage)
        {
            return Critical(etcd.Problem.Length > 0 ? "etcd_unavailable" : "no_master", outage.Cause, outage.Fix);
        }

        var voters = status
            .Members.Where(member => member.Voter)
            .Select(member => new VoterCondition(
                member.NodeName,
                member.Health is Health.Up or Health.Degraded,
                member.DataReplaced
            ));
        if (QuorumDiagnosis.Of(node, hasMaster, [.. voters], status.FirstStartWaits) is { } diagnosis)
        {
            return hasMaster
                ? Critical("no_quorum", $"no quorum: {diagnosis.Cause}", diagnosis.Fix)
                : Critical("no_master", $"no master: {diagnosis.Cause}", diagnosis.Fix);
        }

        return status.AgeMs > StaleAfterMs
            ? Critical("stale", $"{node} last synced with the master {Spans.OfMs(status.AgeMs)} ago", LinkFix(status))
            : null;

        HealthProblem Critical(string code, string message, string fix) =>
            new(HealthLevel.Critical, code, node, message, fix);
    }

    private static HealthProblem? OfMember(Status status, MemberView member)
    {
        var node = member.NodeName;
        return member switch
        {
            { HasOpenIncident: true } => Warning(
                "open_incident",
                $"{node} has open incident {member.OpenIncident}",
                $"see rasctl events show {member.OpenIncident}"
            ),
            { Health: Health.AgentDown } => Warning(
                "agent_down",
                $"rasd is not running on {node}",
                $"start rasd on {node}"
            ),
            { Health: Health.Degraded } => Warning(
                "degraded",
                $"{node} is not reachable on every rail",
                LinkFix(status)
            ),
            { Health: not Health.Up } => Warning("unreachable", $"{node} is unreachable", LinkFix(status)),
            { DataReplaced: true } => Warning(
                "data_replaced",
                $"{node} cannot vote with a wiped or restored data directory",
                "a master with quorum replaces this vote automatically"
            ),
            {
                PanicReporting:
                {
                    State: not (
                        PanicReportingState.Armed
                        or PanicReportingState.Disabled
                        or PanicReportingState.Unknown
                    )
                } view
            } => Warning("panic_reporting", $"panic reporting on {node}: {view.Reason}", view.Fix),
            _ => null,
        };

        HealthProblem Warning(string code, string message, string fix) =>
            new(HealthLevel.Warning, code, node, message, fix);
    }

    private static string LinkFix(Status status) => $"check the links: rasctl status --links --node {status.NodeName}";
}
