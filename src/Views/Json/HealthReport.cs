using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>Reads the health judgement from one node's status.</summary>
internal static class HealthReport
{
    /// <summary>Critical problems come first. The status of a release that does not judge itself is judged here.</summary>
    public static List<HealthProblem> Of(Status status) =>
        status.Health is { } health ? [.. health.Problems.Select(Of)] : HealthJudgement.Of(Facts(status), []);

    /// <summary>The root cause that keeps this node from getting events committed; null if there is none.</summary>
    public static HealthProblem? Blocker(Status status) =>
        Of(status).Find(problem => problem.Level == HealthLevel.Critical);

    private static HealthProblem Of(ProblemView problem) =>
        new(
            problem.Critical ? HealthLevel.Critical : HealthLevel.Warning,
            problem.Code,
            problem.NodeName.Length > 0 ? problem.NodeName : null,
            problem.Message,
            problem.Fix
        );

    private static HealthFacts Facts(Status status) =>
        new(
            status.NodeName,
            status.Master is { HasNode: true },
            [.. status.Members.Select(Facts)],
            [
                .. status
                    .Members.Where(member => member.Voter)
                    .Select(member => new VoterCondition(
                        member.NodeName,
                        member.Health is Health.Up or Health.Degraded,
                        member.DataReplaced
                    )),
            ]
        )
        {
            Excluded = status.OutReason.Length > 0 ? status.OutReason : null,
            StorageError = status.Storage == StorageCondition.Stalled ? status.StorageReason : null,
            EtcdError = status.Etcd?.Problem,
            BootstrapWait = status.FirstStartWaits,
            MasterAge = TimeSpan.FromMilliseconds(Math.Min(status.AgeMs, uint.MaxValue)),
        };

    private static MemberFacts Facts(MemberView member) =>
        new(
            member.NodeName,
            member.Health switch
            {
                Health.Up => Reachability.Up,
                Health.Degraded => Reachability.Degraded,
                Health.AgentDown => Reachability.AgentDown,
                _ => Reachability.Unreachable,
            },
            member.DataReplaced,
            member.HasOpenIncident ? (long)member.OpenIncident : null
        )
        {
            PanicReporting = member.PanicReporting
                is {
                    State: not (
                        PanicReportingState.Armed
                        or PanicReportingState.Disabled
                        or PanicReportingState.Unknown
                    )
                } view
                ? (view.Reason, view.Fix)
                : null,
        };
}
