using System.Text.Json.Serialization;
using ClusterRas.Evidence.Doctor;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl doctor prints.</summary>
/// <param name="Status">The worst of all nodes.</param>
public sealed record ReadinessJson(string Status, IEnumerable<NodeReadinessJson> Nodes) : IReply
{
    public static ReadinessJson Of(IReadOnlyList<NodeReport> reports) =>
        new(CheckStatuses.Worst(reports.Select(one => one.Status)).Name(), reports.Select(NodeReadinessJson.Of));
}

/// <summary>One node, or the agents that have the same findings.</summary>
/// <param name="Node">A name, or a host list that may be shortened.</param>
/// <param name="Status">The worst of its checks.</param>
/// <param name="Error">Why it could not be asked.</param>
public sealed record NodeReadinessJson(
    string Node,
    string Status,
    string? Error,
    [property: JsonIgnore(Condition = WhenWritingNull)] AgentGroup? Agents,
    IEnumerable<ReadinessCheckJson> Checks
)
{
    public static NodeReadinessJson Of(NodeReport one) =>
        new(one.Node, one.Status.Name(), one.Error.OrNull(), one.Agents, one.Checks.Select(ReadinessCheckJson.Of));
}

/// <summary>See docs/reference/doctor-checks.md.</summary>
/// <param name="Status">ok, info, skip, warn, unknown or fail.</param>
public sealed record ReadinessCheckJson(string Id, string Title, string Status, string Seen, string? Fix)
{
    public static ReadinessCheckJson Of(CheckResult check) =>
        new(check.Id, check.Title, check.Status.Name(), check.Seen, check.Fix.OrNull());
}
