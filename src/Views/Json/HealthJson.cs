using System.Text.Json;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The health of a cluster for programs. The first problem is the worst.</summary>
public static class HealthJson
{
    public static string Of(Status status, List<HealthProblem> problems) =>
        JsonLine.Of(json =>
        {
            json.Word(
                "health",
                (problems.Count == 0 ? HealthLevel.Ok : problems[0].Level).ToString().ToLowerInvariant()
            );
            json.Word("node", status.NodeName);
            StatusJson.WriteMaster(json, status.Master, new NodeNames(status));
            NodesJson.Write(json, status.Agents);
            NodesJson.Write(json, status.Coverage);
            WriteProblems(json, problems);
            json.List("mutes", status.Mutes, MuteJson.Write);
            json.WriteNumber("mute_count", status.MuteCount);
        });

    /// <summary>The field <c>problems</c>.</summary>
    public static void WriteProblems(Utf8JsonWriter json, List<HealthProblem> problems) =>
        json.List("problems", problems, static (to, problem) =>
        {
            to.Word("severity", problem.Level.ToString().ToLowerInvariant());
            to.Word("code", problem.Code);
            to.Word("node", problem.Node);
            to.Word("message", problem.Message);
            to.Word("fix", problem.Fix);
        });
}
