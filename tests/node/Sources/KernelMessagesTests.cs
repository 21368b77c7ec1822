using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using Microsoft.Extensions.Logging.Abstractions;
using static ClusterRas.Node.Sources.Tests.Records;

namespace ClusterRas.Node.Sources.Tests;

/// <summary>A witness that stood still reads what kernels said meanwhile. Times are seconds since it stopped; the window has 35.</summary>
public sealed class KernelMessagesTests : IAsyncDisposable
{
    private static readonly NodeMessage Dying = new(NodeMessageType.Panic, 0x123456, 35_000, 0xbeef, 0, VictimEid);

    private readonly List<Input> inputs = [];
    private readonly List<NodeMessage> acks = [];
    private readonly KernelMessages source;
    private Instant now = Now;

    public KernelMessagesTests()
    {
        source = new KernelMessages(0, AllKinds, Here, () => now, Say, NullLogger.Instance);
        source.Start(inputs.Add);
    }

    [Fact]
    public void Word_ReadAfterItsWindow_IsRaisedOnceAsOldAndNotAcked()
    {
        var word = Hear(since: 0, readAt: 100);

        (word.RaisedAt, word.WindowEnds).ShouldBe((At(0), At(35)));
        Hear(since: 0, readAt: 100).ShouldBe(word);
        Release(word, at: 100).ShouldBe(ReleaseOutcome.Late);
        acks.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(35, ReleaseOutcome.Acked)]
    [InlineData(35.001, ReleaseOutcome.Late)]
    public void Word_ReadLate_IsAckedOnlyWhileItsWindowSurelyRuns(double at, ReleaseOutcome outcome) =>
        Release(Hear(since: 0, readAt: 20), at).ShouldBe(outcome);

    [Theory]
    [InlineData(34)]
    [InlineData(100)]
    public void Kernel_ThatGoesOnAfterTheStandstill_IsRaisedAsFreshAndAcked(double resumed)
    {
        var old = Hear(since: 0, readAt: resumed);

        var fresh = Hear(since: resumed + 0.5, readAt: resumed + 0.6);

        fresh.Id.ShouldNotBe(old.Id);
        (fresh.RaisedAt, fresh.WindowEnds).ShouldBe((At(resumed + 0.5), At(resumed + 35.5)));
        Release(fresh, at: resumed + 1.4).ShouldBe(ReleaseOutcome.Acked);
        acks.ShouldHaveSingleItem();
    }

    [Fact]
    public void Kernel_ThatGoesOnAfterAShortStandstill_GainsNoTime()
    {
        Hear(since: 0, readAt: 5);

        var fresh = Hear(since: 5.5, readAt: 5.6);

        (fresh.RaisedAt, fresh.WindowEnds).ShouldBe((At(5.5), At(35)));
        Hear(since: 6.5, readAt: 6.6).ShouldBe(fresh);
    }

    [Fact]
    public void Kernel_WhoseWindowMayBeOver_IsAckedOnlyInTheRoundOfACopy()
    {
        Hear(since: 0, readAt: 100);
        var fresh = Hear(since: 100.5, readAt: 100.6);

        Release(fresh, at: 101.501).ShouldBe(ReleaseOutcome.Late);
        acks.ShouldBeEmpty();
        Hear(since: 101.5, readAt: 101.6).ShouldBe(fresh);
        Release(fresh, at: 101.6).ShouldBe(ReleaseOutcome.Acked);

        // The ack was lost, and the copy that says so lay here for long.
        Hear(since: 102, readAt: 120);
        acks.ShouldHaveSingleItem();
    }

    [Fact]
    public void OldCopy_ThatThePoolHandsOnAfterAFreshOne_LimitsTheAckAsWell()
    {
        var fresh = Hear(since: 100, readAt: 100.1);

        Hear(since: 0, readAt: 100.1).ShouldBe(fresh);

        Release(fresh, at: 110).ShouldBe(ReleaseOutcome.Late);
    }

    [Fact]
    public void Word_ReadInTime_IsAckedUntilItsWindowEndsWithoutAnotherCopy() =>
        Release(Hear(since: 0, readAt: 0.1), at: 35).ShouldBe(ReleaseOutcome.Acked);

    public ValueTask DisposeAsync() => source.DisposeAsync();

    private static Instant At(double seconds) => Now + TimeSpan.FromMilliseconds((long)Math.Round(seconds * 1000));

    private bool Say(Die die, Eid to, NodeMessage ack)
    {
        acks.Add(ack);
        return true;
    }

    private Report Hear(double since, double readAt)
    {
        now = At(readAt);
        source.Hear(new Die(0), VictimEid, Dying, At(since));
        return inputs.OfType<Input.Raised>().Last().Report;
    }

    private ReleaseOutcome Release(Report word, double at)
    {
        now = At(at);
        source.Release(new Effect.Release(word.Id, null, null, Verdict.Recorded, 0, new Decision(new Term(1), now)));
        return inputs.OfType<Input.Released>().Last().Outcome;
    }
}
