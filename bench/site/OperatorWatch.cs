using System.Diagnostics;
using System.Net;

namespace ClusterRas.SiteBench;

/// <summary>An operator who runs <c>rasctl status</c> and loads the console's overview every second, until disposed.</summary>
internal sealed class OperatorWatch : IAsyncDisposable
{
    private const string Overview = "api/v1/stream?once=true";

    private readonly PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
    private readonly Task watching;

    public OperatorWatch(SiteCluster cluster, int server) => watching = WatchAsync(cluster, server);

    public TimeSpan SlowestStatus { get; private set; }

    public TimeSpan SlowestOverview { get; private set; }

    /// <exception cref="FixtureFailedException">One of them got no answer.</exception>
    public async ValueTask DisposeAsync()
    {
        timer.Dispose();
        await watching;
    }

    private static async Task<TimeSpan> SlowerAsync(TimeSpan slowest, Func<Task> ask)
    {
        var clock = Stopwatch.StartNew();
        await ask();
        return clock.Elapsed > slowest ? clock.Elapsed : slowest;
    }

    private async Task WatchAsync(SiteCluster cluster, int server)
    {
        using var console = cluster.OpenConsole(server);

        // Release 0.5.0, which is the baseline, has another path.
        using var first = await console.GetAsync(Overview);
        var overview = first.StatusCode == HttpStatusCode.NotFound ? "api/overview" : Overview;
        while (await timer.WaitForNextTickAsync())
        {
            SlowestStatus = await SlowerAsync(SlowestStatus, () =>
                Command.OutputOfAsync([.. cluster.Rasctl, "status"])
            );
            SlowestOverview = await SlowerAsync(SlowestOverview, () => console.GetStringAsync(overview));
        }
    }
}
