using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace ClusterRas.Ctl.Asking;

/// <summary>Finds the node that runs on this machine, for commands that must never fail over to another.</summary>
internal static class LocalNode
{
    /// <summary>Narrows a plan to the one node that has an address of this machine. The host name decides between several.</summary>
    /// <exception cref="RefusedException">There is no such node, or more than one.</exception>
    public static async Task<AskPlan> SelectAsync(AskPlan plan, string hostName, CancellationToken stop)
    {
        var own = NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(nic => nic.GetIPProperties().UnicastAddresses)
            .Select(unicast => unicast.Address)
            .ToHashSet();
        var name = hostName.Split('.')[0].ToLowerInvariant();
        var local = await FilterAsync([.. plan.Endpoints.Where(endpoint => endpoint.NodeName == name)]);
        if (local.Length == 0)
        {
            local = await FilterAsync([.. plan.Endpoints]);
        }

        return local.Select(endpoint => endpoint.NodeName).Distinct().ToArray() switch
        {
            [_] => plan with { Endpoints = [.. local], IsOneNode = true },
            [] => throw RefusedException.Usage(
                (
                    plan.IsOneNode
                        ? $"{plan.Endpoints[0]} is not on this machine"
                        : "no node of the topology has an address of this machine"
                ) + ".\n  run this on the node that the event is about, or give the local rasd's --address"
            ),
            var names => throw RefusedException.Usage(
                $"several nodes are on this machine: {string.Join(", ", names)}.\n  choose one with --node"
            ),
        };

        async Task<NodeEndpoint[]> FilterAsync(NodeEndpoint[] endpoints)
        {
            var resolved = await Task.WhenAll(
                endpoints.Select(endpoint => ResolveAsync(endpoint.Address.Host, plan.Within, stop))
            );
            return
            [
                .. endpoints.Where(
                    (_, at) =>
                        resolved[at].Length > 0
                        && resolved[at].All(address => IPAddress.IsLoopback(address) || own.Contains(address))
                ),
            ];
        }
    }

    private static async Task<IPAddress[]> ResolveAsync(string host, TimeSpan timeout, CancellationToken stop)
    {
        try
        {
            return IPAddress.TryParse(host, out var address)
                ? [address]
                : await Dns.GetHostAddressesAsync(host, stop).WaitAsync(timeout, stop);
        }
        catch (Exception error) when (error is SocketException or TimeoutException)
        {
            return [];
        }
    }
}
