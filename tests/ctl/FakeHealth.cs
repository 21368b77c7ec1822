using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

/// <summary>Gives a sample status the health problems that a server would find in it.</summary>
internal static class FakeHealth
{
    public static Status Judged(Status status)
    {
        var judged = status.Clone();
        judged.Health ??= new() { Problems = { HealthJudgement.Of(Facts(status), []).Select(ViewOf) } };
        return judged;
    }

    private static ProblemView ViewOf(HealthProblem problem) =>
        new()
        {
            Critical = problem.Level == HealthLevel.Critical,
            Code = problem.Code,
            NodeName = problem.Node ?? "",
            Message = problem.Message,
            Fix = problem.Fix,
        };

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
