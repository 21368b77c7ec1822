using ClusterRas.Codec;
using ClusterRas.Ctl.OnAgent;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl status prints on an agent.</summary>
internal sealed record AgentStatusJson(
    string? Node,
    string Role,
    string? Version,
    string? Cluster,
    string? Master,
    IEnumerable<HeardServerJson> Servers,
    string? Capture,
    string? PanicReporting,
    ulong SpooledReports,
    ulong? TokenExpiresUnixMs,
    IEnumerable<string> Conditions,
    IEnumerable<ProblemJson> Problems
) : ICtlReply
{
    public static AgentStatusJson Of(string name, AgentSelfStatus status) =>
        new(
            Node: name.OrNull(),
            Role: "agent",
            Version: status.Version.OrNull(),
            Cluster: status.Cluster.OrNull(),
            Master: status.Master.OrNull(),
            Servers: status.Servers.Select(one => new HeardServerJson(one.Name.OrNull(), one.Addresses, one.Heard)),
            Capture: AgentHealth.CaptureOf(status).Method.Word(),
            PanicReporting: status.PanicReporting.Word(),
            SpooledReports: status.SpooledReports,
            TokenExpiresUnixMs: status.HasTokenExpiresUnixMs ? status.TokenExpiresUnixMs : null,
            Conditions: status.Conditions.Select(one => ConditionEntries.Read(one).Summary),
            Problems: AgentHealth.Of(name, status).Select(ProblemJson.Of)
        );
}

internal sealed record HeardServerJson(string? Name, IEnumerable<string> Addresses, bool Heard);

/// <summary>What rasctl health prints on an agent.</summary>
internal sealed record AgentHealthJson(
    string Health,
    string? Node,
    string Role,
    string? Master,
    IEnumerable<ProblemJson> Problems
) : ICtlReply;
