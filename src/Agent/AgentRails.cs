using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Agent;

/// <summary>Chooses the agent's address on each rail, and keeps its sockets open. Any thread may read <see cref="All"/>.</summary>
/// <param name="opened">Gets each new rail.</param>
internal sealed class AgentRails(AgentOptions options, ServerNames names, IHostNetwork network, Action<Rail> opened)
    : IDisposable
{
    private volatile Rail[] all = [];

    // The configured servers do not say which rail they are on; those of a join do.
    private bool isOrdered;

    // Taken at a server's word. They are tried once, in case they no longer reach the servers.
    private ImmutableArray<HostPort> bound = [];

    /// <summary>Empty: there has been no route to a server yet.</summary>
    public Rail[] All => all;

    /// <summary>Takes the addresses that the servers know from this boot's join.</summary>
    /// <exception cref="IOException">A port cannot be opened.</exception>
    public void Resume(ImmutableArray<HostPort> addresses) => Open(options.Listen.IsEmpty ? addresses : options.Listen);

    /// <summary>Follows the routes. A rail whose link fails keeps its address, though its traffic may then take another route.</summary>
    /// <param name="servers">Empty: only the configured ones are known.</param>
    /// <exception cref="IOException">A port cannot be opened.</exception>
    public void Update(ImmutableArray<TopologyNode> servers)
    {
        if (!options.Listen.IsEmpty)
        {
            Open(options.Listen);
            return;
        }

        if (!bound.IsEmpty && !isOrdered)
        {
            Open(bound);
            isOrdered = true;
        }

        var found = Enumerable
            .Range(0, Limits.DieCountMax)
            .Select(rail =>
                SourceFor(servers.Where(server => rail < server.Dies.Length).Select(server => server.Dies[rail].Grpc))
            )
            .OfType<HostPort>()
            .Distinct()
            .ToImmutableArray();
        var isUsable = all.Length > 0 && Array.TrueForAll(all, rail => network.IsLocal(rail.Ip));
        if (!found.IsEmpty && (!isUsable || found.Length > all.Length || (!isOrdered && found.Length == all.Length)))
        {
            Open(found);
            isOrdered = true;
        }
        else if (found.IsEmpty && !isOrdered && SourceFor(options.Servers) is { } source)
        {
            Open([source]);
        }
    }

    /// <summary>After a failed join: returns to the addresses that the name is bound to, if this machine still has them.</summary>
    /// <remarks>With several addresses on a link, the routes prefer whichever was added first in this boot.</remarks>
    /// <param name="listed">From the server's refusal; null: it named none.</param>
    /// <returns>Whether to ask again at once.</returns>
    public bool TryBound(string? listed)
    {
        if (!bound.IsEmpty)
        {
            (bound, isOrdered) = ([], false);
            return false;
        }

        if (listed is null || !options.Listen.IsEmpty)
        {
            return false;
        }

        // Not IsLocal: with ip_nonlocal_bind, any address passes that test.
        var own = NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(static link => link.GetIPProperties().UnicastAddresses)
            .Select(static unicast => unicast.Address)
            .ToHashSet();
        bound =
        [
            .. listed
                .Split(' ')
                .Take(Limits.DieCountMax)
                .Select(AgentFile.ParseAddress)
                .OfType<HostPort>()
                .Where(address => !address.IsName && own.Contains(IPAddress.Parse(address.Host))),
        ];
        isOrdered &= bound.IsEmpty;
        return !bound.IsEmpty;
    }

    /// <summary>The rail of the route to a server, or else the first one of its family; null: none.</summary>
    public Rail? Towards(IPAddress server)
    {
        var (rails, source) = (all, network.SourceFor(server));
        return Array.Find(rails, rail => rail.Ip.Equals(source))
            ?? Array.Find(rails, rail => rail.Ip.AddressFamily == server.AddressFamily);
    }

    public void Dispose() => Open([]);

    private HostPort? SourceFor(IEnumerable<HostPort> servers) =>
        servers
            .SelectMany(names.Of)
            .Select(network.SourceFor)
            .FirstOrDefault(static source => source is { IsIPv6LinkLocal: false })
            is { } found
            ? AgentFile.ParseAddress(found.ToString())
            : null;

    private void Open(ImmutableArray<HostPort> addresses)
    {
        var before = all;
        if (before.Select(static rail => rail.Address).SequenceEqual(addresses))
        {
            return;
        }

        var added = new List<Rail>();
        try
        {
            foreach (var address in addresses.Except(before.Select(static rail => rail.Address)))
            {
                added.Add(new Rail(address));
            }
        }
        catch (IOException)
        {
            added.ForEach(static rail => rail.Dispose());
            throw;
        }

        all = [.. addresses.Select(address => before.Concat(added).First(rail => rail.Address == address))];
        added.ForEach(opened);
        foreach (var rail in before.Except(all))
        {
            rail.Dispose();
        }
    }
}
