using System.Text.Json;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The agents that share a report.</summary>
/// <param name="Hosts">Their host list.</param>
/// <param name="AgeSeconds">Of the oldest results.</param>
public sealed record AgentGroup(int Count, string Hosts, int AgeSeconds);

/// <summary>The doctor's results for one node.</summary>
/// <param name="Error">Why the node could not be asked; empty if it answered.</param>
public sealed record NodeReport(string Node, IReadOnlyList<CheckResult> Checks, string Error = "")
{
    /// <summary>Set if the report stands for agents with the same findings.</summary>
    public AgentGroup? Agents { get; init; }

    /// <summary>The worst result.</summary>
    public CheckStatus Status => CheckStatuses.Worst(Checks.Select(check => check.Status));

    /// <summary>Writes the members of the JSON object that rasctl and the console's API share.</summary>
    public static void WriteMembers(Utf8JsonWriter json, IReadOnlyList<NodeReport> reports)
    {
        json.WriteString("status", CheckStatuses.Worst(reports.Select(report => report.Status)).Name());
        json.WriteStartArray("nodes");
        foreach (var report in reports)
        {
            json.WriteStartObject();
            json.WriteString("node", report.Node);
            json.WriteString("status", report.Status.Name());
            json.WriteString("error", report.Error.Length > 0 ? report.Error : null);
            if (report.Agents is { } group)
            {
                json.WriteStartObject("agents");
                json.WriteNumber("count", group.Count);
                json.WriteString("hosts", group.Hosts);
                json.WriteNumber("age_seconds", group.AgeSeconds);
                json.WriteEndObject();
            }

            json.WriteStartArray("checks");
            foreach (var check in report.Checks)
            {
                json.WriteStartObject();
                json.WriteString("id", check.Id);
                json.WriteString("title", check.Title);
                json.WriteString("status", check.Status.Name());
                json.WriteString("seen", check.Seen);
                json.WriteString("fix", check.Fix.Length > 0 ? check.Fix : null);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
