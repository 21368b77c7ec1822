using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The recent processes of each peer, for detecting restart loops.</summary>
/// <remarks>Before the master declares a node unresponsive, every peer that it hears must have listened for a whole silence timeout. A peer
/// in a restart loop never has, and would block this for ever. It is therefore not waited for, and its listening times are added
/// up.</remarks>
internal sealed class PeerRestarts
{
    /// <summary>The most processes remembered for one peer. That many count as a loop, however little time they took.</summary>
    private const int ProcessesMax = 64;

    /// <summary>A loop has at least this many processes, and has lasted this many silence timeouts.</summary>
    private const int LoopMin = 3;

    private readonly Dictionary<NodeId, List<Run>> peers = [];

    /// <summary>Records the process that an accepted hello came from.</summary>
    /// <param name="process">The hello's nonce, which is different for each process.</param>
    public void NoteHello(Instant now, NodeId peer, ulong process)
    {
        if (!peers.TryGetValue(peer, out var runs))
        {
            peers[peer] = runs = [];
        }

        // A peer that is removed from the topology and added again sends a new hello, although it has not restarted.
        if (runs.Count > 0 && runs[^1].Process == process)
        {
            NoteLinksChanged(peer);
            return;
        }

        if (runs.Count == ProcessesMax)
        {
            runs.RemoveAt(0);
        }

        runs.Add(new Run(process, StartedAt: now, ListeningSince: now, ReportedAt: now, Vector: []));
    }

    /// <summary>Discards the listening time of a peer's current process, which may have had no link to a suspect until now.</summary>
    public void NoteLinksChanged(NodeId peer)
    {
        if (peers.TryGetValue(peer, out var runs))
        {
            runs[^1] = runs[^1] with { ListeningSince = null };
        }
    }

    public void NoteVector(Instant now, NodeId peer, EquatableArray<Heard> vector)
    {
        if (peers.TryGetValue(peer, out var runs))
        {
            runs[^1] = runs[^1] with
            {
                ListeningSince = runs[^1].ListeningSince ?? now,
                ReportedAt = now,
                Vector = vector,
            };
        }
    }

    /// <summary>How long a looping peer's processes have listened in total without any contact with a suspect.</summary>
    /// <param name="lastSign">When this node last heard the suspect. Only processes that started later count.</param>
    /// <returns>Null: the peer is not in such a loop, and the usual rules apply.</returns>
    public TimeSpan? ListenedInLoop(Instant now, NodeId peer, NodeId suspect, Instant lastSign, TimeSpan silentAfter)
    {
        var patience = silentAfter * LoopMin;
        if (!peers.TryGetValue(peer, out var runs) || now - runs[^1].StartedAt > patience)
        {
            return null;
        }

        var (count, listened) = (0, TimeSpan.Zero);
        while (count < runs.Count && runs[^(count + 1)] is var run && run.StartedAt > lastSign && !run.Reached(suspect))
        {
            count++;
            listened += run.ListenedFor(suspect);
        }

        return count == ProcessesMax || (count >= LoopMin && now - runs[^count].StartedAt > patience) ? listened : null;
    }

    /// <summary>One process of a peer, and its last vector (see <c>LinkTable</c>), which arrived at <c>ReportedAt</c>.</summary>
    private readonly record struct Run(
        ulong Process,
        Instant StartedAt,
        Instant? ListeningSince,
        Instant ReportedAt,
        EquatableArray<Heard> Vector
    )
    {
        // A process whose topology lacks the node has no link to it, so it has not listened for it at all.
        public TimeSpan ListenedFor(NodeId node) =>
            ListeningSince is { } since && Vector.Any(heard => heard.Node == node) ? ReportedAt - since : TimeSpan.Zero;

        public bool Reached(NodeId node) =>
            Vector.Any(heard => heard.Node == node && (heard.AgoMs >= 0 || heard.Refused));
    }
}
