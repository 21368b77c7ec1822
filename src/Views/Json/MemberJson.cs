using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>A server.</summary>
/// <param name="Health">up, degraded, agent_down, unheard or unknown.</param>
public sealed record MemberJson(
    string Name,
    string? Health,
    BootJson? Life,
    IEnumerable<RailJson> Rails,
    bool Voter,
    bool Draining,
    bool DataReplaced,
    ulong? OpenIncident,
    ulong? MapVersion,
    string? Version,
    ulong? SupportedFeatureLevel,
    PanicReportingJson PanicReporting
)
{
    public static MemberJson Of(MemberView member) =>
        new(
            Name: member.NodeName,
            Health: member.Health.Word(),
            Life: BootJson.Of(member.Life),
            Rails: member.Rails.Select(one => new RailJson(
                one.Die,
                one.HasHeardAgoMs ? one.HeardAgoMs : null,
                one.Refused
            )),
            Voter: member.Voter,
            Draining: member.Draining,
            DataReplaced: member.DataReplaced,
            OpenIncident: member.HasOpenIncident ? member.OpenIncident : null,
            MapVersion: member.HasMapVersion ? member.MapVersion : null,
            Version: member.HasVersion ? member.Version : null,
            SupportedFeatureLevel: member.HasSupportedFeatureLevel ? member.SupportedFeatureLevel : null,
            PanicReporting: PanicReportingJson.Of(member)
        );
}

/// <summary>One network path to a server.</summary>
public sealed record RailJson(ulong Die, ulong? HeardAgoMs, bool Refused);

/// <summary>Whether a panic of this server would be reported.</summary>
/// <param name="State">A PanicReportingState.</param>
/// <param name="Capture">A CaptureMethod.</param>
public sealed record PanicReportingJson(
    string? State,
    string? Reason,
    string? Fix,
    string? Capture,
    ulong? SelfTestUnixMs
)
{
    public static PanicReportingJson Of(MemberView member) =>
        new(
            (member.PanicReporting?.State ?? PanicReportingState.Unknown).Word(),
            member.PanicReporting?.Reason.OrNull(),
            member.PanicReporting?.Fix.OrNull(),
            member.PanicReporting?.Capture.Word(),
            member.HasSelfTestUnixMs ? member.SelfTestUnixMs : null
        );
}

/// <summary>A link from the answering server to a peer.</summary>
/// <param name="Condition">down, opening, up, suspect or refused.</param>
public sealed record LinkJson(
    string Peer,
    ulong Die,
    string? Transport,
    string? Condition,
    ulong? RttUs,
    ulong? JitterUs,
    ulong LossPermille,
    string? Reason,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Wire
)
{
    public static LinkJson Of(LinkView link, NodeNames names) =>
        new(
            Peer: names.Of(link.Peer),
            Die: link.Die,
            Transport: link.Transport.Word(),
            Condition: link.Condition.Word(),
            RttUs: link.HasRttUs ? link.RttUs : null,
            JitterUs: link.HasJitterUs ? link.JitterUs : null,
            LossPermille: link.LossPermille,
            Reason: link.Reason.OrNull(),
            Wire: link.Wire.OrNull()
        );
}
