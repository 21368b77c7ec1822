namespace ClusterRas.Browser.Tests;

public sealed class SerialTests(Browser browser) : PageFixture(browser)
{
    [Fact]
    public async Task AnotherNodesConsole_IsLive_StaysText_AndSaysWhenItIsStale()
    {
        const string html = "<img src=x onerror=\"document.title='run'\">";
        var nodes = Create(3);
        var logs = Directory.CreateDirectory(Path.Combine(nodes.Folder, "consoles")).FullName;
        await File.WriteAllLinesAsync(
            $"{logs}/n3.log",
            Enumerable.Range(10, 80).Select(second => $"[   {second}.000000] boot message")
        );
        nodes[2].Options.Add($"--conman-logs={logs}");
        await nodes.StartAsync();
        await using var tab = await OpenAsync(Address(nodes[1]) + "#/serial/n3");
        await tab.ShowsAsync("read by n2");

        await File.AppendAllTextAsync($"{logs}/n3.log", $"\e[2J\e[31m{html}\r\nn3 login: ");
        await tab.ShowsAsync("n3 login:");
        (await tab.Page.Locator(".serial").TextContentAsync()).ShouldEndWith(
            $"[   89.000000] boot message\n{html}\nn3 login: \n"
        );
        (await tab.Page.Locator("main img, .serial input").CountAsync()).ShouldBe(0);
        await UntilAsync(
            tab,
            "() => { const box = document.querySelector('.serial'); return box.scrollTop > 0 && box.scrollHeight - box.scrollTop - box.clientHeight < 8; }"
        );
        await tab.Page.ScreenshotAsync(new() { Path = Path.Combine(AppContext.BaseDirectory, "serial.png") });

        nodes[2].Kill();
        await tab.ShowsAsync("Not live");
        nodes[2].Start();
        await tab.ShowsAsync("lines may be missing or repeated");
        await tab.Page.Locator(".node-choice a[href$='/n1']").ClickAsync();
        await tab.ShowsAsync("no reachable node has the serial console of n1");
        (await tab.Page.Locator(".serial").IsVisibleAsync()).ShouldBeFalse();
    }
}
