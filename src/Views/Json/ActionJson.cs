using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using Google.Protobuf.Collections;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>The nodes that an action has changed. Those that were already in that state are left out.</summary>
/// <param name="Hosts">A host list.</param>
/// <param name="Order">Of a quarantine, release or clear that changed something: the log index of its audit entry.</param>
/// <param name="EndedHolds">Of a release: the holds that it has ended; the oldest 100.</param>
/// <param name="RemainingHolds">Of a release: the holds that still keep its nodes out of service; the oldest 100.</param>
public sealed record ChangedNodesJson(
    string Hosts,
    ulong Count,
    [property: JsonIgnore(Condition = WhenWritingNull)] ulong? Order,
    [property: JsonIgnore(Condition = WhenWritingNull)] IReadOnlyList<QuarantineHoldJson>? EndedHolds,
    [property: JsonIgnore(Condition = WhenWritingNull)] IReadOnlyList<QuarantineHoldJson>? RemainingHolds
) : IReply
{
    public static ChangedNodesJson Of(string hosts, uint count) => new(hosts, count, null, null, null);

    public static ChangedNodesJson Of(ChangedNodes reply) =>
        new(reply.Hosts, reply.Count, reply.Order.OrNull(), Of(reply.EndedHolds), Of(reply.RemainingHolds));

    private static List<QuarantineHoldJson>? Of(RepeatedField<QuarantineHold> holds) =>
        holds.Count == 0
            ? null
            : [.. holds.Select(static hold => new QuarantineHoldJson(hold.Hosts, hold.Reason, hold.Order))];
}

/// <summary>One reason for which nodes are quarantined.</summary>
/// <param name="Hosts">A host list.</param>
/// <param name="Reason">With the author, if an operator has set it. It is untrusted text.</param>
/// <param name="Order">Names it in a release.</param>
public sealed record QuarantineHoldJson(string Hosts, string Reason, ulong Order);

/// <summary>What became of an action.</summary>
/// <param name="Result">done, unchanged, refused, never, pending, incomplete or unknown.</param>
/// <param name="Message">For people.</param>
/// <param name="LogIndex">If it is done in one step: its audit entry.</param>
public sealed record CommandJson(string Result, string Message, ulong? LogIndex) : IReply
{
    public static CommandJson Of(GetCommandReply reply) =>
        new(EnumNames.Word(reply.Result), reply.Message, reply.LogIndex.OrNull());
}

/// <summary>The incidents whose actions were released.</summary>
public sealed record ReleasedIncidentsJson(IEnumerable<ulong> Released) : IReply;

/// <summary>The voters after a drain.</summary>
public sealed record DrainJson(string? Node, bool Draining, IEnumerable<string> Voters, string? Master, ulong Term)
    : IReply
{
    public static DrainJson Of(string node, bool isOff, DrainReply reply) =>
        new(node.OrNull(), !isOff, reply.VoterNodeNames, reply.MasterNodeName.OrNull(), reply.Term);
}
