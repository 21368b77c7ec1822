using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>Which calls a subscriber's answer is for, where two masters have called it for one incident.</summary>
public sealed class SubscribedHandlerTests
{
    private static readonly IncidentId Incident = new(new LogIndex(9));
    private readonly Uptime time = new();
    private readonly SubscribedHandlers subscribed;

    public SubscribedHandlerTests() => subscribed = new(time);

    [Theory]
    [InlineData(4999, true)]
    [InlineData(5000, false)]
    public void Answer_IsTakenUntilTheDeadline_HoweverLateTheCallIsStopped(long afterMs, bool isTaken)
    {
        time.Ms = 70_000;
        _ = subscribed.WaitAsync(Call(5), CancellationToken.None);
        time.Ms += afterMs;

        Complete(5).ShouldBe(isTaken);
    }

    [Theory]
    [InlineData(5, true, false)]
    [InlineData(6, false, true)]
    [InlineData(7, false, false)]
    [InlineData(0, true, true)]
    public async Task Answer_IsForTheCallThatItNames_OrForAll(int term, bool isForFirst, bool isForSecond)
    {
        var first = subscribed.WaitAsync(Call(5), CancellationToken.None);
        var second = subscribed.WaitAsync(Call(6), CancellationToken.None);

        Complete(term).ShouldBe(isForFirst || isForSecond);
        Complete(term).ShouldBeFalse("it is answered already");

        foreach (var (call, isAnswered) in new[] { (first, isForFirst), (second, isForSecond) })
        {
            if (isAnswered)
            {
                (await call).Outcome.ShouldBe(HandlerOutcome.Failed);
            }

            call.IsCompleted.ShouldBe(isAnswered);
        }
    }

    private bool Complete(int term) =>
        subscribed.Complete(Incident, new Term(term), new HandlerResult("fence", HandlerOutcome.Failed, 0, ""));

    private static HandlerCall Call(int term) =>
        new(Incident, "fence", new NodeId(2), EventKind.Panic, null, TimeSpan.FromSeconds(5), new Term(term));

    private sealed class Uptime : TimeProvider
    {
        public long Ms { get; set; }

        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => Ms;
    }
}
