using ClusterRas.Daemon.Tests;
using ClusterRas.Fabric;

namespace ClusterRas.Browser.Tests;

/// <summary>Real daemons, and tabs that look at them.</summary>
public abstract class PageFixture(Browser browser) : IClassFixture<Browser>, IDisposable
{
    private RealCluster? cluster;

    /// <summary>Marks the slow tests, which <c>./x test --long</c> runs.</summary>
    protected const bool IsLong = true;

    public void Dispose()
    {
        cluster?.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static string Address(RealNode node) => $"http://{node.Node.Dies[0].Grpc}/";

    /// <summary>Until a condition holds in the page.</summary>
    private protected static Task UntilAsync(Tab tab, string condition) => tab.Page.WaitForFunctionAsync(condition);

    private protected Task<Tab> OpenAsync(string url, bool isDark = false, int width = 1280, int height = 900) =>
        browser.OpenAsync(url, isDark, width, height);

    private protected RealCluster Create(int nodeCount, Tuning? tuning = null)
    {
        Assert.SkipWhen(browser.Absence is not null, browser.Absence ?? "");
        return cluster = new RealCluster(nodeCount, dieCount: 2, tuning: tuning);
    }

    /// <summary>Where every node hears every node.</summary>
    private protected async Task<RealCluster> StartAsync(int nodeCount, Tuning? tuning = null)
    {
        cluster = Create(nodeCount, tuning);
        await cluster.StartAsync();
        await cluster.UntilAsync("every node hears every node", async () =>
            (await Task.WhenAll(cluster.Nodes.Select(node => node.StatusAsync()))).All(status =>
                status?.Members.All(member => member.Health == Health.Up) == true
            )
        );
        return cluster;
    }
}
