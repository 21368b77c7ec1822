using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>How long who has listened for whom: what the removal of a dead voter stands on (G3).</summary>
internal sealed partial class LinkTable
{
    private readonly Dictionary<NodeId, Instant> relayedAt = [];
    private readonly Dictionary<NodeId, Instant> listeningAt = [];
    private readonly Dictionary<NodeId, Instant> addedAt = [];
    private readonly Dictionary<NodeId, HeartbeatTiming> slower = [];
    private Instant listeningFrom;

    /// <summary>By which a node is judged: its own where that is slower than ours, for it cannot be heard more often than it beats (S9).</summary>
    public HeartbeatTiming TimingOf(NodeId node) =>
        slower.Count > 0 && slower.TryGetValue(node, out var its) ? its : timing;

    /// <summary>A peer has told its rhythm.</summary>
    public void NoteTiming(NodeId peer, HeartbeatTiming reported)
    {
        slower.Remove(peer);
        if (timing.OrSlower(reported) is var its && its != timing)
        {
            slower.Add(peer, its);
        }
    }

    /// <summary>The longest silence time of a node and of those that are heard, whose word on it is waited for.</summary>
    public TimeSpan LongestSilence(Instant now, NodeId node) =>
        slower
            .Where(peer => peer.Key == node || IsHeard(now, peer.Key))
            .Aggregate(timing, static (slowest, peer) => slowest.OrSlower(peer.Value))
            .SilentAfter;

    /// <summary>Since when there is a link to a node at all: before that nobody could hear it here.</summary>
    public Instant AddedAt(NodeId node) => addedAt.GetValueOrDefault(node);

    /// <summary>This node has listened for the whole silence time, and had no frame of that node, direct or relayed.</summary>
    public bool IsSilentHere(Instant now, NodeId node) =>
        now - Instant.Max(listeningFrom, LastFrameAt(node)) > TimingOf(node).SilentAfter;

    /// <summary>This node has listened for the whole silence time.</summary>
    public bool HasListened(Instant now) => now - listeningFrom > options.SilentAfter;

    /// <summary>A witness's process has listened for the whole silence time of a node: if it has not heard that one, it has said nothing.</summary>
    public bool HasListened(Instant now, NodeId witness, NodeId node) =>
        listeningAt.TryGetValue(witness, out var since)
        // Of a slower one that is known only up to its last beat.
        && Instant.Min(now, vectors[witness].At + (timing.HeartbeatEvery * 2)) - since > TimingOf(node).SilentAfter;

    /// <summary>Whom a witness hears, to judge a node by; null: it has not said so within two of its beats, or, where these are slow, not since that node's last frame.</summary>
    public EquatableArray<Heard>? FreshVector(Instant now, NodeId witness, NodeId node) =>
        vectors.TryGetValue(witness, out var reported)
        && now - reported.At <= TimingOf(witness).HeartbeatEvery * 2
        && (now - reported.At <= timing.HeartbeatEvery * 2 || reported.At > LastFrameAt(node))
            ? reported.Vector
            : null;

    /// <summary>The same as <see cref="IsSilentHere"/>, of another node by its own vector, not older than two beats.</summary>
    public bool IsSilentAt(Instant now, NodeId witness, NodeId node) =>
        FreshVector(now, witness, node) is { } vector && HasListened(now, witness, node) && !Hears(vector, node);

    /// <summary>Another process of a peer, or one with another map: it has listened for no time yet.</summary>
    public void ResetListening(NodeId peer) => listeningAt.Remove(peer);

    private Instant LastFrameAt(NodeId node) =>
        Instant.Max(HeardAt(node) ?? AddedAt(node), relayedAt.GetValueOrDefault(node));

    // A peer that says nothing for two beats and the time of a probe may have been paused, and then it listened to nobody either.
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
