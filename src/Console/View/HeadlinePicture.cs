using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>The overview's banner and node labels.</summary>
internal static class HeadlinePicture
{
    public static Headline Of(
        NodeStatus status,
        List<MemberView> members,
        QuorumView quorum,
        List<HealthProblem> problems
    )
    {
        if (problems is [{ Level: HealthLevel.Critical } blocker, ..])
        {
            return new(Level.Bad, Sentence(blocker)) { Fix = blocker.Fix };
        }

        var absences = new PlannedAbsences(status);
        var isBad = members.Exists(member => member.Level == Level.Bad);
        var sentences = members
            .Where(member => isBad ? member.Level == Level.Bad : member.Level != Level.Good)
            .Where(member => !absences.Covers(new(member.Id), status.StateOf(new(member.Id))))
            .OrderBy(member => member.OpenIncident is null)
            .GroupBy(member => member.Label, member => member.Name)
            .Select(group => Sentence(group.Key, [.. group], status.Of(status.Node)))
            .ToList();
        var agents = AgentSummary.Of(status) is { Count: > 0 } any ? any : null;
        if (agents?.NeedingAttention is > 0 and var others)
        {
            isBad |= agents!.States.Any(group => group.State.Severity() == Level.Bad);
            sentences.Add(
                $"{others} of {AgentSummary.Agents(agents.Count)} {(others == 1 ? "needs" : "need")} attention."
            );
        }

        sentences.AddRange(ConditionSentences(status));
        if (quorum.CanLose <= 0 && status.Store is null)
        {
            sentences.Add(
                quorum.CanLose == 0
                    ? "Quorum is lost if another voter fails."
                    : "Too few voters will remain for quorum."
            );
        }

        if (sentences.Count == 0 && problems.Count > 0)
        {
            sentences.Add(
                problems.Count == 1 ? "1 problem needs attention." : $"{problems.Count} problems need attention."
            );
        }

        var coverage = Coverage.Of(status);
        var up =
            coverage.Up == coverage.Expected
                ? $"all {coverage.Up} nodes are up"
                : $"{coverage.Up} of {coverage.Expected} nodes are up, and the others are away as planned";
        return sentences.Count == 0
            ? new(Level.Good, $"The cluster is healthy: {up}.")
            : new(isBad ? Level.Bad : Level.Weak, string.Join(' ', sentences));
    }

    public static string Label(NodeStatus status, NodeId node, string state) =>
        state switch
        {
            "stopping" => status.Voters.Any(voter => voter.Node == node) ? "draining" : "drained",
            "rejoined" => state,
            _ => EnumNames.Text(status.StateOf(node)),
        };

    /// <summary>What a node with a fatal incident did.</summary>
    public static string Verb(EventKind kind) =>
        kind switch
        {
            EventKind.Panic => "panicked",
            EventKind.KernelReboot => "rebooted",
            _ => "became unresponsive",
        };

    private static IEnumerable<string> ConditionSentences(NodeStatus status) =>
        status
            .Book.Conditions.Active.Where(static record => record.Condition.Severity > ConditionSeverity.Info)
            .GroupBy(static record =>
                (IsQuarantine: record.Condition.Type == Condition.Quarantine, record.Condition.Severity)
            )
            .OrderByDescending(static same => same.Key)
            .Select(same =>
            {
                var count = same.DistinctBy(static record => record.Node).Count();
                var (who, are, have) =
                    count == 1 ? (status.Of(same.First().Node), "is", "has") : ($"{count} nodes", "are", "have");
                return same.Key.IsQuarantine
                    ? $"{who} {are} quarantined."
                    : $"{who} {have} a {same.First().Condition.SeverityName} condition.";
            });

    private static string Sentence(HealthProblem blocker) =>
        blocker.Code is "no_master" or "no_quorum"
            ? $"N{blocker.Message[1..]}. Reports are queued but not acked."
            : blocker.Message;

    private static string Sentence(string label, List<string> nodes, string observer)
    {
        var names = ClusterPicture.List(nodes);
        var are = nodes.Count == 1 ? "is" : "are";
        return label switch
        {
            "panicked" => $"{names} panicked.",
            "rasd down" => $"rasd is not running on {names}.",
            "unreachable" => $"{observer} cannot reach {names}.",
            "unknown" => $"{observer} has had no contact with {names}.",
            "degraded" => $"{names} {are} not reachable on every rail.",
            _ => $"{names} {are} {label}.",
        };
    }
}
