using System.Net;
using ClusterRas.Wire.V1;
using Grpc.Net.Client;

namespace ClusterRas.Harness.Agents;

/// <summary>Reports conditions of synthetic agents. They share one TLS connection to each server.</summary>
public sealed class ConditionSender(SiteCluster cluster) : IDisposable
{
    private readonly GrpcChannel[] channels =
    [
        .. SiteCluster.Servers.Select(server => cluster.Connect(server, IPAddress.Loopback)),
    ];

    /// <summary>Returns once it is committed.</summary>
    public async Task SendCriticalAsync(SyntheticAgent agent, string type, string reason)
    {
        var condition = new Condition
        {
            Type = type,
            Reason = reason,
            Severity = ConditionSeverity.Critical,
            Clearing = ConditionClearing.Reboot,
            Count = 1,
            BootHigh = (ulong)(agent.Boot >> 64),
            BootLow = (ulong)agent.Boot,
        };
        var client = new Wire.V1.Agents.AgentsClient(channels[agent.Node % channels.Length]);
        await client.SyncConditionsAsync(new() { Condition = condition }, SiteCluster.As(agent.Credential));
    }

    public void Dispose() => Array.ForEach(channels, channel => channel.Dispose());
}
