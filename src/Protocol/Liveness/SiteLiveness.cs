using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Passes each question to the liveness of members or of agents, so that the incident logic knows no difference.</summary>
internal sealed class SiteLiveness(ILiveness members, ILiveness agents) : ILiveness
{
    public IEnumerable<NodeId> Suspects() => members.Suspects().Concat(agents.Suspects());

    public bool IsHeard(NodeId node) => Of(node).IsHeard(node);

    public bool? IsThere(NodeId node) => Of(node).IsThere(node);

    public bool IsAgentDown(NodeId node) => Of(node).IsAgentDown(node);

    public bool IsLinked(NodeId node) => Of(node).IsLinked(node);

    public SilenceVerdict Silence(NodeId node) => Of(node).Silence(node);

    public bool MayBeSilent(NodeId node) => Of(node).MayBeSilent(node);

    public TimeSpan SilentAfter(NodeId node) => Of(node).SilentAfter(node);

    public TimeSpan LongestSilence(NodeId node) => Of(node).LongestSilence(node);

    public EntryPayload.SilenceSeen EvidenceOf(IncidentId incident, NodeId node) => Of(node).EvidenceOf(incident, node);

    public Life? ToldLife(NodeId node) => Of(node).ToldLife(node);

    public DiskId ToldDisk(NodeId node) => Of(node).ToldDisk(node);

    public ulong? ProcessOf(NodeId node) => Of(node).ProcessOf(node);

    public Instant? LivedAt(NodeId node, Life life) => Of(node).LivedAt(node, life);

    public Instant? SpokeAt(NodeId node, Life life) => Of(node).SpokeAt(node, life);

    public Instant? SpokeNotBefore(NodeId node, Life life) => Of(node).SpokeNotBefore(node, life);

    private ILiveness Of(NodeId node) => node.IsAgent ? agents : members;
}
