using System.Text.Json.Serialization;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl health prints.</summary>
/// <param name="Health">ok, warning or critical.</param>
/// <param name="Node">The server that answered.</param>
/// <param name="Problems">The worst comes first.</param>
/// <param name="Mutes">The first 64 active mutes and maintenance windows. Long host lists are shortened.</param>
/// <param name="MuteCount">The number of all.</param>
/// <param name="OutOfService">The number of nodes that are out of service.</param>
public sealed record HealthJson(
    string Health,
    string? Node,
    string? Master,
    ulong? Term,
    [property: JsonIgnore(Condition = WhenWritingNull)] AgentsJson? Agents,
    [property: JsonIgnore(Condition = WhenWritingNull)] CoverageJson? Coverage,
    IEnumerable<ProblemJson> Problems,
    IEnumerable<MuteJson> Mutes,
    ulong MuteCount,
    ulong OutOfService
) : IReply
{
    public static HealthJson Of(Status status, List<HealthProblem> problems) =>
        new(
            Health: ProblemJson.WordOf(problems.Count == 0 ? HealthLevel.Ok : problems[0].Level),
            Node: status.NodeName.OrNull(),
            Master: new NodeNames(status).Of(status.Master),
            Term: status.Master?.Term,
            Agents: AgentsJson.Of(status.Agents),
            Coverage: CoverageJson.Of(status.Coverage),
            Problems: problems.Select(ProblemJson.Of),
            Mutes: status.Mutes.Select(MuteJson.Of),
            MuteCount: status.MuteCount,
            OutOfService: status.OutOfService
        );
}

/// <summary>A health problem. docs/reference/health.md lists the codes.</summary>
/// <param name="Severity">warning or critical.</param>
public sealed record ProblemJson(string Severity, string Code, string? Node, string? Message, string? Fix)
{
    public static ProblemJson Of(HealthProblem one) =>
        new(WordOf(one.Level), one.Code, one.Node.OrNull(), one.Message.OrNull(), one.Fix.OrNull());

    public static string WordOf(HealthLevel level) => level.ToString().ToLowerInvariant();
}
