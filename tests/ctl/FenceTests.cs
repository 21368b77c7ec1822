using System.Xml.Linq;
using ClusterRas.Ctl.Fencing;

namespace ClusterRas.Ctl.Tests;

public sealed class FenceTests
{
    [Fact]
    public async Task Metadata_NeedsNoCluster_AndOffersNoPowerControl()
    {
        var run = await RunAsync("\uFEFFaction = metadata \r\n#action=off\r\npcmk_host_list=a\r\n");

        run.ExitCode.ShouldBe(0);
        XDocument
            .Parse(run.Out)
            .Descendants("action")
            .Select(action => action.Attribute("name")!.Value)
            .ShouldBe(["off", "list", "monitor", "metadata", "validate-all"]);
    }

    [Theory]
    [InlineData("action=on", "action takes")]
    [InlineData("timeout=soon", "1 to 3600")]
    [InlineData("action=validate-all", "without TLS")]
    [InlineData("insecure=1", "plug must be")]
    [InlineData("insecure=1\nnodename=other", "plug must be")]
    [InlineData("insecure=1\nplug=n1.lab,n2.lab", "plug must be")]
    [InlineData("insecure=1\nplug=n1,n2", "plug must be")]
    [InlineData("insecure=1\nplug=n1.other.example", "plug must be")]
    public async Task BadRequest_FailsBeforeAnyNodeIsAsked(string input, string message)
    {
        var directory = Directory.CreateTempSubdirectory("fence-");
        var path = Path.Combine(directory.FullName, "topology.json");
        var host = message == "without TLS" ? "192.0.2" : "127.74.6";
        await File.WriteAllTextAsync(
            path,
            $$"""{"version":1,"cluster":"c","nodes":[{"name":"n1","addresses":["{{host}}.1"]},{"name":"n2","addresses":["{{host}}.2"]}]}""",
            TestContext.Current.CancellationToken
        );

        var run = await RunAsync($"topology={path}\n{input}");
        directory.Delete(recursive: true);

        (run.ExitCode, run.Out).ShouldBe((1, ""));
        run.Error.ShouldContain(message);
    }

    private static async Task<Run> RunAsync(string input)
    {
        var (output, error) = (new StringWriter(), new StringWriter());
        var exitCode = await FenceAgent.RunAsync(
            [],
            new StreamReader(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(input))),
            Run.Around(output, error),
            TestContext.Current.CancellationToken
        );
        return new(exitCode, output.ToString(), error.ToString());
    }
}
