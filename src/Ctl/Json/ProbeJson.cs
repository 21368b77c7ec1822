using ClusterRas.Ctl.Probing;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Json;

/// <summary>What rasctl topology probe prints.</summary>
internal sealed record ProbeJson(
    bool AsPlanned,
    string TopologyDigest,
    IEnumerable<ProbedNodeJson> Nodes,
    IEnumerable<ProbedLinkJson> Links
) : ICtlReply
{
    public static ProbeJson Of(Probe probe) =>
        new(
            probe.IsAsPlanned,
            probe.Topology.Digest.ToString(),
            probe.Nodes.Select(ProbedNodeJson.Of),
            probe.Links.Select(link => ProbedLinkJson.Of(probe.Topology, link))
        );
}

internal sealed record ProbedNodeJson(
    string Name,
    string? TopologyDigest,
    ulong? MapVersion,
    IEnumerable<ProbedDieJson> Dies
)
{
    public static ProbedNodeJson Of(ProbedNode node) =>
        new(
            node.Node.Name,
            node.Status?.TopologyDigest.OrNull(),
            node.Status?.MapVersion,
            node.Dies.Select((found, die) => new ProbedDieJson(die, found.Length == 0, found.OrNull()))
        );
}

internal sealed record ProbedDieJson(int Die, bool Answers, string? Found);

internal sealed record ProbedLinkJson(
    IEnumerable<string> Nodes,
    int? Die,
    string Transport,
    string Finding,
    ulong? RttUs,
    string? Reason
)
{
    public static ProbedLinkJson Of(Topology topology, ProbedLink link)
    {
        var (nodes, die, transport) = PlannedLinkJson.Of(topology, link.Link);
        return new(nodes, die, transport, WordOf(link.Finding), link.RttUs, link.Reason.OrNull());
    }

    private static string WordOf(LinkFinding finding) =>
        finding switch
        {
            LinkFinding.Up => "up",
            LinkFinding.HalfUp => "half_up",
            LinkFinding.Down => "down",
            LinkFinding.Unknown => "unknown",
            _ => "not_built",
        };
}
