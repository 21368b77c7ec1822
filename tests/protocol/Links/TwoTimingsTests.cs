using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Some nodes still go by the timing that the map had before (protocol.md 10, M2).</summary>
public class TwoTimingsTests : TopologyChangeFixture
{
    private const int Slow = 3;
    private const int Victim = 4;

    private static readonly ProtocolOptions Fast = TunedProtocol.Of(TimingProfile.Fast.Tuning);
    private static readonly ProtocolOptions Calm = TunedProtocol.Of(TimingProfile.Calm.Tuning);

    private static MiniCluster WithOneSlow()
    {
        var cluster = new MiniCluster(5, 3, options: Fast) { OwnOptions = { [Slow] = Calm } };
        cluster.Start(Slow);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        cluster.Run(5);
        return cluster;
    }

    private static bool IsSilent(MiniCluster cluster, int node) =>
        cluster.Status(cluster.Master).State.OpenFatal(new NodeId(node)) is { FellSilent: true };

    [Fact]
    public void SlowerNode_IsCalledSilent_AfterItsOwnSilenceTime()
    {
        var cluster = WithOneSlow();
        cluster.Stop(Slow);
        cluster.RunUntil(() => IsSilent(cluster, Slow), Calm.SuspectAfter.TotalSeconds).ShouldBeFalse();
        cluster.RunUntil(() => IsSilent(cluster, Slow), 1).ShouldBeTrue();
    }

    [Fact]
    public void SlowerNode_ThatHasRestarted_IsJudgedAsAllOthers()
    {
        var cluster = WithOneSlow();
        cluster.Stop(Slow, LinkLoss.Refused);
        cluster.OwnOptions.Clear();
        cluster.Start(Slow);
        cluster.Run(1);
        cluster.Stop(Slow);
        cluster.RunUntil(() => IsSilent(cluster, Slow), 0.5).ShouldBeTrue();
    }

    // The master waits for what the slow one hears until that is missed itself.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void QuickFence_BesideASlowerWitness_IsStarted(bool witnessDiesToo)
    {
        var cluster = WithOneSlow();
        var fence = new HandlerDeclaration(
            "fence",
            [EventKind.Panic],
            TimeSpan.FromMilliseconds(100),
            true,
            true,
            true
        );
        Ask(cluster, 0, new EntryPayload.HandlerDeclared(fence));
        cluster.Give(0, new Input.HandlersPresent([fence.Name]));
        cluster.Run(1);
        cluster.Give(0, new Input.Raised(cluster.Panic(Victim, 0), new DeviceRef(0, 1)));
        cluster.Stop(Victim);
        if (witnessDiesToo)
        {
            cluster.Stop(Slow);
        }

        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>().Any(), 6).ShouldBeTrue();
    }

    // Its first vector leaves before it has heard anybody, and is its last one for over a second.
    [Fact]
    public void SlowerWitness_HasListened_OnlyAsFarAsItHasSaidSo()
    {
        var (witness, node, start) = (new NodeId(1), new NodeId(2), Instant.Zero + TimeSpan.FromSeconds(100));
        var links = new LinkTable(new NodeId(0), new MiniCluster(3).Topology, Fast, new Prng(1), start)
        {
            SayHello = static _ => { },
            Heartbeat = static (vector, _) => new Message.Heartbeat(default, vector),
        };
        links.NoteTiming(witness, Calm.Timing);
        links.NoteVector(start, witness, []);
        var next = start + Calm.HeartbeatEvery;
        links.IsSilentAt(next, witness, node).ShouldBeFalse();
        links.NoteVector(next, witness, []);
        links.IsSilentAt(next, witness, node).ShouldBeTrue();
    }

    [Theory]
    [InlineData(2, 0, true)]
    [InlineData(3, 0, false)]
    [InlineData(2, 1, false)]
    public void QuickerTiming_IsTaken_OnlyWhereAMajorityAnswersInTime(int farCount, int deadCount, bool isTaken)
    {
        var cluster = new MiniCluster(5, 5, options: Calm) { SaysWhenSent = true };
        cluster.RunUntil(() => GroupTests.HasMaster(cluster), 20).ShouldBeTrue();
        var master = cluster.Master;
        int[] others = [.. cluster.Running.Where(node => node != master)];
        foreach (var far in others.Take(farCount))
        {
            // What was measured goes with a boot.
            cluster.Stop(far);
            cluster.Distance[(master, far)] = TimeSpan.FromMilliseconds(100);
            cluster.Boot[far]++;
            cluster.Start(far);
            cluster.Run(3);
        }

        foreach (var dead in others.TakeLast(deadCount))
        {
            cluster.Stop(dead);
        }

        cluster.Run(10);
        var now = cluster.Topology;
        var fast = Topology.Create(now.Cluster, now.Nodes, now.ControlGroup, now.Ub, TimingProfile.Fast.Tuning);
        var refusal = Apply(cluster, master, now, fast);
        refusal.ShouldMatch(isTaken ? "^$" : @"^the election timeout would be 150 ms, .* n0\d took 10\d ms");
    }
}
