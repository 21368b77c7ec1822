using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The liveness of cluster members, from this node's links and the peers' heartbeats (protocol.md 10).</summary>
internal sealed class MemberLiveness(BackendContext context, SilenceWatch watch, Backend backend) : ILiveness
{
    /// <summary>Who has not read the newest map by then may never: its disk is full, or it is of an older version.</summary>
    private static readonly TimeSpan ReadsTopologyWithin = TimeSpan.FromSeconds(5);

    private readonly NodeIdentity identity = context.Identity;
    private readonly NodeId self = context.Self;
    private readonly ActiveTopology activeTopology = context.ActiveTopology;
    private readonly StateVersions states = context.States;
    private readonly PeerView peers = context.Peers;
    private readonly LinkTable links = context.Peers.Links;
    private readonly StepContext step = context.Step;

    public IEnumerable<NodeId> Suspects() => activeTopology.Topology.Nodes.Select(static node => node.Id);

    public TimeSpan SilentAfter(NodeId node) => context.Options.SilentAfter;

    public bool IsHeard(NodeId node) => node == self || watch.HasSignOf(node);

    public bool IsAgentDown(NodeId node) => peers.IsAgentDown(node);

    public bool IsLinked(NodeId node) => node == self || links.IsLinked(node);

    public TimeSpan LongestSilence(NodeId node) => links.LongestSilence(step.Now, node);

    public BootIdentity? AnnouncedBoot(NodeId node) => peers.AnnouncedBoot(node);

    public DiskId AnnouncedDisk(NodeId node) => peers.AnnouncedDisk(node) ?? default;

    // Delayed frames may still arrive from a boot that the log knows to be over.
    public ulong? ProcessOf(NodeId node) =>
        links.IsHeard(step.Now, node)
        && peers.Hellos.GetValueOrDefault(node) is { } hello
        && hello.Boot != states.Committed.NodeBoots.GetValueOrDefault(node)?.Previous
            ? hello.Nonce
            : null;

    public Instant? LivedAt(NodeId node, BootIdentity boot) => LivedAt(node, boot, links.LivedAt(node));

    public Instant? SpokeAt(NodeId node, BootIdentity boot) => LivedAt(node, boot, links.SpokeAt(node));

    private Instant? LivedAt(NodeId node, BootIdentity boot, Instant? byLinks)
    {
        if (node == self)
        {
            // It has no link to itself, and while it is master nobody else refutes what was said of it.
            return boot == identity.Boot ? step.Now : null;
        }

        var heard = peers.Hellos.GetValueOrDefault(node)?.Boot == boot ? byLinks : null;
        return watch.AnswerOf(node, boot) is { } answer && (heard is null || answer > heard) ? answer : heard;
    }

    public EntryPayload.SilenceSeen EvidenceOf(IncidentId incident, NodeId node)
    {
        var now = step.Now;
        var contacts = new List<LastContact>();
        foreach (var link in links.All)
        {
            if (link.Id.Peer == node)
            {
                long? agoMs = link.HeardAt is { } at ? (long)(now - at).TotalMilliseconds : null;
                contacts.Add(new LastContact(self, link.Id.Die, agoMs, link.IsRefused));
            }
        }

        foreach (var other in links.Peers)
        {
            if (other == node || !links.IsHeard(now, other) || !links.Vectors.TryGetValue(other, out var reported))
            {
                continue;
            }

            var sinceMs = (long)(now - reported.At).TotalMilliseconds;
            foreach (var heard in reported.Vector)
            {
                if (heard.Node == node)
                {
                    long? agoMs = heard.AgoMs < 0 ? null : heard.AgoMs + sinceMs;
                    contacts.Add(new LastContact(other, heard.Die, agoMs, heard.Refused));
                }
            }
        }

        return new EntryPayload.SilenceSeen(
            incident,
            watch.AskedFor(node),
            new([.. contacts.OrderBy(contact => contact.By).ThenBy(contact => contact.Die.Value)])
        );
    }

    public bool? IsThere(NodeId node) =>
        node == self
        || watch.HasSignOf(node)
        || links.IsHeardBySomebody(step.Now, node)
        || links.HealthOf(step.Now, node) == NodeHealth.AgentDown
            ? true
        : links.IsSilentHere(step.Now, node) ? false
        // A peer has passed on what it said.
        : links.HasListened(step.Now) ? true
        : null;

    public SilenceVerdict Silence(NodeId node)
    {
        var now = step.Now;
        if (watch.HasSignOf(node) || !watch.WasAskedInVain(node))
        {
            return SilenceVerdict.Heard;
        }

        var refused = links.HealthOf(now, node) == NodeHealth.AgentDown;
        var observers = new List<NodeId>();
        // Also of those who are on their way out of the map: what they hear is heard (S9).
        foreach (var other in links.Peers)
        {
            if (other == node || !links.IsHeard(now, other))
            {
                continue;
            }

            var silentAfter = links.TimingOf(node).SilentAfter;
            if (peers.Restarts.ListenedInLoop(now, other, node, watch.SignOf(node), silentAfter) is { } listened)
            {
                if (listened > silentAfter)
                {
                    observers.Add(other);
                }

                continue;
            }

            // Who is out of the map goes by an old one: what it hears counts, and nobody waits for it to listen.
            var isWaitedFor = activeTopology.Has(other);
            if (links.FreshVector(now, other, node) is not { } vector)
            {
                if (isWaitedFor)
                {
                    // We hear it but do not know what it hears: wait for its next beat.
                    return SilenceVerdict.Heard;
                }

                continue;
            }

            var isLinked = false;
            foreach (var heard in vector)
            {
                if (heard.Node == node)
                {
                    isLinked = true;
                    refused |= heard.Refused && isWaitedFor;
                    if (heard.AgoMs >= 0 && heard.AgoMs <= links.TimingOf(node).SilentAfter.TotalMilliseconds)
                    {
                        return SilenceVerdict.Heard;
                    }
                }
            }

            var isYetToLink = !isLinked && now - links.AddedAt(node) < ReadsTopologyWithin;
            if (isYetToLink || !links.HasListened(now, other, node))
            {
                if (isWaitedFor)
                {
                    // It has only just started, or has another map, and whom it has not heard may be heard by its next beat.
                    return SilenceVerdict.Heard;
                }

                continue;
            }

            observers.Add(other);
        }

        if (!backend.ConfirmsSilence(node, watch.SignOf(node), observers, refused))
        {
            return SilenceVerdict.Heard;
        }

        return refused ? SilenceVerdict.AgentDown : SilenceVerdict.Silent;
    }
}
