using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class CallerRegistryTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Caller_ComingWhileAnAnswerIsGiven_ComesAfterItsOutcomeIsReported(bool hasFirst)
    {
        var registry = new CallerRegistry();
        using var first = hasFirst ? registry.Come(default) : null;
        var second = new Thread(() => registry.Come(default).Dispose());
        (bool WasThere, bool SecondWaits)? reported = null;

        registry.Answer(default, new CallerAnswer(null, Verdict.Recorded, 0, false), isThere =>
        {
            second.Start();
            SpinWait.SpinUntil(() => (second.ThreadState & (ThreadState.WaitSleepJoin | ThreadState.Stopped)) != 0);
            reported = (isThere, second.IsAlive);
        });

        second.Join();
        reported.ShouldBe((hasFirst, true));
    }
}
