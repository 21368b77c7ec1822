using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using Microsoft.Extensions.Logging.Abstractions;
using static ClusterRas.Node.Sources.Tests.Records;

namespace ClusterRas.Node.Sources.Tests;

/// <summary>A witness that stood still reads what kernels said meanwhile. Times are seconds since it stopped; the window has 35.</summary>
public sealed class KernelMessagesTests : IAsyncDisposable
{
    private const double StartedAt = -50;

    private static readonly NodeMessage Dying = new(NodeMessageType.Panic, 0x123456, 35_000, 0xbeef, 0, VictimEid);

    private readonly List<Input> inputs = [];
    private readonly List<NodeMessage> acks = [];
    private readonly HandTimers timers = new();
    private readonly KernelMessages source;
    private Instant now = At(StartedAt);

    public KernelMessagesTests()
    {
        source = new KernelMessages(0, AllKinds, Here, () => now, timers, Say, NullLogger.Instance);
        source.Start(inputs.Add);
    }

    private Report[] Reports => [.. inputs.OfType<Input.Raised>().Select(raised => raised.Report).Distinct()];

    [Fact]
    public void Report_ReadAfterItsWindow_IsHeldBackThenRaisedOnceAsOldAndNotAcked()
    {
        Hear(since: 0, readAt: 100);
        Hear(since: 0, readAt: 100);
        Reports.ShouldBeEmpty();

        timers.Fire().ShouldBe([TimeSpan.FromSeconds(1.5)]);

        var report = Reports.ShouldHaveSingleItem();
        (report.RaisedAt, report.WindowEnds).ShouldBe((At(0), At(35)));
        Release(report, at: 101.5).ShouldBe(ReleaseOutcome.Late);
        acks.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(35, ReleaseOutcome.Acked)]
    [InlineData(35.001, ReleaseOutcome.Late)]
    public void Report_ReadLate_IsAckedOnlyWhileItsWindowSurelyRuns(double at, ReleaseOutcome outcome)
    {
        Hear(since: 0, readAt: 20);
        timers.Fire();

        Release(Reports.Single(), at).ShouldBe(outcome);
    }

    [Theory]
    [InlineData(5, 35)]
    [InlineData(16, 35)]
    [InlineData(17, 52.5)]
    [InlineData(31, 66.5)]
    [InlineData(40, 75.5)]
    public void Kernel_ThatGoesOnAfterTheStandstill_IsOneFreshReportWithHalfItsTimeAtLeast(double resumed, double ends)
    {
        Hear(since: 0, readAt: resumed);

        Hear(since: resumed + 0.5, readAt: resumed + 0.6);
        timers.Fire();
        Hear(since: resumed + 1.5, readAt: resumed + 1.6);

        var fresh = Reports.ShouldHaveSingleItem();
        (fresh.RaisedAt, fresh.WindowEnds).ShouldBe((At(resumed + 0.5), At(ends)));
        Release(fresh, at: resumed + 2.4).ShouldBe(ReleaseOutcome.Acked);
        acks.ShouldHaveSingleItem();
    }

    [Fact]
    public void Copy_AfterTheOldReportIsRaised_IsNoOtherReport()
    {
        Hear(since: 0, readAt: 20);
        timers.Fire();

        Hear(since: 22, readAt: 22.1);

        Reports.ShouldHaveSingleItem().RaisedAt.ShouldBe(At(0));
    }

    [Fact]
    public void Report_HeldBackWhenItsSenderSaysSomethingElse_IsRaised()
    {
        Hear(since: 0, readAt: 100);

        source.Hear(new(new Die(0), VictimEid, Dying with { RandomId = 7 }, At(0), At(StartedAt)));
        Reports.Length.ShouldBe(1);

        timers.Fire();
        Reports.Length.ShouldBe(2);
    }

    [Fact]
    public async Task Report_HeldBackWhenTheSourceEnds_IsRaised()
    {
        Hear(since: 0, readAt: 100);
        Reports.ShouldBeEmpty();

        await source.DisposeAsync();

        Reports.ShouldHaveSingleItem().RaisedAt.ShouldBe(At(0));
    }

    [Fact]
    public void Kernel_WhoseWindowMayBeOver_IsAckedOnlyInTheRoundOfACopy()
    {
        Hear(since: 0, readAt: 100);
        Hear(since: 100.5, readAt: 100.6);
        var fresh = Reports.Single();

        Release(fresh, at: 101.501).ShouldBe(ReleaseOutcome.Late);
        acks.ShouldBeEmpty();
        Hear(since: 101.5, readAt: 101.6);
        Release(fresh, at: 101.6).ShouldBe(ReleaseOutcome.Acked);

        // The ack was lost, and the copy that says so lay here for long.
        Hear(since: 102, readAt: 120);
        acks.ShouldHaveSingleItem();
    }

    [Fact]
    public void OldCopy_ThatThePoolHandsOnAfterAFreshOne_LimitsTheAckAsWell()
    {
        Hear(since: 100, readAt: 100.1);

        Hear(since: 0, readAt: 100.1);
        timers.Fire();

        Release(Reports.ShouldHaveSingleItem(), at: 110).ShouldBe(ReleaseOutcome.Late);
    }

    [Fact]
    public void Report_ReadInTime_IsAckedUntilItsWindowEndsWithoutAnotherCopy()
    {
        Hear(since: 0, readAt: 0.1);

        Release(Reports.Single(), at: 35).ShouldBe(ReleaseOutcome.Acked);
    }

    [Theory]
    [InlineData(15.9, ReleaseOutcome.Acked)]
    [InlineData(30, ReleaseOutcome.Late)]
    public void Kernel_ThatMayHaveWaitedBeforeThePortOpened_IsAckedOnlyInTheRoundOfACopy(
        double after,
        ReleaseOutcome outcome
    )
    {
        Hear(since: 1, readAt: 1.1, portOpenedAt: 0);
        Hear(since: 15, readAt: 15.1, portOpenedAt: 0);

        Release(Reports.Single(), after).ShouldBe(outcome);
    }

    public ValueTask DisposeAsync() => source.DisposeAsync();

    private static Instant At(double seconds) => Now + TimeSpan.FromMilliseconds((long)Math.Round(seconds * 1000));

    private bool Say(Die die, Eid to, NodeMessage ack)
    {
        acks.Add(ack);
        return true;
    }

    private void Hear(double since, double readAt, double portOpenedAt = StartedAt)
    {
        now = At(readAt);
        source.Hear(new(new Die(0), VictimEid, Dying, At(since), At(portOpenedAt)));
    }

    private ReleaseOutcome Release(Report report, double at)
    {
        now = At(at);
        source.Release(new Effect.Release(report.Id, null, null, Verdict.Recorded, 0, new Decision(new Term(1), now)));
        return inputs.OfType<Input.Released>().Last().Outcome;
    }

    private sealed class HandTimers : TimeProvider
    {
        private readonly List<(TimeSpan Due, Action Fire)> set = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            set.Add((dueTime, () => callback(state)));
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        /// <summary>Also those that are disposed: a real one may be under way by then.</summary>
        public TimeSpan[] Fire()
        {
            set.ForEach(timer => timer.Fire());
            return [.. set.Select(timer => timer.Due)];
        }
    }
}
