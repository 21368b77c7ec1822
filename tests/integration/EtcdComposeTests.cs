using System.Text.Json.Nodes;

namespace ClusterRas.Integration;

/// <summary>The compose example of docs/guides/etcd.md.</summary>
public sealed class EtcdComposeTests
{
    [Fact]
    public async Task Etcd_WithOneNodeAndTwoMembersLeft_AcksADrill()
    {
        await Outside.RunAsync(Path.Combine(IntegrationSetup.Compose, "make-image"), "--with-etcd");
        try
        {
            await ComposeAsync("up -d");
            await ComposeTests.UntilAsync("a healthy cluster", IsHealthyAsync);
            await ComposeAsync("kill n01 n02 etcd1");
            var drill = await ComposeAsync("exec -T n03 rasctl --json drill panic n03");
            JsonNode.Parse(drill)!["incident"]!.GetValue<long>().ShouldBePositive();
        }
        finally
        {
            await ComposeAsync("down --volumes --timeout 1");
        }
    }

    private static async Task<bool> IsHealthyAsync()
    {
        try
        {
            // The file runs without TLS, so health warns, and exits with 1.
            var health = await Outside.RunAsync(
                "docker-compose",
                [
                    "-f",
                    Path.Combine(IntegrationSetup.Compose, "etcd.yml"),
                    "exec",
                    "-T",
                    "n03",
                    "sh",
                    "-c",
                    "rasctl health --json; test $? = 1",
                ]
            );
            return JsonNode.Parse(health)!["problems"]!.AsArray() is [var only] && (string?)only!["code"] == "insecure";
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    private static Task<string> ComposeAsync(string arguments) =>
        Outside.RunAsync(
            "docker-compose",
            ["-f", Path.Combine(IntegrationSetup.Compose, "etcd.yml"), .. arguments.Split(' ')]
        );
}
