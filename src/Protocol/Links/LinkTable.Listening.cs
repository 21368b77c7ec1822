using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Tracks how long each node has been listening for each other node.</summary>
/// <remarks>Not having heard a node is evidence only after listening for a whole silence timeout. Removing a dead voter depends on this
/// (G3). A "vector" is the list in each heartbeat of how long ago its sender last heard every node. Here a "witness" is a peer whose vector
/// is used as evidence; no failure report is involved.</remarks>
internal sealed partial class LinkTable
{
    // When a relayed message that originated at each node last arrived here.
    private readonly Dictionary<NodeId, Instant> relayedAt = [];

    // Since when each peer has sent its vectors without a gap, and so is known to have been listening.
    private readonly Dictionary<NodeId, Instant> listeningAt = [];
    private readonly Dictionary<NodeId, Instant> addedAt = [];

    // The peers whose timing is slower than ours, which happens only during a timing change.
    private readonly Dictionary<NodeId, HeartbeatTiming> slower = [];

    // When this node began to listen, moved forward by its pauses.
    private Instant listeningFrom;

    /// <summary>The timing by which a node is judged: the slower of its own and ours, since it cannot be heard more often than it sends
    /// (S9).</summary>
    public HeartbeatTiming TimingOf(NodeId node) =>
        slower.Count > 0 && slower.TryGetValue(node, out var its) ? its : timing;

    /// <summary>Records the timing that a peer reports, if it is slower than ours.</summary>
    public void NoteTiming(NodeId peer, HeartbeatTiming reported)
    {
        slower.Remove(peer);
        if (timing.OrSlower(reported) is var its && its != timing)
        {
            slower.Add(peer, its);
        }
    }

    /// <summary>The longest silence timeout among this node, the given node and the peers that we hear. The master waits for them all
    /// before it declares the node unresponsive.</summary>
    public TimeSpan LongestSilence(Instant now, NodeId node) =>
        slower
            .Where(peer => peer.Key == node || IsHeard(now, peer.Key))
            .Aggregate(timing, static (slowest, peer) => slowest.OrSlower(peer.Value))
            .SilentAfter;

    /// <summary>When the first link to a node was added. Its silence is counted from then at the earliest (M6).</summary>
    public Instant AddedAt(NodeId node) => addedAt.GetValueOrDefault(node);

    /// <summary>This node has listened for a whole silence timeout without a direct or relayed frame from the node.</summary>
    public bool IsSilentHere(Instant now, NodeId node) =>
        now - Instant.Max(listeningFrom, LastFrameAt(node)) > TimingOf(node).SilentAfter;

    /// <summary>This process has listened for a whole silence timeout.</summary>
    public bool HasListened(Instant now) => now - listeningFrom > options.SilentAfter;

    /// <summary>The witness's process has listened for the node's whole silence timeout, so it would have heard the node if that were
    /// sending.</summary>
    public bool HasListened(Instant now, NodeId witness, NodeId node) =>
        listeningAt.TryGetValue(witness, out var since)
        // A witness with a slower timing reports rarely. Count at most two of our own intervals beyond its last heartbeat.
        && Instant.Min(now, vectors[witness].At + (timing.HeartbeatEvery * 2)) - since > TimingOf(node).SilentAfter;

    /// <summary>The witness's last vector, or null if that is too old for judging the node.</summary>
    /// <remarks>It must be from within two of the witness's intervals. If it is older than two of ours, it must also be newer than the
    /// node's last frame here, or it would describe a time at which the node was still sending.</remarks>
    public EquatableArray<Heard>? FreshVector(Instant now, NodeId witness, NodeId node) =>
        vectors.TryGetValue(witness, out var reported)
        && now - reported.At <= TimingOf(witness).HeartbeatEvery * 2
        && (now - reported.At <= timing.HeartbeatEvery * 2 || reported.At > LastFrameAt(node))
            ? reported.Vector
            : null;

    /// <summary>Like <c>IsSilentHere</c>, but for another observer, judging by its fresh vector.</summary>
    public bool IsSilentAt(Instant now, NodeId witness, NodeId node) =>
        FreshVector(now, witness, node) is { } vector && HasListened(now, witness, node) && !Hears(vector, node);

    /// <summary>Restarts a peer's listening time after it has restarted or changed its topology, since its links may be new.</summary>
    public void ResetListening(NodeId peer) => listeningAt.Remove(peer);

    private Instant LastFrameAt(NodeId node) =>
        Instant.Max(HeardAt(node) ?? AddedAt(node), relayedAt.GetValueOrDefault(node));

    // A gap of more than two intervals plus the probe time may mean that the peer was paused. It was not listening then, so start over.
    private void NoteListening(Instant now, NodeId peer)
    {
        var its = TimingOf(peer);
        if (!listeningAt.ContainsKey(peer) || now - vectors[peer].At > (its.HeartbeatEvery * 2) + its.ProbeWithin)
        {
            listeningAt[peer] = now;
        }
    }

    private void ForgiveListening(Instant now, TimeSpan pause)
    {
        listeningFrom = Instant.Min(listeningFrom + pause, now);
        foreach (var node in addedAt.Keys.ToArray())
        {
            addedAt[node] = Instant.Min(addedAt[node] + pause, now);
        }

        foreach (var node in relayedAt.Keys.ToArray())
        {
            relayedAt[node] = Instant.Min(relayedAt[node] + pause, now);
        }
    }
}
