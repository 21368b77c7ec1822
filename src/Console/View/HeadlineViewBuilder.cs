using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>The overview's banner.</summary>
internal static class HeadlineViewBuilder
{
    // A longer host list is left to the lists below the banner.
    private const int HostsLengthMax = 40;

    private const string Servers = "#/nodes?role=server";

    /// <summary>What the banner can say, worst first. Node states appear by their text.</summary>
    private static readonly string[] Order =
    [
        "no quorum",
        "panicked",
        "unresponsive",
        "powered off",
        "critical",
        "shared",
        "unreachable",
        "rasd down",
        "rebooting",
        "no spare voter",
        "muted",
        "quarantined",
        "out",
        "degraded",
        "warning",
    ];

    public static Headline Of(NodeStatus status, QuorumView quorum, List<HealthProblem> problems, bool isAllMuted)
    {
        if (problems is [{ Level: HealthLevel.Critical } blocker, ..])
        {
            return new(Level.Bad, Sentence(blocker)) { Fix = blocker.Fix, Parts = [new(Sentence(blocker), Servers)] };
        }

        List<Finding> findings = [.. NodeFindings(status), .. ConditionFindings(status), .. OutageFindings(status)];
        if (quorum.CanLose <= 0 && quorum.CanLose < ClusterViewBuilder.PlannedSpare(status) && status.Store is null)
        {
            findings.Add(
                quorum.CanLose == 0
                    ? new("no spare voter", Level.Weak, "Quorum is lost if another voter fails.", Servers)
                    : new("no quorum", Level.Bad, "Too few voters will remain for quorum.", Servers)
            );
        }

        if (findings.Count == 0 && problems.Count > 0)
        {
            var text =
                problems.Count == 1 ? "1 problem needs attention." : $"{problems.Count} problems need attention.";
            findings.Add(new("problems", Level.Weak, text));
        }

        if (isAllMuted)
        {
            findings.Add(new("muted", Level.Weak, "All notifications are muted."));
        }

        if (findings.Count > 0)
        {
            var parts = findings
                .OrderBy(static one => Array.IndexOf(Order, one.Name) is >= 0 and var rank ? rank : Order.Length)
                .Select(static one => new HeadlinePart(one.Sentence, one.Link))
                .ToList();
            var level = findings.Exists(static one => one.Level == Level.Bad) ? Level.Bad : Level.Weak;
            return new(level, string.Join(' ', parts.Select(static part => part.Text))) { Parts = parts };
        }

        var coverage = Coverage.Of(status);
        var up =
            coverage.Up == coverage.Expected
                ? $"all {coverage.Up} nodes are up"
                : $"{coverage.Up} of {coverage.Expected} nodes are up, and the others are away as planned";
        return new(Level.Good, $"The cluster is healthy: {up}.");
    }

    /// <summary>What a node with a fatal incident did.</summary>
    public static string Verb(EventKind kind) =>
        kind switch
        {
            EventKind.Panic => "panicked",
            EventKind.KernelReboot => "rebooted",
            _ => "became unresponsive",
        };

    /// <summary>One for each state, with its servers and agents counted together. Planned absences are left out.</summary>
    private static IEnumerable<Finding> NodeFindings(NodeStatus status)
    {
        var absences = new PlannedAbsences(status);
        var servers =
            from node in status.TopologyStatus.Topology.Nodes
            let state = status.StateOf(node.Id)
            let drain = state == NodeState.Off || status.State.OpenFatal(node.Id) is not null
                ? null
                : ClusterViewBuilder.DrainOf(status, node.Id)
            where (state != NodeState.Up || drain is not null) && !absences.Covers(node.Id, state)
            select new Affected(
                drain ?? EnumNames.Text(state),
                drain is null ? state : null,
                1,
                node.Name,
                IsAgent: false
            );
        var agents =
            from same in AgentSummary.Of(status)?.States ?? []
            where same.Hosts.Length > 0
            select new Affected(
                EnumNames.Text(same.State),
                same.State,
                same.Count - same.Planned,
                same.Hosts,
                IsAgent: true
            );
        foreach (var same in servers.Concat(agents).GroupBy(static one => one.Label))
        {
            var (count, hosts) = (same.Sum(static one => one.Count), same.Select(static one => one.Hosts).ToList());
            var who = same.Any(static one => one.IsAgent)
                ? Nodes(count, string.Join(',', hosts))
                : ClusterViewBuilder.List(hosts);
            var state = same.First().State;
            var list = state is { } shared ? $"#/nodes?state={shared.Name()}" : Servers;
            yield return new(
                same.Key,
                state?.Severity() == Level.Bad ? Level.Bad : Level.Weak,
                Sentence(same.Key, who, count, status.Of(status.Node)),
                count == 1 ? LinkTo(status, hosts[0]) : list
            );
        }
    }

    /// <summary>The node's open failure, or else its page.</summary>
    private static string LinkTo(NodeStatus status, string name) =>
        status.Nodes.IdOf(name) is { } node && status.State.OpenFatal(node) is { } open
            ? $"#/incidents/{open.Id}"
            : $"#/nodes/{name}";

    // A removed member keeps its quarantine, but has no page.
    private static string LinkTo(NodeStatus status, ConditionRecord record) =>
        status.Nodes.Listed(record.Node) is { } node ? $"#/nodes/{node.Name}" : $"#/incidents/{record.Incident}";

    /// <summary>A node counts once, for its worst fault, and once more if it is quarantined.</summary>
    private static IEnumerable<Finding> ConditionFindings(NodeStatus status) =>
        status
            .State.Conditions.Active.Where(static record => record.Condition.Severity > ConditionSeverity.Info)
            .OrderByDescending(static record => record.Condition.Severity)
            .DistinctBy(static record => (record.Node, record.Condition.Type == Condition.Quarantine))
            .GroupBy(static record =>
                record.Condition.Type == Condition.Quarantine ? "quarantined" : record.Condition.SeverityName
            )
            .Select(same =>
            {
                var count = same.Count();
                var (who, are, have) =
                    count == 1 ? (status.Of(same.First().Node), "is", "has") : ($"{count} nodes", "are", "have");
                return new Finding(
                    same.Key,
                    same.Key == "critical" ? Level.Bad : Level.Weak,
                    same.Key == "quarantined" ? $"{who} {are} quarantined." : $"{who} {have} a {same.Key} condition.",
                    count == 1 ? LinkTo(status, same.First()) : $"#/nodes?is={same.Key}"
                );
            });

    /// <summary>The label that failed nodes share, and the outages that the other findings leave out.</summary>
    private static IEnumerable<Finding> OutageFindings(NodeStatus status)
    {
        var outages = OutageSummary.Of(status);
        foreach (var shared in outages.SharedCauses)
        {
            yield return new("shared", Level.Bad, $"Failed together: {shared}.", "#/out");
        }

        var unnamed = outages
            .All.Where(one =>
                !one.Holds.Any(static hold => hold is { End: null, Kind: HoldKind.Condition or HoldKind.Operator })
                && (status.StateOf(one.Node).IsRunning() || (one.Node.IsAgent && outages.Owned.Contains(one.Node)))
            )
            .ToList();
        if (unnamed.Count > 0)
        {
            var who = unnamed is [var only] ? $"{status.Of(only.Node)} is" : $"{unnamed.Count} nodes are";
            yield return new("out", Level.Weak, $"{who} out of service.", "#/out");
        }
    }

    private static string Nodes(int count, string hosts) =>
        count == 1 ? hosts : $"{count} nodes{(hosts.Length <= HostsLengthMax ? $" ({hosts})" : "")}";

    private static string Sentence(HealthProblem blocker) =>
        blocker.Code is "no_master" or "no_quorum"
            ? $"N{blocker.Message[1..]}. Reports are queued but not acked."
            : blocker.Message;

    private static string Sentence(string label, string names, int count, string observer)
    {
        var (are, have) = count == 1 ? ("is", "has") : ("are", "have");
        return label switch
        {
            "panicked" => $"{names} panicked.",
            "rasd down" => $"rasd is not running on {names}.",
            "unreachable" => $"{observer} cannot reach {names}.",
            "unknown" => $"{observer} has had no contact with {names}.",
            "degraded" => $"{names} {are} not reachable on every rail.",
            "never joined" => $"{names} {have} never joined.",
            _ => $"{names} {are} {label}.",
        };
    }

    private sealed record Finding(string Name, Level Level, string Sentence, string? Link = null);

    /// <param name="State">Null: they are drained, which explains whatever state they are in.</param>
    private sealed record Affected(string Label, NodeState? State, int Count, string Hosts, bool IsAgent);
}
