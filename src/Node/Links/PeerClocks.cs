using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The members' wall clocks, as their heartbeats report them. Thread-safe.</summary>
/// <remarks>Each is kept as an offset from this node's monotonic clock, so a step of this node's wall clock shows at once.</remarks>
internal sealed class PeerClocks(NodeId self, TimeProvider clock)
{
    /// <summary>A change of an offset by this much is a step, not drift or delay.</summary>
    public const long StepMs = 1000;

    /// <summary>A late heartbeat looks like a clock that was set back, so that is believed only when it lasts.</summary>
    private const long LowerForMs = 3000;

    /// <summary>A node that has just crashed still votes: its incident is yet to be dated.</summary>
    private const long VotesForMs = TimeSpan.MillisecondsPerHour;

    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, Peer> peers = [];
    private readonly long origin = clock.GetTimestamp();
    private volatile int steps;

    /// <summary>The monotonic time to which the offsets refer.</summary>
    public long UptimeMs => (long)clock.GetElapsedTime(origin).TotalMilliseconds;

    /// <summary>Changes whenever a peer's clock is first heard of, or has stepped.</summary>
    public int Steps => steps;

    private long NowUnixMs => Math.Max(0, clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Adds this machine's uncorrected time to an outgoing heartbeat.</summary>
    public Frame Stamp(Frame frame) =>
        frame.Message is Message.Heartbeat beat ? frame with { Message = beat with { WallUnixMs = NowUnixMs } } : frame;

    /// <summary>Reads a peer's time from an incoming heartbeat.</summary>
    public void Note(NodeId node, Frame frame)
    {
        if (node == self || frame.Message is not Message.Heartbeat { WallUnixMs: > 0 and var said })
        {
            return;
        }

        var now = UptimeMs;
        lock (gate)
        {
            var isKnown = peers.TryGetValue(node, out var before);
            var after = peers[node] = isKnown ? before.After(said - now, now) : new(said - now, now, null);
            if (!isKnown || Math.Abs(after.OffsetMs - before.OffsetMs) >= StepMs)
            {
                steps++;
            }
        }
    }

    /// <summary>By how much this node's wall clock is ahead of a peer's, in ms; negative: behind. Null: the peer has not said.</summary>
    public long? AheadOfMs(NodeId node)
    {
        if (node == self)
        {
            return 0;
        }

        lock (gate)
        {
            return peers.TryGetValue(node, out var peer) ? NowUnixMs - UptimeMs - peer.OffsetMs : null;
        }
    }

    /// <summary>The same for the time by which a node dates entries, which is the majority's if that outvotes its clock.</summary>
    public long? AheadOfEntriesMs(NodeId node)
    {
        var clocks = Offsets();
        var vote = ClockVote.Of(clocks);
        return clocks.Exists(one => one.Node == node && vote.Outvotes(one.Ms))
            ? AheadOfMs(vote.Median)
            : AheadOfMs(node);
    }

    /// <summary>The clocks that vote, this node's included, as offsets from <see cref="UptimeMs"/>.</summary>
    public List<(NodeId Node, long Ms)> Offsets(long? ownOffsetMs = null)
    {
        var now = UptimeMs;
        lock (gate)
        {
            return
            [
                (self, ownOffsetMs ?? NowUnixMs - now),
                .. peers
                    .Where(peer => now - peer.Value.HeardAtMs < VotesForMs)
                    .Select(static peer => (peer.Key, peer.Value.OffsetMs)),
            ];
        }
    }

    /// <param name="Lower">The highest of the samples that have all been below <paramref name="OffsetMs"/>, and since when.</param>
    private readonly record struct Peer(long OffsetMs, long HeardAtMs, (long OffsetMs, long SinceMs)? Lower)
    {
        /// <summary>The heartbeat that travelled fastest gives the highest offset, which is nearest to the truth.</summary>
        public Peer After(long sampleMs, long nowMs)
        {
            var (lower, since) = Lower ?? (sampleMs, nowMs);
            lower = Math.Max(lower, sampleMs);
            return sampleMs >= OffsetMs || nowMs - since >= LowerForMs
                ? new(lower, nowMs, null)
                : new(OffsetMs, nowMs, (lower, since));
        }
    }
}
