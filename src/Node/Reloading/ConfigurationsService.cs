using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Reloading;

/// <summary>Serves the digests and checks of <c>rasctl nodes show</c>, and this server's own to its peers.</summary>
internal sealed class ConfigurationsService(
    NodeOptions options,
    StatusFeed feed,
    ConfigurationBoard board,
    ServerConfigurations servers,
    AgentConfigurations agents
) : V1.Configurations.ConfigurationsBase
{
    // An agent sends a heartbeat every second, and reads the reply with the next.
    private static readonly TimeSpan AgentTimeout = TimeSpan.FromSeconds(3);

    public override async Task<V1.NodeConfiguration> GetConfiguration(
        V1.GetConfigurationRequest request,
        ServerCallContext context
    )
    {
        var stop = context.CancellationToken;
        var report = await (
            request.Node.Length == 0 ? servers.FetchAsync(options.Node.Id, stop) : FindAsync(request.Node, stop)
        );
        return report ?? throw NotFound("the node has not reported its configuration in this boot");
    }

    private static RpcException NotFound(string why) => new(new Status(StatusCode.NotFound, why));

    private async Task<V1.NodeConfiguration?> FindAsync(string name, CancellationToken stop)
    {
        var status = await feed.ReadAsync().WaitAsync(stop);
        var node = status.Nodes.FindNode(name)?.Id ?? throw NotFound($"no node {Spelling.Shown(name)} has joined");
        V1.NodeConfiguration? report = null;
        if (node == status.Node || status.HealthOf(node) is NodeHealth.Up or NodeHealth.Degraded)
        {
            var asking = node.IsAgent ? agents.FetchAsync(node, AgentTimeout, stop) : servers.FetchAsync(node, stop);
            report = await asking;
        }

        return report
            ?? (status.State.NodeBoots.TryGetValue(node, out var boots) ? board.Find(node, boots.Current.Id) : null);
    }
}
