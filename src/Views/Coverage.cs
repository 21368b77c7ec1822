using System.Runtime.CompilerServices;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>Answers "is every node covered?" for the status, health, the console and metrics.</summary>
public static class Coverage
{
    private static readonly ConditionalWeakTable<RefusedJoins, string> Refusals = [];

    public static V1.CoverageView Of(NodeStatus status)
    {
        var coverage = new V1.CoverageView();
        foreach (var server in status.Map.Topology.Nodes)
        {
            var state = status.StateOf(server.Id);
            var hasJoined = state.IsRunning() || status.Book.Lives.ContainsKey(server.Id);
            Add(coverage, hasJoined ? state : NodeState.NeverJoined, 1);
            if (state.IsRunning() && status.PanicReporting.Of(server.Id) == PanicReportingState.Armed)
            {
                coverage.Armed++;
            }
        }

        if (AgentSummary.Of(status) is { } agents)
        {
            foreach (var group in agents.States)
            {
                Add(coverage, group.State, (uint)group.Count);
            }

            var armed = agents.PanicReporting.Where(static group => group.State == PanicReportingState.Armed);
            coverage.Armed += (uint)armed.Sum(static group => group.Count);
        }

        coverage.Refused = (uint)status.Book.RefusedJoins.Count;
        coverage.Refusal = Refusals.GetValue(status.Book.RefusedJoins, MostCommon);
        return coverage;
    }

    /// <summary>Each group's name in JSON and metrics, and its size.</summary>
    public static (string Name, uint Count)[] Counts(V1.CoverageView coverage) =>
        [
            ("expected", coverage.Expected),
            ("joined", coverage.Joined),
            ("armed", coverage.Armed),
            ("off", coverage.Off),
            ("never_joined", coverage.NeverJoined),
            ("refused", coverage.Refused),
        ];

    /// <summary><c>2003 expected, 2001 joined, 1990 armed, 11 off, 2 never joined, 1 refused (cn7: ...)</c>. Includes outside text.</summary>
    public static string Line(V1.CoverageView coverage)
    {
        var counts = Counts(coverage).Select(static group => $"{group.Count} {group.Name.Replace('_', ' ')}");
        return string.Join(", ", counts) + (coverage.Refusal.Length > 0 ? $" ({coverage.Refusal})" : "");
    }

    /// <summary>One machine's reason stands for all with the same cause.</summary>
    private static string MostCommon(RefusedJoins joins)
    {
        var same = joins.All.GroupBy(static join => join.Refusal.Cause).MaxBy(static group => group.Count())?.ToList();
        return same switch
        {
            [var only] => $"{only.Request.Name}: {only.Refusal.Reason}",
            [var first, ..] => $"{same.Count} like {first.Request.Name}: {first.Refusal.Reason}",
            _ => "",
        };
    }

    private static void Add(V1.CoverageView coverage, NodeState state, uint count)
    {
        coverage.Expected += count;
        coverage.Joined += state == NodeState.NeverJoined ? 0 : count;
        coverage.NeverJoined += state == NodeState.NeverJoined ? count : 0;
        coverage.Up += state == NodeState.Up ? count : 0;
        coverage.Off += state == NodeState.Off ? count : 0;
    }
}
