using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The recent processes of each peer. One in a restart loop never listens for a whole silence timeout, and waiting for that would hide every death.</summary>
internal sealed class PeerRestarts
{
    private const int ProcessesMax = 64;

    /// <summary>A loop has at least this many processes, and has lasted this many silence timeouts.</summary>
    private const int LoopMin = 3;

    private readonly Dictionary<NodeId, List<Run>> peers = [];

    public void NoteStart(Instant now, NodeId peer)
    {
        if (!peers.TryGetValue(peer, out var runs))
        {
            peers[peer] = runs = [];
        }

        if (runs.Count == ProcessesMax)
        {
            runs.RemoveAt(0);
        }

        runs.Add(new Run(now, now, []));
    }

    public void NoteVector(Instant now, NodeId peer, EquatableArray<Heard> vector)
    {
        if (peers.TryGetValue(peer, out var runs))
        {
            runs[^1] = runs[^1] with { ReportedAt = now, Vector = vector };
        }
    }

    /// <summary>How long a looping peer's processes have listened in total without any contact with a suspect.</summary>
    /// <param name="lastSign">The suspect's last sign of life here; only later processes count.</param>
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
            listened += run.ReportedAt - run.StartedAt;
        }

        return count == ProcessesMax || (count >= LoopMin && now - runs[^count].StartedAt > patience) ? listened : null;
    }

    private readonly record struct Run(Instant StartedAt, Instant ReportedAt, EquatableArray<Heard> Vector)
    {
        public bool Reached(NodeId node) =>
            Vector.Any(heard => heard.Node == node && (heard.AgoMs >= 0 || heard.Refused));
    }
}
