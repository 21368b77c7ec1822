using System.Collections.Concurrent;
using Microsoft.Playwright;

namespace ClusterRas.Browser.Tests;

/// <summary>One tab, and the errors of its scripts.</summary>
public sealed class Tab : IAsyncDisposable
{
    private const int Looks = 8;

    private const string Violations = """
        async () => {
            const { violations, passes } = await axe.run(document, {
                runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"],
            });
            const { scrollWidth, clientWidth } = document.documentElement;
            return [
                ...violations.flatMap((rule) => rule.nodes.map((node) => `${rule.id}: ${node.target} ${node.failureSummary}`)),
                ...(passes.length > 10 ? [] : ["axe tried too few rules"]),
                ...(scrollWidth > clientWidth ? ["wider than the screen"] : []),
            ];
        }
        """;

    private readonly IBrowserContext context;
    private readonly ConcurrentQueue<string> errors = new();

    public Tab(IBrowserContext context, IPage page)
    {
        this.context = context;
        Page = page;
        page.PageError += (_, error) => errors.Enqueue(error);
    }

    public IPage Page { get; }

    /// <summary>What scripts threw.</summary>
    public IReadOnlyCollection<string> Errors => errors;

    /// <summary>Until the page shows this text.</summary>
    public Task ShowsAsync(string text, float withinMs = 30_000) =>
        Page.GetByText(text).First.WaitForAsync(new LocatorWaitForOptions { Timeout = withinMs });

    /// <summary>Fills in the login page.</summary>
    public async Task SignInAsync(string token)
    {
        await Page.GetByLabel("Token").FillAsync(token);
        await Page.GetByRole(AriaRole.Button, new() { Name = "Sign in" }).ClickAsync();
        await Page.Locator("#age:not(.stale)").WaitForAsync();
    }

    /// <summary>In both themes and on a phone, axe finds nothing wrong with the page as it is now, and it fits the screen.</summary>
    public async Task ShouldBeAccessibleAsync(string name)
    {
        await ShootAsync(name);
        await Page.EvaluateAsync(await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "axe.js")));
        await InEachLookAsync(async look =>
            (await Page.EvaluateAsync<string[]>(Violations)).ShouldBeEmpty($"{name}, {look}")
        );
    }

    /// <summary>Saves pictures in the folder <c>CLUSTERRAS_SHOTS</c>, if that is set.</summary>
    public Task ShootAsync(string name) =>
        Environment.GetEnvironmentVariable("CLUSTERRAS_SHOTS") is { Length: > 0 } folder
            ? InEachLookAsync(look =>
                Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"{name}-{look}.png"), FullPage = true })
            )
            : Task.CompletedTask;

    /// <summary>Bytes in use once the garbage is gone: the least of a few looks, since an update under way holds what it replaces.</summary>
    public async Task<long> HeapBytesAsync()
    {
        var devtools = await Page.Context.NewCDPSessionAsync(Page);
        await devtools.SendAsync("HeapProfiler.enable");
        var least = long.MaxValue;
        for (var look = 0; look < Looks; look++)
        {
            await Page.EvaluateAsync("() => new Promise(idle => requestIdleCallback(idle))");
            await devtools.SendAsync("HeapProfiler.collectGarbage");
            var usage = await devtools.SendAsync("Runtime.getHeapUsage");
            least = Math.Min(least, (long)usage!.Value.GetProperty("usedSize").GetDouble());
        }

        await devtools.DetachAsync();
        return least;
    }

    public async ValueTask DisposeAsync() => await context.DisposeAsync();

    private async Task InEachLookAsync(Func<string, Task> check)
    {
        foreach (var look in (string[])["phone", "dark", "light"])
        {
            var scheme = look == "dark" ? ColorScheme.Dark : ColorScheme.Light;
            // Without motion, no colour is measured in the middle of a transition.
            await Page.EmulateMediaAsync(new() { ColorScheme = scheme, ReducedMotion = ReducedMotion.Reduce });
            await Page.SetViewportSizeAsync(look == "phone" ? 390 : 1280, 900);
            await Page.EvaluateAsync("() => scrollTo(0, 0)");
            await check(look);
        }
    }
}
