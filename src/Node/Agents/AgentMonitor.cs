using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Sources;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Agents;

/// <summary>The thread that reads agents' reports and heartbeats. Heartbeats end here; the core gets one observation a second.</summary>
internal sealed class AgentMonitor(
    NodeOptions options,
    ImmutableArray<HostPort> listening,
    CurrentTopology currentTopology,
    KernelWitness witness,
    AgentLogReader logs,
    FeatureSupervisor supervisor,
    PanicReportingTracker tracker,
    AgentReadiness readiness,
    Reloading.AgentConfigurations configurations,
    Security.CertificateWatcher? certificates,
    Collectors.Serial.AgentMarkerRequests markers,
    Action<Input> post,
    Action changed
)
{
    public const string Feature = "agent port";

    private const int ReportBatchesMax = 64;
    private const int HeartbeatBatchesMax = 64;
    private const int ProbesMax = 512;

    // Each observation costs the core and the master time for every agent in it.
    private const int ContactsPostedAtOnceMax = 1000;

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250);

    // A look goes through all agents, and starts probes.
    private static readonly TimeSpan LookInStormEvery = AgentTiming.ObserveEvery - LookEvery;

    // One wake-up for each of 10,000 heartbeats a second would cost more than reading them.
    private static readonly TimeSpan HeartbeatsGather = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan PauseNoticed = TimeSpan.FromSeconds(1);

    private (AgentObservation? Seen, Instant At) published;
    private uint revision;
    private long lossAtNs = long.MinValue;

    /// <summary>When this server last dropped heartbeats or could not read them; null: never.</summary>
    public Instant? LastLossAt => Volatile.Read(ref lossAtNs) is var ns and not long.MinValue ? new Instant(ns) : null;

    /// <summary>Blocks until cancelled, or until the topology has another agent port.</summary>
    /// <param name="isDeaf">The port could not be opened: observe all the same, so that the master does not wait for this server.</param>
    /// <exception cref="SocketException">The port cannot be opened.</exception>
    public void Run(int port, bool isDeaf, CancellationToken stop)
    {
        var rails = new List<AgentSockets>();
        using var serving = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var readingLogs = Task.CompletedTask;
        try
        {
            foreach (
                var address in isDeaf ? [] : listening.Select(static rail => IPAddress.Parse(rail.Host)).Distinct()
            )
            {
                rails.Add(new AgentSockets(new IPEndPoint(address, port), listening.Length));
            }

            readingLogs = supervisor.RunAsync(
                KernelEvidence.Feature,
                limit => OwnThread.RunAsync(() => logs.Run(rails, limit), CancellationToken.None),
                serving.Token
            );
            Serve(rails, port, stop);
        }
        finally
        {
            serving.Cancel();
            readingLogs.Wait(CancellationToken.None);
            rails.ForEach(static rail => rail.Dispose());
        }
    }

    private void Serve(List<AgentSockets> rails, int port, CancellationToken stop)
    {
        var (lookedAt, dropped, isGathering) = (MonotonicClock.Now, 0L, false);
        var probesMax = Math.Clamp(Local.Sources.LibC.DescriptorsMax() / 16, 1, ProbesMax);
        using var prober = new AgentProber();
        var table = new AgentTable(options.Node.Id, options.ClusterKeys, prober, probesMax, lookedAt);
        var waitFor = new List<Socket>();
        var lookEvery = LookEvery;
        while (!stop.IsCancellationRequested && currentTopology.Topology.Tuning[ClusterOption.AgentPort] == port)
        {
            Wait(rails, waitFor, isGathering, lookedAt + lookEvery - MonotonicClock.Now, stop);
            var hasHeartbeats = false;
            foreach (var rail in rails)
            {
                ReadReports(rail.Reports, table);
                hasHeartbeats |= ReadHeartbeats(rail.Heartbeats, table);
            }

            var now = MonotonicClock.Now;
            var isBehind = rails.Exists(static rail => rail.Reports.IsBehind || rail.Heartbeats.IsBehind);
            isGathering = hasHeartbeats && !isBehind;
            if (now - lookedAt >= (isBehind ? PauseNoticed : lookEvery))
            {
                // A report that is unread or lost may explain why its node has become silent.
                var droppedNow = rails.Sum(static rail => (long)rail.Heartbeats.Dropped + rail.Reports.Dropped);
                if (now - lookedAt >= PauseNoticed || droppedNow != dropped || rails.Count == 0)
                {
                    table.Abstain(now);
                    Volatile.Write(ref lossAtNs, now.Nanoseconds);
                }

                (lookedAt, dropped) = (now, droppedNow);
                Publish(table, now);
                Announce(rails, table.Lost);
                lookEvery = witness.IsAckingStorm(now) ? LookInStormEvery : LookEvery;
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
            waitFor.AddRange(isGathering ? [rail.Reports.Socket] : [rail.Reports.Socket, rail.Heartbeats.Socket]);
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

    private void ReadReports(DatagramReader reader, AgentTable table)
    {
        var batches = 0;
        do
        {
            for (int index = 0, count = reader.Read(); index < count; index++)
            {
                var (path, at) = (new ReturnPath(reader.Socket, reader.SenderOf(index)), reader.ArrivalOf(index));
                if (witness.Receive(reader[index], path.Send, at) is { } id)
                {
                    table.NoteReport(id.Node, id.Boot.Id, at);
                }
            }
        } while (reader.IsBehind && ++batches < ReportBatchesMax);
    }

    /// <returns>There were some.</returns>
    private bool ReadHeartbeats(DatagramReader reader, AgentTable table)
    {
        var (batches, total) = (0, 0);
        do
        {
            var count = reader.Read();
            total += count;
            for (var index = 0; index < count; index++)
            {
                try
                {
                    TakeHeartbeat(reader, index, table);
                }
                catch (Exception error) when (supervisor.Contain(Feature, error))
                {
                    // The agent may be alive although this server cannot hear it.
                    table.Abstain(MonotonicClock.Now);
                }
            }
        } while (reader.IsBehind && ++batches < HeartbeatBatchesMax);

        return total > 0;
    }

    private void TakeHeartbeat(DatagramReader reader, int index, AgentTable table)
    {
        // A heartbeat that waited in the buffer must not seem to follow a panic, which would withdraw the proof of death.
        var servers = currentTopology.Topology;
        if (
            table.Receive(reader[index], currentTopology.State, servers, reader.ArrivalOf(index)) is not var (beat, key)
        )
        {
            return;
        }

        var wantsReadiness = readiness.IsDue(beat.Node);
        var wantsMarker = markers.Take(beat.Node);
        var wantsConfiguration = configurations.Ask(beat);
        var hearsNetconsole = tracker.Markers.Confirms(beat);
        if (beat.WantsReply || wantsReadiness || wantsMarker || wantsConfiguration)
        {
            Span<byte> reply = stackalloc byte[AgentHeartbeat.Length];
            revision =
                revision == 0 ? AgentKeys.Revision(servers, currentTopology.State, options.ClusterKeys[0]) : revision;
            new AgentHeartbeatReply(options.Node.Id, beat.Rail, beat.Sequence, currentTopology.Master, revision)
            {
                WantsReadiness = wantsReadiness,
                Certificate = certificates?.Current.Fingerprint ?? default,
                WantsMarker = wantsMarker,
                WantsConfiguration = wantsConfiguration,
                HearsNetconsole = hearsNetconsole,
            }.Write(reply, key);
            DatagramSocket.Send(reader.Socket, reply, reader.SenderOf(index));
        }
    }

    /// <summary>If all servers have moved at once, this is how running agents find them. A name is left to DNS.</summary>
    private void Announce(List<AgentSockets> rails, List<(HostPort Address, byte[] Key)> lost)
    {
        if (
            lost.Count == 0
            || rails.Count == 0
            || currentTopology.Topology.FindNode(options.Node.Id)?.Dies[0].Grpc is not { IsName: false } own
        )
        {
            return;
        }

        var announcement = new ServerAnnouncement(options.Node.Id, IPEndPoint.Parse(own.ToString()));
        Span<byte> bytes = stackalloc byte[AgentHeartbeat.Length];
        foreach (var (address, key) in lost)
        {
            announcement.Write(bytes, key);
            DatagramSocket.Send(rails[0].Heartbeats.Socket, bytes, IPEndPoint.Parse(address.ToString()).Serialize());
        }
    }

    private void Publish(AgentTable table, Instant now)
    {
        revision = 0;
        var seen = table.Observe(currentTopology.State, currentTopology.Topology, now);

        // Summaries are cached by the identity of the observation.
        seen = seen == published.Seen ? published.Seen : seen;
        var isNews =
            published.Seen is not { } last
            || last.Covers != seen.Covers
            || !last.Contacts.Select(Key).SequenceEqual(seen.Contacts.Select(Key));

        // Early by one look, so that two observations are never more than the interval apart.
        var isDue = now - published.At >= AgentTiming.ObserveEvery - LookEvery;
        isNews &= isDue || seen.Contacts.Count <= ContactsPostedAtOnceMax;
        if (isNews || isDue)
        {
            published = (seen, now);
            post(new Input.AgentsObserved(seen, now));
        }

        if (
            isNews
            || !ReferenceEquals(tracker.Agents, table.PanicReporting)
            || !ReferenceEquals(tracker.AgentFaults, table.Faults)
            || !ReferenceEquals(tracker.AgentPaths, table.Paths)
        )
        {
            (tracker.Agents, tracker.AgentFaults, tracker.AgentPaths) = (
                table.PanicReporting,
                table.Faults,
                table.Paths
            );
            changed();
        }

        static (NodeId, AgentState) Key(AgentContact contact) => (contact.Node, contact.State);
    }
}
