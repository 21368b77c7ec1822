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
        foreach (var method in Enum.GetValues<CaptureMethod>().OrderDescending())
        {
            coverage.Captures.Add(new V1.CaptureGroup { Method = (V1.CaptureMethod)method });
        }

        foreach (var server in status.TopologyStatus.Topology.Nodes)
        {
            var state = status.StateOf(server.Id);
            var hasJoined = state.IsRunning() || status.State.NodeBoots.ContainsKey(server.Id);
            Add(coverage, hasJoined ? state : NodeState.NeverJoined, 1);
            if (state.IsRunning())
            {
                Add(coverage, status.PanicReporting.CaptureOf(server.Id), 1);
            }
        }

        if (AgentSummary.Of(status) is { } agents)
        {
            foreach (var group in agents.States)
            {
                Add(coverage, group.State, (uint)group.Count);
            }

            foreach (var group in agents.PanicReporting)
            {
                Add(coverage, group.State, (uint)group.Count);
            }
        }

        coverage.Refused = (uint)status.State.RefusedJoins.Count;
        coverage.Refusal = Refusals.GetValue(status.State.RefusedJoins, MostCommon);
        return coverage;
    }

    /// <summary>Each group's name in JSON and metrics, and its size.</summary>
    public static (string Name, uint Count)[] Counts(V1.CoverageView coverage) =>
        [
            ("expected", coverage.Expected),
            ("joined", coverage.Joined),
            ("covered", Covered(coverage)),
            ("armed", coverage.Armed),
            ("off", coverage.Off),
            ("never_joined", coverage.NeverJoined),
            ("refused", coverage.Refused),
        ];

    /// <summary><c>2003 expected, 2001 joined, 1990 covered (1900 module, 90 notifier), 11 off, 2 never joined, 1 refused (cn7: ...)</c>. Includes outside text.</summary>
    public static string Line(V1.CoverageView coverage)
    {
        var methods = string.Join(
            ", ",
            Covering(coverage).Select(static one => $"{one.Count} {EnumNames.Word(one.Method)}")
        );
        var counts =
            from kind in Counts(coverage)
            where kind.Name != "armed"
            let detail = kind.Name == "covered" && methods.Length > 0 ? $" ({methods})" : ""
            select $"{kind.Count} {kind.Name.Replace('_', ' ')}{detail}";
        return string.Join(", ", counts) + (coverage.Refusal.Length > 0 ? $" ({coverage.Refusal})" : "");
    }

    private static IEnumerable<V1.CaptureGroup> Covering(V1.CoverageView coverage) =>
        coverage.Captures.Where(static group => group is { Method: not V1.CaptureMethod.None, Count: > 0 });

    public static uint Covered(V1.CoverageView coverage) => (uint)Covering(coverage).Sum(static group => group.Count);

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

    private static void Add(V1.CoverageView coverage, NodeCapture capture, uint count)
    {
        coverage.Armed += capture.Module == PanicReportingState.Armed ? count : 0;
        coverage.Captures.First(group => group.Method == (V1.CaptureMethod)capture.Method).Count += count;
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
