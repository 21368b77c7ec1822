using System.Collections.Concurrent;
using ClusterRas.Local;
using Microsoft.Extensions.Hosting.Systemd;

namespace ClusterRas.Node.Tests;

/// <summary>The real systemd, with a frozen core thread, is tested by <c>./x e2e install</c>.</summary>
public sealed class SystemdWatchdogTests
{
    [Theory]
    [InlineData("30000000", null, 7500d)]
    [InlineData("1", null, 1d)]
    [InlineData("9223372036854775807", null, 60_000d)]
    [InlineData("30000000", "0", null)]
    [InlineData("0", null, null)]
    [InlineData("soon", null, null)]
    [InlineData(null, null, null)]
    public void Interval_FollowsTheEnvironment(string? microseconds, string? pid, double? expectedMs) =>
        (SystemdWatchdog.Interval(microseconds, pid)?.TotalMilliseconds).ShouldBe(expectedMs);

    [Fact]
    public async Task HungCore_EndsTheFeeding_AndDoesNotBlockAStop()
    {
        using var stop = new CancellationTokenSource();
        var (systemd, hung, probes) = (new Notifier(), new TaskCompletionSource(), 0);
        var feeding = SystemdWatchdog.FeedAsync(Probe, systemd, TimeSpan.FromMilliseconds(1), stop.Token);

        await hung.Task;
        await stop.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(feeding);
        systemd.Sent.ShouldBe(["WATCHDOG=1", "WATCHDOG=1"]);

        Task Probe()
        {
            if (++probes <= 2)
            {
                return Task.CompletedTask;
            }

            hung.SetResult();
            return new TaskCompletionSource().Task;
        }
    }

    private sealed class Notifier : ISystemdNotifier
    {
        public ConcurrentQueue<string> Sent { get; } = new();
        public bool IsEnabled => true;

        public void Notify(ServiceState state) => Sent.Enqueue(state.ToString());
    }
}
