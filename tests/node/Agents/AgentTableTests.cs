using System.Collections.Immutable;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Node.Agents;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public class AgentTableTests
{
    private static readonly NodeId Agent = new(40);
    private static readonly BootId Boot = new(77);
    private static readonly ImmutableArray<byte> NewKey = [.. Enumerable.Repeat((byte)1, 32)];
    private static readonly ImmutableArray<byte> OldKey = [.. Enumerable.Repeat((byte)2, 32)];

    private static readonly Topology Servers = Topology.Create(
        "site",
        [TopologyNode.OfAgent(new NodeId(0), "s0", [Address("10.0.0.100"), Address("10.1.0.100")])]
    );

    private readonly AgentTable table;
    private ClusterState clusterState = ClusterState.Empty;
    private Instant now = new(1_000_000_000);
    private AgentState probeFinds = AgentState.Unreachable;
    private int probes;
    private long index;

    public AgentTableTests()
    {
        table = new(new NodeId(0), [NewKey, OldKey], new InstantProber(Probe), 8, now);
        Commit(new EntryPayload.AgentRegistered(Agent, "cn1", [Address("10.0.0.1"), Address("10.1.0.1")], ""));
        Commit(new EntryPayload.Joined(Agent, new BootIdentity(Boot, 1), new DiskId(40)));
    }

    [Fact]
    public void Agent_ThatStops_IsUnreachableAfterFiveSecondsAndNotBefore()
    {
        Receive(Beat()).ShouldBeTrue();

        After(1.75).ShouldBeNull();
        After(3).ShouldBe(AgentState.Late);
        After(0.25).ShouldBe(AgentState.Unreachable);

        Receive(Beat()).ShouldBeTrue();
        After(0.25).ShouldBeNull();
    }

    [Fact]
    public void Server_ThatLostHeartbeats_AbstainsForOneTimeout()
    {
        Receive(Beat());
        After(4);
        table.Abstain(now);

        After(4.75).ShouldBe(AgentState.Late);
        After(0.25).ShouldBe(AgentState.Unreachable);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Agent_WhoseReportWaitsForTheLog_IsNotMissed_ForAMinuteAtMost(bool isCommitted)
    {
        Receive(Beat());
        table.NoteReport(Agent, Boot, now);

        After(59.5).ShouldBe(AgentState.Late);
        probes.ShouldBe(0);
        if (isCommitted)
        {
            Commit(new EntryPayload.Opened(Agent, new BootIdentity(Boot, 1), 0, EventKind.Panic, null, 0, null, []));
        }

        After(isCommitted ? 0.5 : 1).ShouldBe(AgentState.Unreachable);
    }

    [Fact]
    public void Agent_ThatStaysDown_IsProbedLessOften_AndItsAnswerIsSeen()
    {
        Receive(Beat());
        After(600);
        probes = 0;
        probeFinds = AgentState.Refused;

        After(120).ShouldBe(AgentState.Refused);
        probes.ShouldBe(2);
    }

    [Fact]
    public void Agent_ThatPanicked_IsProbedOften_UntilNoProofCanBeGiven()
    {
        Receive(Beat());
        Commit(new EntryPayload.Opened(Agent, new BootIdentity(Boot, 1), 0, EventKind.Panic, null, 0, null, []));
        After(AgentTiming.ProvableFor.TotalSeconds - 60);
        probes = 0;
        After(60);
        probes.ShouldBe(30);

        After(120);
        probes = 0;
        After(120).ShouldBe(AgentState.Unreachable);
        probes.ShouldBe(2);
    }

    [Fact]
    public void Agent_HeardOnOneOfTwoRails_IsDegraded()
    {
        AgentState? state = null;
        for (var beat = 0; beat < 8; beat++)
        {
            Receive(Beat());
            state = After(1);
        }

        state.ShouldBe(AgentState.Degraded);
    }

    [Fact]
    public void Heartbeat_ThatIsForgedReplayedOrMisaddressed_IsNotTaken()
    {
        var first = Beat();
        Receive(first, AgentKeys.Heartbeat(OldKey, "site", Agent, Boot)).ShouldBeTrue();
        After(1);

        Receive(first).ShouldBeFalse();
        Receive(Beat(), AgentKeys.Heartbeat(NewKey, "site", new NodeId(41), Boot)).ShouldBeFalse();
        Receive(Beat() with { Server = new NodeId(1) }).ShouldBeFalse();
        Commit(new EntryPayload.Joined(Agent, new BootIdentity(new BootId(78), 2), new DiskId(40)));
        After(0.25);
        Receive(Beat()).ShouldBeFalse();
    }

    [Fact]
    public void Faults_FollowTheHeartbeats_AndEndWithTheBoot()
    {
        Receive(Beat() with { Faults = AgentFaults.CallsFail | AgentFaults.ServersOutdated });
        table.Faults[Agent].ShouldBe(AgentFaults.CallsFail | AgentFaults.ServersOutdated);
        After(1);
        Receive(Beat());
        table.Faults.ShouldBeEmpty();

        After(1);
        Receive(Beat() with { Faults = AgentFaults.TokenExpiring });
        Commit(new EntryPayload.Joined(Agent, new BootIdentity(new BootId(78), 2), new DiskId(40)));
        After(0.25);
        table.Faults.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(AgentState.Accepted, true)]
    [InlineData(AgentState.Refused, false)]
    public void Agent_ThatRunsButIsNotHeard_IsToldWhereThisServerIs(AgentState probe, bool isReported)
    {
        probeFinds = probe;
        var sent = new ServerAnnouncement(new NodeId(0), System.Net.IPEndPoint.Parse("10.7.0.100:7400"));
        var (bytes, received) = (new byte[AgentHeartbeat.Length], new HashSet<ServerAnnouncement>());
        for (var look = 0; look < 20; look++)
        {
            After(0.25);
            foreach (var (address, key) in table.Lost)
            {
                address.ShouldBe(Address("10.0.0.1"));
                sent.Write(bytes, key);
                if (ServerAnnouncement.Read(bytes, AgentKeys.Heartbeat(OldKey, "site", Agent, Boot)) is { } read)
                {
                    received.Add(read);
                }
            }
        }

        received.ShouldBe(isReported ? [sent] : []);
        ServerAnnouncement.Read(bytes, new byte[32]).ShouldBeNull();
    }

    [Fact]
    public void Table_ThatFollowsChanges_AgreesWithOneThatReadsTheWholeState()
    {
        var (random, probed) = (new Random(1), new List<string>());
        var following = NewTable();
        for (var round = 0; round < 100; round++)
        {
            // Now and then more changes than the book lists.
            for (var left = round % 40 == 39 ? 2500 : random.Next(4); left > 0; left--)
            {
                var node = new NodeId(40 + round / 10 + random.Next(6));
                var kind = clusterState.Agents.Former.ContainsKey(node) ? 0 : random.Next(1, left > 3 ? 20 : 21);
                Commit(
                    kind switch
                    {
                        0 => new EntryPayload.NoOp(),
                        < 10 => new EntryPayload.AgentRegistered(
                            node,
                            $"cn{node.Value}",
                            [Address($"10.0.0.{random.Next(1, 6)}")],
                            ""
                        ),
                        < 19 when clusterState.Agents.Active.ContainsKey(node) => new EntryPayload.Joined(
                            node,
                            new BootIdentity(new BootId((UInt128)index), 1),
                            default
                        ),
                        20 => new EntryPayload.AgentsRemoved([node], new("anna", "", 1)),
                        _ => new EntryPayload.NoOp(),
                    }
                );
            }

            ProbedBy(following).ShouldBe(ProbedBy(NewTable()), $"round {round}");
        }

        clusterState.Agents.Former.ShouldNotBeEmpty();

        AgentTable NewTable() => new(new NodeId(0), [NewKey], new InstantProber(Note), 100, now);

        AgentState Note(EquatableArray<HostPort> addresses)
        {
            probed.Add(string.Join(' ', addresses));
            return AgentState.Unreachable;
        }

        List<string> ProbedBy(AgentTable one)
        {
            one.Observe(clusterState, Servers, now);
            one.Observe(clusterState, Servers, now);
            probed.Clear();
            var seen = one.Observe(clusterState, Servers, now += TimeSpan.FromMinutes(2));
            var known = seen.Contacts.Select(contact =>
                $"{contact.Node} {seen.HealthOf(contact.Node, clusterState.NodeBoots[contact.Node])}"
            );
            return [.. known, .. probed.Order(StringComparer.Ordinal)];
        }
    }

    private static HostPort Address(string host) =>
        HostPort.TryParse(host, 7400, out var address) ? address : throw new ArgumentException(host);

    private AgentState Probe(EquatableArray<HostPort> addresses)
    {
        probes++;
        return probeFinds;
    }

    private AgentHeartbeat Beat() =>
        new(Agent, Boot, new NodeId(0), new Die(0), (ulong)now.Nanoseconds, PanicReportingState.Armed, false);

    private bool Receive(AgentHeartbeat beat, byte[]? key = null)
    {
        var bytes = new byte[AgentHeartbeat.Length];
        beat.Write(bytes, key ?? AgentKeys.Heartbeat(NewKey, "site", beat.Node, beat.Boot));
        return table.Receive(bytes, clusterState, Servers, now) is not null;
    }

    private void Commit(EntryPayload payload) =>
        clusterState = clusterState.Apply(new(new LogIndex(++index), new Term(1), payload), now);

    private AgentState? After(double seconds)
    {
        AgentState? state = null;
        for (var left = seconds; left > 0; left -= 0.25)
        {
            now += TimeSpan.FromSeconds(0.25);
            state = table.Observe(clusterState, Servers, now).Find(Agent)?.State;
        }

        return state;
    }

    private sealed class InstantProber(Func<EquatableArray<HostPort>, AgentState> find) : IAgentProber
    {
        private List<ProbeResult> ended = [];

        public void Start(WatchedAgent agent, Instant now) => ended.Add(new(agent, find(agent.Addresses), now));

        public List<ProbeResult> TakeEnded(Instant now) => Interlocked.Exchange(ref ended, []);
    }
}
