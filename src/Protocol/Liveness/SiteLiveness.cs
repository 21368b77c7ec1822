using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Forwards each call to the liveness of members or of agents, so that the incident logic treats both alike.</summary>
internal sealed class SiteLiveness(ILiveness members, ILiveness agents) : ILiveness
{
    public IEnumerable<NodeId> Suspects() => members.Suspects().Concat(agents.Suspects());

    public bool IsHeard(NodeId node) => Of(node).IsHeard(node);

    public bool? IsThere(NodeId node) => Of(node).IsThere(node);

    public bool IsAgentDown(NodeId node) => Of(node).IsAgentDown(node);

    public bool IsLinked(NodeId node) => Of(node).IsLinked(node);

    public SilenceVerdict Silence(NodeId node) => Of(node).Silence(node);

    public bool MayBeSilent(NodeId node) => Of(node).MayBeSilent(node);

    public bool MayHaveSpokenAfter(NodeId node, Instant at) => Of(node).MayHaveSpokenAfter(node, at);

    public TimeSpan SilentAfter(NodeId node) => Of(node).SilentAfter(node);

    public TimeSpan LongestSilence(NodeId node) => Of(node).LongestSilence(node);

    public EntryPayload.SilenceSeen EvidenceOf(IncidentId incident, NodeId node) => Of(node).EvidenceOf(incident, node);

    public BootIdentity? AnnouncedBoot(NodeId node) => Of(node).AnnouncedBoot(node);

    public DiskId AnnouncedDisk(NodeId node) => Of(node).AnnouncedDisk(node);

    public ulong? ProcessOf(NodeId node) => Of(node).ProcessOf(node);

    public Instant? LivedAt(NodeId node, BootIdentity boot) => Of(node).LivedAt(node, boot);

    public Instant? SpokeAt(NodeId node, BootIdentity boot) => Of(node).SpokeAt(node, boot);

    public Instant? SpokeNotBefore(NodeId node, BootIdentity boot) => Of(node).SpokeNotBefore(node, boot);

    private ILiveness Of(NodeId node) => node.IsAgent ? agents : members;
}
