using System.Net.Sockets;
using ClusterRas.Evidence;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Agents;

/// <summary>The thread that reads agents' panic logs. They are most of a storm's datagrams, and must delay no report or heartbeat.</summary>
internal sealed class AgentLogReader(KernelWitness witness, KernelEvidence evidence, EvidenceCounters counters)
{
    private static readonly TimeSpan CheckStopEvery = TimeSpan.FromMilliseconds(500);

    // A wake-up for every few pieces would cost more than reading them.
    private static readonly TimeSpan PiecesGather = TimeSpan.FromMilliseconds(2);

    /// <summary>Blocks until cancelled.</summary>
    public void Run(IReadOnlyList<AgentSockets> rails, CancellationToken stop)
    {
        var waitFor = new List<Socket>();
        var dropped = CountDropped(rails);
        while (!stop.IsCancellationRequested && rails.Count > 0)
        {
            waitFor.Clear();
            waitFor.AddRange(rails.SelectMany(static rail => new[] { rail.LogTails.Socket, rail.LogHeads.Socket }));
            Socket.Select(waitFor, null, null, CheckStopEvery);
            evidence.UnreadSince = MonotonicClock.Now;
            try
            {
                Thread.Sleep(PiecesGather);
                while (ReadSome(rails) && !stop.IsCancellationRequested) { }
            }
            finally
            {
                evidence.UnreadSince = Instant.Never;
            }

            if (CountDropped(rails) - dropped is > 0 and var more)
            {
                counters.Add(AttachmentSources.KernelModule, "socket_overflow", more);
                dropped += more;
            }
        }
    }

    private static uint CountDropped(IReadOnlyList<AgentSockets> rails) =>
        (uint)rails.Sum(static rail => (long)rail.LogTails.Dropped + rail.LogHeads.Dropped);

    /// <summary>Tails go first, so that an overflow costs the start of a log and not its stack trace.</summary>
    /// <returns>More is waiting.</returns>
    private bool ReadSome(IReadOnlyList<AgentSockets> rails)
    {
        var isBehind = false;
        foreach (var rail in rails)
        {
            isBehind |= ReadBatch(rail.LogTails) || ReadBatch(rail.LogHeads);
        }

        return isBehind;
    }

    private bool ReadBatch(DatagramReader reader)
    {
        for (int at = 0, count = reader.Read(); at < count; at++)
        {
            witness.Receive(reader[at], static _ => { }, reader.ArrivalOf(at));
        }

        return reader.IsBehind;
    }
}
