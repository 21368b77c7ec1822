using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl audit prints.</summary>
/// <param name="Node">The server that answered.</param>
/// <param name="AgeMs">How long ago that server was last in sync with the master. Null: it knows no master, so the reply may be out of date.</param>
/// <param name="More">Older ones match too, or have not been searched.</param>
/// <param name="NextBefore">With more: the value of before for the next page. It is the last log_index, unless a search ran out of time.</param>
/// <param name="Warnings">Why records may be missing from the period that this page covers. For people; empty: none are.</param>
/// <param name="Acts">Newest first.</param>
public sealed record AuditJson(
    string? Node,
    ulong? AgeMs,
    bool More,
    [property: JsonIgnore(Condition = WhenWritingNull)] ulong? NextBefore,
    IEnumerable<string> Warnings,
    IEnumerable<AuditEntryJson> Acts
) : IReply
{
    public static AuditJson Of(string node, ListActsReply reply) =>
        new(
            Node: node.OrNull(),
            AgeMs: reply.HasAgeMs ? reply.AgeMs : null,
            More: reply.More,
            NextBefore: reply.NextBefore.OrNull(),
            Warnings: reply.Warnings,
            Acts: reply.Acts.Select(AuditEntryJson.Of)
        );
}

/// <summary>One action.</summary>
/// <param name="SaidUnixMs">When it was requested.</param>
/// <param name="Text">For people: what the operator did, such as: quarantined cn[1-8]. It includes untrusted text.</param>
public sealed record AuditEntryJson(
    ulong LogIndex,
    ulong Term,
    string? Act,
    string? Node,
    ulong? Incident,
    string? By,
    string? Why,
    IEnumerable<string> Lost,
    ulong? MapVersion,
    ulong? UntilUnixMs,
    ulong? Mute,
    ulong? SaidUnixMs,
    string Text,
    [property: JsonIgnore(Condition = WhenWritingNull)] TextOrNull? Detail
)
{
    public static AuditEntryJson Of(Act entry) =>
        new(
            LogIndex: entry.LogIndex,
            Term: entry.Term,
            Act: AuditView.Word(entry).OrNull(),
            Node: entry.NodeName.OrNull(),
            Incident: entry.HasIncident ? entry.Incident : null,
            By: entry.By.OrNull(),
            Why: entry.Why.OrNull(),
            Lost: entry.LostNodeNames,
            MapVersion: entry.MapVersion.OrNull(),
            UntilUnixMs: entry.UntilUnixMs.OrNull(),
            Mute: entry.Mute.OrNull(),
            SaidUnixMs: entry.HasSaidUnixMs ? entry.SaidUnixMs : null,
            Text: AuditText.Sentence(entry),
            Detail: HasDetail(entry.Kind) ? new(entry.Detail) : null
        );

    private static bool HasDetail(ActKind kind) =>
        kind is ActKind.Revoke or ActKind.NodeAction or ActKind.Release or ActKind.Label or ActKind.Triage;
}
