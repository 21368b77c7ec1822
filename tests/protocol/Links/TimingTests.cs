using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>When heartbeats leave (protocol.md 10): those of all nodes with their master's, and each in time without it.</summary>
public class TimingTests
{
    private static readonly TimeSpan Every = new ProtocolOptions().HeartbeatEvery;

    [Fact]
    public void Nodes_ThatHearTheirMaster_BeatWithIt()
    {
        var cluster = new MiniCluster(5, dies: 2);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady)).ShouldBeTrue();
        cluster.Run(5);
        var master = cluster.Running.Single(node => cluster.Status(node).IsReady);

        var since = cluster.Now;
        cluster.Run(6);

        var led = Beats(cluster, master, since).SkipLast(1).ToList();
        foreach (var node in cluster.Running.Where(node => node != master))
        {
            var own = Beats(cluster, node, since);
            led.ShouldAllBe(at => own.Any(beat => IsWith(at, beat)));
            own.Count.ShouldBeInRange(led.Count - 1, led.Count + 2);
        }
    }

    // Each says how long what comes here waits; more of them would only make that longer.
    [Fact]
    public void Node_BeatsToItselfAsOftenAsToOthers()
    {
        var cluster = new MiniCluster(3, dies: 1);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady)).ShouldBeTrue();
        cluster.Run(5);
        var since = cluster.Now;
        cluster.Run(6);

        foreach (var node in cluster.Running)
        {
            Beats(cluster, node, since, isToItself: true).ShouldBe(Beats(cluster, node, since));
        }
    }

    // Whose first beat falls to which rail depends on when it was started.
    [Theory]
    [InlineData(1.0)]
    [InlineData(1.3)]
    public void Nodes_ThatHearTheirMaster_BeatOverTheSameRailAsIt(double away)
    {
        var cluster = new MiniCluster(4, dies: 2);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady)).ShouldBeTrue();
        cluster.Run(5);
        var (master, other) = (cluster.Master, cluster.Running.First(node => node != cluster.Master));
        cluster.Stop(other);
        cluster.Run(away);
        cluster.Start(other);
        cluster.Run(8);

        var since = cluster.Now;
        cluster.Run(6);

        var led = Rails(master);
        led.Count.ShouldBeGreaterThan(10);
        var own = Rails(other);
        led.SkipLast(1).ShouldAllBe(beat => own.Any(one => one.Die == beat.Die && IsWith(beat.At, one.At)));

        List<(Instant At, Die Die)> Rails(int node) =>
            cluster
                .Effects.Where(seen => seen.At > since && seen.Node == node)
                .Select(seen => (seen.At, Send: seen.Effect as Effect.Send))
                .Where(sent => sent.Send?.Frame.Message is Message.Heartbeat && sent.Send.Link.Peer != new NodeId(node))
                .Select(sent => (sent.At, sent.Send!.Link.Die))
                .Distinct()
                .ToList();
    }

    [Fact]
    public void Node_WhoseMasterIsGone_BeatsAsOftenAsBefore()
    {
        var cluster = new MiniCluster(3, dies: 1);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady)).ShouldBeTrue();
        cluster.Run(5);
        var since = cluster.Now;
        cluster.Stop(cluster.Running.Single(node => cluster.Status(node).IsReady));
        cluster.Run(6);

        foreach (var node in cluster.Running)
        {
            var beats = Beats(cluster, node, since);
            beats
                .Skip(1)
                .Zip(beats, static (next, before) => next - before)
                .ShouldAllBe(gap => gap <= Every + (Every / 30) + TimeSpan.FromMilliseconds(1));
        }
    }

    /// <summary>Close enough to be taken together wherever both come.</summary>
    private static bool IsWith(Instant led, Instant own) =>
        Instant.Max(led, own) - Instant.Min(led, own) <= new ProtocolOptions().BeatsGather;

    /// <summary>The instants at which a node said heartbeats, to others or to itself, one for each beat.</summary>
    private static List<Instant> Beats(MiniCluster cluster, int node, Instant since, bool isToItself = false) =>
        cluster
            .Effects.Where(seen =>
                seen.At > since
                && seen.Node == node
                && seen.Effect is Effect.Send { Frame.Message: Message.Heartbeat } send
                && send.Link.Peer == new NodeId(node) == isToItself
            )
            .Select(seen => seen.At)
            .Distinct()
            .ToList();
}
