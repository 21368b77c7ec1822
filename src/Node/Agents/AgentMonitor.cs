using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Agents;

/// <summary>The thread that reads the agent port. Heartbeats end here; the core gets one observation a second.</summary>
internal sealed class AgentMonitor(
    NodeOptions options,
    ImmutableArray<HostPort> listening,
    CurrentMap map,
    NodeLinks links,
    PanicReportingTracker tracker,
    AgentReadiness readiness,
    Action<Input> post,
    Action changed
)
{
    private const int ReportBatchMax = 8192;
    private const int TraceBatchMax = 1024;
    private const int HeartbeatBatchMax = 4096;
    private const int ProbesMax = 512;

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250);

    // One wake-up for each of 10,000 heartbeats a second would cost more than reading them.
    private static readonly TimeSpan HeartbeatsGather = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan PauseNoticed = TimeSpan.FromSeconds(1);

    private readonly byte[] buffer = new byte[2048];
    private (AgentObservation? Seen, Instant At) published;
    private uint revision;
    private Instant drainedAt = MonotonicClock.Now;
    private long lossAtNs = long.MinValue;

    /// <summary>When this server last dropped heartbeats or could not read them; null: never.</summary>
    public Instant? LastLossAt => Volatile.Read(ref lossAtNs) is var ns and not long.MinValue ? new Instant(ns) : null;

    /// <summary>Blocks until cancelled, or until the topology has another agent port.</summary>
    /// <param name="isDeaf">The port could not be opened: observe all the same, so that the master does not wait for this server.</param>
    /// <exception cref="SocketException">The port cannot be opened.</exception>
    public void Run(int port, bool isDeaf, CancellationToken stop)
    {
        var rails = new List<AgentSockets>();
        try
        {
            foreach (
                var address in isDeaf ? [] : listening.Select(static rail => IPAddress.Parse(rail.Host)).Distinct()
            )
            {
                rails.Add(new AgentSockets(new IPEndPoint(address, port)));
            }

            Serve(rails, port, stop);
        }
        finally
        {
            rails.ForEach(static rail => rail.Dispose());
        }
    }

    private void Serve(List<AgentSockets> rails, int port, CancellationToken stop)
    {
        var (lookedAt, dropped, isGathering) = (MonotonicClock.Now, 0L, false);
        var probesMax = Math.Clamp(Sources.LibC.DescriptorsMax() / 16, 1, ProbesMax);
        var table = new AgentTable(
            options.Node.Id,
            options.ClusterKeys,
            addresses => AgentProbe.RunAsync(addresses, stop),
            probesMax,
            lookedAt
        );
        var waitFor = new List<Socket>();
        while (!stop.IsCancellationRequested && map.Topology.Tuning[ClusterOption.AgentPort] == port)
        {
            Wait(rails, waitFor, isGathering, lookedAt + LookEvery - MonotonicClock.Now, stop);
            var (heartbeats, isBehind, readAt) = (0, false, MonotonicClock.Now);
            foreach (var rail in rails)
            {
                ReadKernelDatagrams(rail.Reports, ReportBatchMax);
                var count = ReadHeartbeats(rail.Heartbeats, table);
                (heartbeats, isBehind) = (heartbeats + count, isBehind || count == HeartbeatBatchMax);
                ReadKernelDatagrams(rail.Traces, TraceBatchMax);
            }

            var now = MonotonicClock.Now;
            drainedAt = isBehind ? drainedAt : readAt;
            isGathering = heartbeats > 0 && !isBehind;
            if (now - lookedAt >= (isBehind ? PauseNoticed : LookEvery))
            {
                var droppedNow = rails.Sum(static rail => (long)rail.HeartbeatsDropped);
                if (now - lookedAt >= PauseNoticed || droppedNow != dropped || rails.Count == 0)
                {
                    table.Abstain(now);
                    Volatile.Write(ref lossAtNs, now.Nanoseconds);
                }

                (lookedAt, dropped) = (now, droppedNow);
                Publish(table, now);
            }
        }
    }

    private static void Wait(
        List<AgentSockets> rails,
        List<Socket> waitFor,
        bool isGathering,
        TimeSpan left,
        CancellationToken stop
    )
    {
        var timeout = new TimeSpan(
            Math.Clamp(left.Ticks, TimeSpan.TicksPerMillisecond, (isGathering ? HeartbeatsGather : LookEvery).Ticks)
        );
        waitFor.Clear();
        foreach (var rail in rails)
        {
            waitFor.AddRange(isGathering ? [rail.Reports, rail.Traces] : [rail.Reports, rail.Traces, rail.Heartbeats]);
        }

        if (waitFor.Count == 0)
        {
            stop.WaitHandle.WaitOne(timeout);
        }
        else
        {
            Socket.Select(waitFor, null, null, timeout);
        }
    }

    private void ReadKernelDatagrams(Socket socket, int countMax)
    {
        for (var count = 0; count < countMax; count++)
        {
            var sender = new SocketAddress(socket.AddressFamily);
            var length = DatagramSocket.Receive(socket, buffer, sender);
            if (length < 0)
            {
                return;
            }

            links.KernelDatagrams?.Invoke(
                buffer.AsSpan(0, length),
                reply => DatagramSocket.Send(socket, reply, sender)
            );
        }
    }

    private int ReadHeartbeats(Socket socket, AgentTable table)
    {
        var (sender, book, servers) = (new SocketAddress(socket.AddressFamily), map.Book, map.Topology);
        Span<byte> reply = stackalloc byte[AgentHeartbeat.Length];
        var count = 0;
        for (
            ;
            count < HeartbeatBatchMax && DatagramSocket.Receive(socket, buffer, sender) is var length and >= 0;
            count++
        )
        {
            if (table.Receive(buffer.AsSpan(0, length), book, servers, ArrivalOfLast(socket)) is not var (beat, key))
            {
                continue;
            }

            var wantsReadiness = readiness.IsDue(beat.Node);
            if (beat.WantsReply || wantsReadiness)
            {
                revision = revision == 0 ? AgentKeys.Revision(servers, options.ClusterKeys[0]) : revision;
                new AgentHeartbeatReply(options.Node.Id, beat.Rail, beat.Sequence, map.Master, revision)
                {
                    WantsReadiness = wantsReadiness,
                    AnswersProbes = true,
                }.Write(reply, key);
                DatagramSocket.Send(socket, reply, sender);
            }
        }

        return count;
    }

    /// <summary>A heartbeat that waited in the buffer must not seem to follow a panic, which would withdraw the proof of death.</summary>
    private Instant ArrivalOfLast(Socket socket)
    {
        var now = MonotonicClock.Now;
        if (now - drainedAt < 5 * HeartbeatsGather)
        {
            return now;
        }

        // Bounded, because the wall clock may have been set.
        return now - new TimeSpan(Math.Clamp(AgentSockets.AgeOfLast(socket).Ticks, 0, (now - drainedAt).Ticks));
    }

    private void Publish(AgentTable table, Instant now)
    {
        revision = 0;
        var seen = table.Observe(map.Book, map.Topology, now);

        // Summaries are cached by the identity of the observation.
        seen = seen == published.Seen ? published.Seen : seen;
        var isNews =
            published.Seen is not { } last
            || last.Covers != seen.Covers
            || !last.Sights.Select(Key).SequenceEqual(seen.Sights.Select(Key));

        // Early by one look, so that two observations are never more than the interval apart.
        if (isNews || now - published.At >= AgentTiming.ObserveEvery - LookEvery)
        {
            published = (seen, now);
            post(new Input.AgentsObserved(seen, now));
        }

        if (isNews || !ReferenceEquals(tracker.Agents, table.PanicReporting))
        {
            tracker.Agents = table.PanicReporting;
            changed();
        }

        static (NodeId, AgentState) Key(AgentSight sight) => (sight.Node, sight.State);
    }
}
