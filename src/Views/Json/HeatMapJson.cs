using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The matching nodes, grouped by a label.</summary>
/// <param name="By">The label's key. Null: no node has a label.</param>
/// <param name="Keys">The 100 most common label keys.</param>
/// <param name="Total">All nodes.</param>
/// <param name="Count">The matching nodes.</param>
/// <param name="Facts">Every fact. A node can have several.</param>
/// <param name="Groups">Worst first; at most 1,000.</param>
/// <param name="Nodes">The matching nodes, if they are at most 64.</param>
/// <param name="Attention">The 6 worst nodes that have a problem but no open failure, whatever the filters.</param>
/// <param name="AttentionCount">The number of all such nodes.</param>
public sealed record HeatMapJson(
    string? By,
    IEnumerable<string> Keys,
    ulong Total,
    ulong Count,
    IEnumerable<FactCountJson> Facts,
    IEnumerable<HeatGroupJson> Groups,
    ulong OmittedGroups,
    IEnumerable<NodeJson> Nodes,
    IEnumerable<NodeJson> Attention,
    ulong AttentionCount
) : IReply
{
    public static HeatMapJson Of(GetHeatMapReply map) =>
        new(
            By: map.By.OrNull(),
            Keys: map.Keys,
            Total: map.Total,
            Count: map.Count,
            Facts: map.Facts.Select(one => new FactCountJson(one.Fact, one.Count)),
            Groups: map.Groups.Select(one => new HeatGroupJson(one.Name.OrNull(), one.Nodes, one.Cells)),
            OmittedGroups: map.OmittedGroups,
            Nodes: map.Nodes.Select(NodeJson.Of),
            Attention: map.Attention.Select(NodeJson.Of),
            AttentionCount: map.AttentionCount
        );
}

/// <summary>The matching nodes that have a fact.</summary>
/// <param name="Fact">A NodeFact.</param>
public sealed record FactCountJson(string Fact, ulong Count);

/// <summary>The nodes that share a label's value.</summary>
/// <param name="Name">The value. Null: they do not have the label.</param>
/// <param name="Cells">One digit for each node: the index of its most important fact in facts.</param>
public sealed record HeatGroupJson(string? Name, IEnumerable<string> Nodes, string Cells);
