using ClusterRas.Local;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

public sealed class FeatureSupervisorTests
{
    private readonly SkippingTime time = new();
    private readonly FeatureSupervisor supervisor;

    public FeatureSupervisorTests() => supervisor = new(time, NullLoggerFactory.Instance);

    [Fact]
    public async Task FailingFeature_IsRestartedWithAGrowingBackOff_AndItsOtherTasksAreCancelled()
    {
        var tokens = new List<CancellationToken>();

        await supervisor.RunAsync("dump collector", Run, TestContext.Current.CancellationToken);

        time.Waits.Select(wait => wait.TotalSeconds).ShouldBe([1, 2, 4, 8, 16, 32, 60, 60]);
        tokens.Select(token => token.IsCancellationRequested).ShouldBe([.. Enumerable.Repeat(true, 8), false]);
        supervisor
            .Recent.Select(failure => failure.ToString())
            .ShouldBe(["the dump collector has failed 8 times: FormatException: bad input"]);

        Task Run(CancellationToken stop)
        {
            tokens.Add(stop);
            return tokens.Count <= 8 ? throw new FormatException("bad input") : Task.CompletedTask;
        }
    }

    [Fact]
    public async Task FeatureThatRanForLong_IsRestartedSoon_AndATimeoutIsAFailure()
    {
        var runs = 0;

        await supervisor.RunAsync("notifier", Run, TestContext.Current.CancellationToken);

        time.Waits.Select(wait => wait.TotalSeconds).ShouldBe([1, 2, 1]);
        supervisor.Recent.Single().Count.ShouldBe(1);

        Task Run(CancellationToken stop)
        {
            time.Now += ++runs == 3 ? FeatureSupervisor.ShownFor : TimeSpan.Zero;
            return runs <= 3 ? throw new TaskCanceledException() : Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Stop_IsNoFailure()
    {
        using var stop = new CancellationTokenSource();
        var running = supervisor.RunAsync("notifier", new TaskCompletionSource().Task.WaitAsync, stop.Token);

        await stop.CancelAsync();
        await running;

        supervisor.Recent.ShouldBeEmpty();
    }

    [Fact]
    public void FailureOfOneInput_IsShownForAWhile()
    {
        supervisor.Contain("agent port", new FormatException(new string('x', 10_000))).ShouldBeTrue();

        supervisor.Recent.Single().ToString().Length.ShouldBeLessThan(300);
        supervisor.HasRecent.ShouldBeTrue();
        time.Now += FeatureSupervisor.ShownFor;
        supervisor.Recent.ShouldBeEmpty();
        supervisor.HasRecent.ShouldBeFalse();
    }

    /// <summary>Every timer fires at once, and moves the clock to its time.</summary>
    private sealed class SkippingTime : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public List<TimeSpan> Waits { get; } = [];

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Add(dueTime);
            Now += dueTime;
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
