using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class PeerClocksTests
{
    private static readonly NodeId Here = new(0);
    private static readonly NodeId There = new(1);

    private readonly Hand here = new() { UnixMs = 100_000_000 };
    private readonly Hand there = new() { UnixMs = 100_000_000 };

    [Fact]
    public void Clock_ThatWasNotReported_IsNotKnown()
    {
        var clocks = new PeerClocks(Here, here);

        clocks.AheadOfMs(There).ShouldBeNull();
        clocks.AheadOfMs(Here).ShouldBe(0);
        clocks.Note(There, Beat());
        clocks.AheadOfMs(There).ShouldBeNull("an older rasd says nothing");
    }

    [Fact]
    public void Way_IsTakenForNoDifference_IfOneHeartbeatWasFast()
    {
        var clocks = new PeerClocks(Here, here);
        there.UnixMs -= 6000;
        foreach (var wayMs in (int[])[900, 2, 400])
        {
            var frame = new PeerClocks(There, there).Stamp(Beat());
            Pass(wayMs);
            clocks.Note(There, frame);
        }

        clocks.AheadOfMs(There).ShouldBe(6_002);
    }

    [Theory]
    [InlineData(7_200_000)]
    [InlineData(-7_200_000)]
    public void OwnClock_ThatIsSet_IsOutvotedAtOnce_UntilItIsRepaired(long stepMs)
    {
        var (clocks, time) = Hearing(0, 0);
        ErrorMs(time).ShouldBe(0);

        here.UnixMs += stepMs;
        ErrorMs(time).ShouldBe(0);
        clocks.AheadOfMs(There).ShouldBe(stepMs);
        clocks.AheadOfEntriesMs(Here).ShouldBe(stepMs);
        ((Message.Heartbeat)clocks.Stamp(Beat()).Message).WallUnixMs.ShouldBe(here.UnixMs);

        here.UnixMs += 500 - stepMs;
        ErrorMs(time).ShouldBe(500);
    }

    [Theory]
    [InlineData(0, new long[] { 59_000, 59_000 })]
    [InlineData(0, new long[] { 7_200_000 })]
    [InlineData(0, new long[] { -7_200_000 })]
    [InlineData(0, new long[] { 7_200_000, 3_600_000 })]
    [InlineData(0, new long[] { 0, -7_200_000, -7_200_000 })]
    [InlineData(-7_200_000, new long[] { 0, -7_200_000, -7_200_000, -7_200_000 })]
    [InlineData(61_000, new long[] { 61_000, 62_000 })]
    public void OwnClock_YieldsOnlyToAMajority_ThatIsOverAMinuteAway(long correctionMs, long[] peersAheadMs) =>
        ErrorMs(Hearing(peersAheadMs).Time).ShouldBe(correctionMs);

    [Fact]
    public void Peers_ThatFellSilent_VoteForAnHour()
    {
        var (_, time) = Hearing(0, 0);
        here.UnixMs += 7_200_000;

        Pass(3_599_000);
        ErrorMs(time).ShouldBe(0);
        Pass(1000);
        ErrorMs(time).ShouldBe(7_200_000);
    }

    [Fact]
    public void Heartbeats_ThatWaitedThroughAPause_SetNoClockBack()
    {
        var (clocks, time) = Hearing(0, 0);
        Pass(300_000);

        for (var beat = 0; beat < 100; beat++)
        {
            Hear(clocks, -300_000, -300_000);
        }

        ErrorMs(time).ShouldBe(0);
    }

    [Fact]
    public void PeersClocks_ThatAreSetBack_AreBelievedAfterThreeSeconds()
    {
        var (clocks, time) = Hearing(0, 0);

        Hear(clocks, -300_000, -300_000);
        Pass(3000);
        Hear(clocks, -300_000, -300_000);

        ErrorMs(time).ShouldBe(-300_000);
    }

    [Fact]
    public void Frame_ThatIsNoHeartbeat_IsLeftAlone()
    {
        var frame = new Frame(1, 0, 0, new Message.LinkAck());

        new PeerClocks(Here, here).Stamp(frame).ShouldBeSameAs(frame);
    }

    private static Frame Beat() => new(1, 0, 0, new Message.Heartbeat(new BootIdentity(new BootId(1), 0), []));

    private (PeerClocks Clocks, MajorityClock Time) Hearing(params long[] peersAheadMs)
    {
        var clocks = new PeerClocks(Here, here);
        var time = new MajorityClock(clocks, here);
        ErrorMs(time).ShouldBe(0);
        Hear(clocks, peersAheadMs);
        return (clocks, time);
    }

    private void Hear(PeerClocks clocks, params long[] peersAheadMs)
    {
        foreach (var (at, aheadMs) in peersAheadMs.Index())
        {
            var peer = new NodeId(at + 1);
            clocks.Note(peer, new PeerClocks(peer, new Hand { UnixMs = there.UnixMs + aheadMs }).Stamp(Beat()));
        }
    }

    private long ErrorMs(TimeProvider time) => time.GetUtcNow().ToUnixTimeMilliseconds() - there.UnixMs;

    private void Pass(long ms)
    {
        here.UptimeMs += ms;
        here.UnixMs += ms;
        there.UnixMs += ms;
    }

    private sealed class Hand : TimeProvider
    {
        public long UptimeMs { get; set; }

        public override long TimestampFrequency => 1000;

        public long UnixMs { get; set; }

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(UnixMs);

        public override long GetTimestamp() => UptimeMs;
    }
}
