using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>What rasctl mute list prints.</summary>
/// <param name="Node">The server that answered.</param>
/// <param name="AgeMs">How long ago that server was last in sync with the master. Null: it knows no master, so the reply may be out of date.</param>
/// <param name="Channels">The notification channels.</param>
public sealed record MuteListJson(string? Node, ulong? AgeMs, IEnumerable<MuteJson> Mutes, IEnumerable<string> Channels)
    : IReply
{
    public static MuteListJson Of(string node, ListMutesReply reply) =>
        new(node.OrNull(), reply.HasAgeMs ? reply.AgeMs : null, reply.Mutes.Select(MuteJson.Of), reply.Channels);
}

/// <summary>A mute or a maintenance window.</summary>
/// <param name="Node">A host list. Null: every node.</param>
/// <param name="Kinds">Empty: every kind.</param>
/// <param name="Drain">Only for a maintenance window that also takes its nodes out of service.</param>
public sealed record MuteJson(
    ulong Id,
    string? Node,
    IEnumerable<string> Kinds,
    ulong UntilUnixMs,
    bool Maintenance,
    string? By,
    string? Why,
    [property: JsonIgnore(Condition = WhenWritingNull)] bool? Drain
) : IReply
{
    public static MuteJson Of(Mute mute) =>
        new(
            Id: mute.Id,
            Node: mute.NodeName.OrNull(),
            Kinds: mute.Kinds.Select(EnumNames.Word),
            UntilUnixMs: mute.UntilUnixMs,
            Maintenance: mute.Maintenance,
            By: mute.By.OrNull(),
            Why: mute.Why.OrNull(),
            Drain: mute.Drain ? true : null
        );
}

/// <summary>The mute that was ended.</summary>
/// <param name="Hosts">If the request named hosts: those for which it ended.</param>
/// <param name="Remaining">If the request named hosts: the nodes that it still covers.</param>
public sealed record EndedMuteJson(
    ulong Ended,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Hosts,
    [property: JsonIgnore(Condition = WhenWritingNull)] TextOrNull? Remaining
) : IReply
{
    public static EndedMuteJson Of(ulong id, UnmuteReply reply) =>
        new(id, reply.Hosts.OrNull(), reply.Hosts.Length > 0 ? new(reply.Rest?.NodeName) : null);
}
