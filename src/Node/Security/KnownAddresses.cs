using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Node.Agents;

namespace ClusterRas.Node.Security;

/// <summary>Who probably opened a connection, judged by its address before it has authenticated.</summary>
internal enum CallerGroup
{
    /// <summary>This machine, a peer, or an address from which a client has logged in. Everyone, in a cluster without agents.</summary>
    Known,

    /// <summary>A registered agent.</summary>
    Agent,

    /// <summary>A new agent or a new client.</summary>
    Unknown,
}

/// <summary>Sorts new connections into groups, so that a site-wide boot competes only with itself. It grants no access.</summary>
internal sealed class KnownAddresses(CurrentTopology currentTopology)
{
    private const int ClientsMax = 4096;

    private readonly ConcurrentDictionary<IPAddress, bool> clients = [];
    private readonly ConcurrentDictionary<IPAddress, bool> peers = [];
    private Topology? resolved;

    public CallerGroup GroupOf(CallerConnection connection)
    {
        var (topology, address) = (currentTopology.Topology, connection.Address);
        if (topology.Tuning[ClusterOption.AgentPort] == 0)
        {
            return CallerGroup.Known;
        }

        if (!ReferenceEquals(Interlocked.Exchange(ref resolved, topology), topology))
        {
            foreach (var die in topology.Nodes.SelectMany(static node => node.Dies))
            {
                _ = ResolveAsync(die.Grpc.Host);
            }
        }

        return connection.IsLocal || peers.ContainsKey(address) || clients.ContainsKey(address) ? CallerGroup.Known
            : currentTopology.State.Agents.At(AgentCall.HostOf(address)).IsEmpty ? CallerGroup.Unknown
            : CallerGroup.Agent;
    }

    /// <summary>A peer or client has authenticated from this address.</summary>
    public void Remember(IPAddress address)
    {
        if (clients.TryAdd(address, true) && clients.Count > ClientsMax)
        {
            clients.Clear();
        }
    }

    private async Task ResolveAsync(string host)
    {
        try
        {
            foreach (var address in await Dns.GetHostAddressesAsync(host))
            {
                peers[address] = true;
            }
        }
        catch (SocketException)
        {
            // The peer is remembered at its first login.
        }
    }
}
