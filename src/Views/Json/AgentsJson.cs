using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>A summary of the agents. Absent if the cluster takes none.</summary>
public sealed record AgentsJson(
    ulong Count,
    IEnumerable<AgentStateJson> States,
    IEnumerable<AgentPanicReportingJson> PanicReporting
)
{
    public static AgentsJson? Of(AgentsView? agents) =>
        agents is null
            ? null
            : new(
                agents.Count,
                agents.States.Select(one => new AgentStateJson(one.State.Word(), one.Count, one.Hosts.OrNull())),
                agents.PanicReporting.Select(AgentPanicReportingJson.Of)
            );
}

/// <summary>The agents in one state.</summary>
/// <param name="State">A NodeState.</param>
/// <param name="Hosts">A host list, shortened if it is long.</param>
public sealed record AgentStateJson(string? State, ulong Count, string? Hosts);

/// <summary>The agents in one panic reporting state.</summary>
/// <param name="State">A PanicReportingState.</param>
/// <param name="Capture">A CaptureMethod.</param>
public sealed record AgentPanicReportingJson(
    string? State,
    ulong Count,
    string? Hosts,
    string? Reason,
    string? Fix,
    string? Capture
)
{
    public static AgentPanicReportingJson Of(PanicReportingGroup group) =>
        new(
            State: group.PanicReporting?.State.Word(),
            Count: group.Count,
            Hosts: group.Hosts.OrNull(),
            Reason: group.PanicReporting?.Reason.OrNull(),
            Fix: group.PanicReporting?.Fix.OrNull(),
            Capture: group.PanicReporting?.Capture.Word()
        );
}

/// <summary>How many of the declared nodes are monitored.</summary>
/// <param name="Covered">Running, with a capture method other than none.</param>
/// <param name="Capture">The running nodes by CaptureMethod.</param>
/// <param name="Refusal">The most common reason for a refused join.</param>
public sealed record CoverageJson(
    ulong Expected,
    ulong Joined,
    ulong Covered,
    ulong Armed,
    ulong Off,
    ulong NeverJoined,
    ulong Refused,
    Dictionary<string, uint> Capture,
    string? Refusal
)
{
    public static CoverageJson? Of(CoverageView? coverage) =>
        coverage is null
            ? null
            : new(
                Expected: coverage.Expected,
                Joined: coverage.Joined,
                Covered: Coverage.Covered(coverage),
                Armed: coverage.Armed,
                Off: coverage.Off,
                NeverJoined: coverage.NeverJoined,
                Refused: coverage.Refused,
                Capture: coverage.Captures.ToDictionary(group => EnumNames.Word(group.Method), group => group.Count),
                Refusal: coverage.Refusal.OrNull()
            );
}
