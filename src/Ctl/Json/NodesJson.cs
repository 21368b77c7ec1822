using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl nodes show prints.</summary>
internal sealed record ShownNodeJson : NodeListJson, ICtlReply
{
    internal ShownNodeJson(NodeListJson list, NodeConfiguration? loaded)
        : base(list) => Configuration = loaded is null ? null : ConfigurationJson.Of(loaded);

    /// <summary>Null: the node has not reported it.</summary>
    [JsonPropertyOrder(1)]
    public ConfigurationJson? Configuration { get; }
}

internal sealed record AddedNodesJson(
    string Hosts,
    uint Count,
    string LabelledHosts,
    uint LabelledCount,
    string ReaddressedHosts,
    uint ReaddressedCount
) : ICtlReply
{
    public static AddedNodesJson Of(ChangedNodes added, ChangedNodes labelled, ChangedNodes readdressed) =>
        new(added.Hosts, added.Count, labelled.Hosts, labelled.Count, readdressed.Hosts, readdressed.Count);
}

internal sealed record TransferJson(string? Master, ulong Term, string? Was) : ICtlReply;

internal sealed record VouchJson(string Node, string Kind, string Target, bool Vouched) : ICtlReply;
