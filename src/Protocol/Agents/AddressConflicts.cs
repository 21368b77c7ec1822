using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Finds agents that are declared with another node's address. Ports do not count, as in a join.</summary>
public static class AddressConflicts
{
    /// <summary>The first conflict, with both names; null: there is none.</summary>
    /// <param name="known">The agents so far. A listed node replaces the one of its name.</param>
    /// <param name="listed">The nodes being declared. Those with a server's name are skipped.</param>
    public static string? Find(Topology servers, IEnumerable<DeclaredNode> known, IEnumerable<DeclaredNode> listed)
    {
        var agents = listed.Where(IsAgent).ToList();
        var owners = new Dictionary<string, string>();
        foreach (var node in known.Where(IsAgent).ExceptBy(agents.Select(NameOf), NameOf))
        {
            foreach (var address in node.Addresses)
            {
                owners[address.Host] = node.Name;
            }
        }

        foreach (var server in servers.Nodes)
        {
            foreach (var die in server.Dies)
            {
                owners[die.Grpc.Host] = $"the server {server.Name}";
            }
        }

        foreach (var node in agents)
        {
            foreach (var address in node.Addresses)
            {
                if (!owners.TryAdd(address.Host, node.Name) && owners[address.Host] != node.Name)
                {
                    return $"{node.Name} and {owners[address.Host]} would both have the address {address.Host}";
                }
            }
        }

        return null;

        bool IsAgent(DeclaredNode node) => servers.FindNode(node.Name) is null;
    }

    private static string NameOf(DeclaredNode node) => node.Name;
}
