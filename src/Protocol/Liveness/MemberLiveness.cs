using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The liveness of cluster members, from this node's links and the peers' heartbeats (protocol.md 10).</summary>
internal sealed class MemberLiveness(BackendContext context, SilenceWatch watch, Backend backend) : ILiveness
{
    /// <summary>How long to wait for a peer to link to a newly added node. The peer may never apply the new topology, for example if its
    /// disk is full or it runs an older release.</summary>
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
            // A node has no link to itself. While it is master, no other node can contradict a false report about it, so it must do so
            // itself.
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

    public bool? IsThere(NodeId node)
    {
        var answers =
            node == self
            || watch.HasSignOf(node)
            || links.IsHeardBySomebody(step.Now, node)
            || links.HealthOf(step.Now, node) == NodeHealth.AgentDown;
        if (answers)
        {
            return true;
        }

        if (links.IsSilentHere(step.Now, node))
        {
            return false;
        }

        // If we have listened for long enough and the node is still not silent, a peer has relayed a frame from it.
        return links.HasListened(step.Now) ? true : null;
    }

    /// <summary>A node is silent only if our probe has failed and no peer hears it (S9). A majority of the voters must also have missed it
    /// or, with etcd, it must fail to answer through etcd.</summary>
    public SilenceVerdict Silence(NodeId node)
    {
        var now = step.Now;
        if (watch.HasSignOf(node) || !watch.WasAskedInVain(node))
        {
            return SilenceVerdict.Heard;
        }

        var refused = links.HealthOf(now, node) == NodeHealth.AgentDown;
        var observers = new List<NodeId>();
        // This includes peers that are leaving the topology. If one of them hears the node, it is not silent (S9).
        foreach (var other in links.Peers)
        {
            if (other == node || !links.IsHeard(now, other))
            {
                continue;
            }

            var silentAfter = links.TimingOf(node).SilentAfter;
            if (peers.Restarts.ListenedInLoop(now, other, node, watch.SignOf(node), silentAfter) is { } listened)
            {
                // This peer is in a restart loop. Do not wait for it, but count it if its processes together have listened long enough.
                if (listened > silentAfter)
                {
                    observers.Add(other);
                }

                continue;
            }

            // A removed peer may still run with an old topology. It counts if it hears the node, but we do not wait for its evidence.
            var isWaitedFor = activeTopology.Has(other);
            if (links.FreshVector(now, other, node) is not { } vector)
            {
                if (isWaitedFor)
                {
                    // The peer is alive, but its vector is stale. Wait for its next heartbeat.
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
                    // The peer has just started or has another topology, so it has not listened for long enough and may still hear the
                    // node.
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
