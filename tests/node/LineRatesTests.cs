using System.Diagnostics;
using ClusterRas.Local;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Node.Tests;

public sealed class LineRatesTests
{
    private readonly LineRates rates = new();

    [Fact]
    public void Burst_Passes_AndWhatIsOverIsCountedByName()
    {
        var passed = Take("a", 2 * LineRates.Burst);
        passed.ShouldBeInRange(LineRates.Burst, 2 * LineRates.Burst - 1);
        Take("b", 3).ShouldBe(3);

        rates.IsHolding.ShouldBeTrue();
        rates.TakeHeld().ShouldBe([("a", 2 * LineRates.Burst - passed)]);
        rates.IsHolding.ShouldBeFalse();
        rates.TakeHeld().ShouldBeEmpty();
    }

    [Fact]
    public void UsedUpBurst_IsRefilledAtTheRate()
    {
        var start = Stopwatch.GetTimestamp();
        var passed = Take("a", 2 * LineRates.Burst);

        SpinWait
            .SpinUntil(() => (passed += Take("a", 100)) >= LineRates.Burst + 20, TimeSpan.FromSeconds(30))
            .ShouldBeTrue();
        passed.ShouldBeLessThanOrEqualTo(
            LineRates.Burst + (int)(Stopwatch.GetElapsedTime(start).TotalSeconds * LineRates.PerSecond)
        );
    }

    [Fact]
    public void Log_TellsWhatItHeldBack_AlsoWhenNothingFollows_AndNeverHoldsBackAnError()
    {
        var written = new Lines();
        using (var log = new LineLog(written, verbose: false))
        {
            var logger = log.CreateLogger("test");
            for (var at = 0; at < LineRates.Burst + 50; at++)
            {
                logger.Log(LogLevel.Warning, new EventId(0, "some.name"), "x", null, (text, _) => text);
            }

            // No further line comes, and the log is not ended: it tells by itself.
            written.Limited.Wait(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken).ShouldBeTrue();
            for (var at = 0; at < LineRates.Burst + 50; at++)
            {
                logger.Log(LogLevel.Error, new EventId(0, "some.error"), "x", null, (text, _) => text);
            }
        }

        written
            .All.Count(line => line.EndsWith(" WARN some.name: x", StringComparison.Ordinal))
            .ShouldBeLessThan(LineRates.Burst + 50);
        written
            .All.Count(line => line.EndsWith(" ERROR some.error: x", StringComparison.Ordinal))
            .ShouldBe(LineRates.Burst + 50);
    }

    /// <returns>How many passed.</returns>
    private int Take(string name, int count) => Enumerable.Range(0, count).Count(_ => rates.TryTake(name));

    /// <summary>What the log's own thread writes.</summary>
    private sealed class Lines : StringWriter
    {
        private readonly List<string> lines = [];

        public ManualResetEventSlim Limited { get; } = new();

        public IReadOnlyList<string> All
        {
            get
            {
                lock (lines)
                {
                    return [.. lines];
                }
            }
        }

        public override void WriteLine(string? value)
        {
            lock (lines)
            {
                lines.Add(value!);
            }

            if (value!.Contains(" WARN log.limited: ", StringComparison.Ordinal))
            {
                Limited.Set();
            }
        }

        protected override void Dispose(bool disposing)
        {
            Limited.Dispose();
            base.Dispose(disposing);
        }
    }
}
