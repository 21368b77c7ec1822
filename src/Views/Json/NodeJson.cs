using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl nodes prints.</summary>
/// <param name="Node">The server that answered.</param>
/// <param name="AgeMs">How long ago that server was last in sync with the master. Null: it knows no master, so the reply may be out of date.</param>
/// <param name="Count">The matching nodes of all pages.</param>
/// <param name="More">Ask again with after set to the last name.</param>
public record NodeListJson(
    string? Node,
    ulong? AgeMs,
    long Count,
    IEnumerable<StateCountJson> States,
    bool More,
    IEnumerable<NodeJson> Nodes
) : IReply
{
    public static NodeListJson Of(string asked, ListNodesReply reply) =>
        new(
            Node: asked.OrNull(),
            AgeMs: reply.HasAgeMs ? reply.AgeMs : null,
            Count: reply.States.Sum(group => group.Count),
            States: reply.States.Select(group => new StateCountJson(group.State.Word(), group.Count)),
            More: reply.More,
            Nodes: reply.Nodes.Select(NodeJson.Of)
        );
}

/// <summary>The matching nodes in one state.</summary>
/// <param name="State">A NodeState.</param>
public sealed record StateCountJson(string? State, ulong Count);

/// <summary>A server or an agent.</summary>
/// <param name="Role">A NodeRole.</param>
/// <param name="State">A NodeState.</param>
/// <param name="Facts">Each NodeFact that applies.</param>
/// <param name="Planned">It is off, is shutting down or has never joined, and maintenance or limits.nodes_may_sleep allows that.</param>
/// <param name="UnauthenticatedPanic">Its state is silent, but netconsole has shown a panic.</param>
/// <param name="Problems">The health codes that an agent reports.</param>
/// <param name="Capture">A CaptureMethod.</param>
/// <param name="CaptureGives">For people: what that method gives.</param>
/// <param name="CaptureImpaired">Its panic reporting is set up, but needs attention.</param>
/// <param name="PanicReporting">A PanicReportingState.</param>
/// <param name="Conditions">All active conditions, also those that the filter does not name.</param>
/// <param name="Mutes">Those that cover this node. Long host lists are shortened.</param>
/// <param name="Outage">Null: it is in service.</param>
public sealed record NodeJson(
    string Name,
    ulong Id,
    string? Role,
    string? State,
    IEnumerable<string> Facts,
    bool Planned,
    bool UnauthenticatedPanic,
    IEnumerable<string> Addresses,
    string? Kernel,
    string? Version,
    IEnumerable<string> Problems,
    string? Capture,
    string? CaptureGives,
    bool CaptureImpaired,
    string? PanicReporting,
    Dictionary<string, string> Labels,
    ulong? OpenIncident,
    bool Quarantined,
    IEnumerable<ConditionJson> Conditions,
    BootJson? Life,
    IEnumerable<MuteJson> Mutes,
    OutageJson? Outage
)
{
    public static NodeJson Of(NodeView node) =>
        new(
            Name: node.Name,
            Id: node.Id,
            Role: node.Role.Word(),
            State: node.State.Word(),
            Facts: node.Facts,
            Planned: node.Planned,
            UnauthenticatedPanic: node.UnauthenticatedPanic,
            Addresses: node.Addresses,
            Kernel: node.Kernel.OrNull(),
            Version: node.Version.OrNull(),
            Problems: node.Problems,
            Capture: node.Capture.Word(),
            CaptureGives: node.Capture == CaptureMethod.Unspecified
                ? null
                : Protocol.CaptureTexts.Gives((Protocol.CaptureMethod)node.Capture).OrNull(),
            CaptureImpaired: node.CaptureImpaired,
            PanicReporting: node.PanicReporting.Word(),
            Labels: node.Labels.ToDictionary(label => label.Key, label => label.Value),
            OpenIncident: node.HasOpenIncident ? node.OpenIncident : null,
            Quarantined: node.Quarantined,
            Conditions: node.Conditions.Select(ConditionJson.Of),
            Life: BootJson.Of(node.Life),
            Mutes: node.Mutes.Select(MuteJson.Of),
            Outage: node.Outage is { } outage ? OutageJson.Of(outage) : null
        );
}
