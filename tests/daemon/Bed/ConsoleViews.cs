using System.Text.Json;

namespace ClusterRas.Daemon.Tests;

/// <summary>Reads what the web console shows.</summary>
internal static class ConsoleViews
{
    /// <summary>The data of one event of a server's stream.</summary>
    public static async Task<JsonElement> ViewAsync(this HttpClient client, RealNode node, string name)
    {
        var events = await client.GetStringAsync($"http://{node.Node.Dies[0].Grpc}/api/v1/stream?once=true");
        var data = events.Split('\n').SkipWhile(line => line != $"event: {name}").ElementAt(1);
        return JsonElement.Parse(data["data: ".Length..]);
    }
}
