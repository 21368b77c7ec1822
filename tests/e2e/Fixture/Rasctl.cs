using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterRas.E2e.Fixture;

/// <summary>Queries the cluster as an operator does.</summary>
internal sealed class Rasctl(string[] command)
{
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
    };

    public Rasctl(string topology)
        : this([Programs.Rasctl, "--topology", topology]) { }

    public Task<string> RunAsync(params string[] args) => Child.RunAsync([.. command, .. args]);

    public Task<Status> StatusAsync() => ReadAsync<Status>("n1", "status");

    /// <summary>The guest's incidents, as one node has them, without those that only record a condition.</summary>
    public async Task<Incident[]> IncidentsAsync(string node = "n1") =>
        Array.FindAll(await ListAsync(node), incident => incident.Kind != "condition");

    /// <summary>Every condition that the guest has had.</summary>
    public async Task<Incident[]> ConditionIncidentsAsync() =>
        Array.FindAll(await ListAsync("n1"), incident => incident.Kind == "condition");

    /// <summary>The guest's active conditions.</summary>
    public async Task<NodeCondition[]> ConditionsAsync() =>
        (await ReadAsync<NodeList>("n1", "nodes", Guest.Name)).Nodes.Single().Conditions;

    public Task<Details> ShowAsync(Incident incident) => ReadAsync<Details>("n1", "events", "show", $"{incident.Id}");

    private async Task<Incident[]> ListAsync(string node) =>
        (await ReadAsync<IncidentList>(node, "events", "list", "--victim", Guest.Name, "--count", "1000")).Incidents;

    private async Task<T> ReadAsync<T>(string node, params string[] args) =>
        JsonSerializer.Deserialize<T>(await RunAsync(["--node", node, "--json", .. args]), Json)!;

    private sealed record IncidentList(Incident[] Incidents);

    private sealed record NodeList(NodeRow[] Nodes);

    private sealed record NodeRow(NodeCondition[] Conditions);
}

internal sealed record NodeCondition(
    string Type,
    string? Subject,
    string Severity,
    string Reason,
    long Count,
    long Incident,
    string? Location
);

internal sealed record Status(string? Master, int? FeatureLevel, int? SupportedFeatureLevel, Member[] Members)
{
    public Member this[string name] => Members.Single(member => member.Name == name);
}

internal sealed record Member(string Name, string Health, Boot? Life, PanicReporting? PanicReporting);

internal sealed record Boot([property: JsonPropertyName("boot")] string? Id);

internal sealed record PanicReporting(string? State, long? SelfTestUnixMs);

internal sealed record Attachment(
    string Type,
    string Source,
    string Summary,
    string? State,
    string? Cause,
    string? Signature
);

internal sealed record BootDetails(string Kernel, string? Model, string? Firmware, long? UptimeMs);

internal sealed record Details(int AckedCount, Report[] Reports, Attachment[] Attachments, BootDetails? BootDetails)
{
    public RunningTask? Running { get; init; }

    public Attachment? Find(string type, string source = "kernel_module") =>
        Attachments.SingleOrDefault(one => one.Type == type && one.Source == source);
}

internal sealed record RunningTask(string Command, string? Cgroup);

internal sealed record Report(string Witness, string Door);

internal sealed record Incident(
    long Id,
    string Kind,
    string? Message,
    string? CloseReason,
    string? Verdict,
    int AckedCount,
    Report[] Reports,
    long? OpenedUnixMs
)
{
    public override string ToString() => $"incident {Id}, {Kind} \"{Message}\"";
}
