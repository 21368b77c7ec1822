using System.Net;
using ClusterRas.Fabric;

namespace ClusterRas.Node;

/// <summary>The names under which a console without TLS answers. Refusing all others stops DNS rebinding.</summary>
internal sealed class SiteNames(CurrentTopology currentTopology, NodeOptions options)
{
    private const int RereadAfterMs = 10_000;

    private Tuple<Topology, long, HashSet<string>>? cached;

    /// <summary>Host names, and HOST:PORT for those of nodes.</summary>
    public IReadOnlySet<string> All()
    {
        var (topology, now) = (currentTopology.Topology, Environment.TickCount64);
        if (cached is not var (of, at, names) || !ReferenceEquals(of, topology) || now - at > RereadAfterMs)
        {
            cached = new(topology, now, names = Collect(topology));
        }

        return names;
    }

    private HashSet<string> Collect(Topology topology)
    {
        var host = Dns.GetHostName();
        var hostsFile = Fields("/etc/hosts").ToLookup(line => line[0], line => line[1..]);
        string[] domains =
        [
            .. Fields("/etc/resolv.conf").Where(line => line[0] is "search" or "domain").SelectMany(line => line[1..]),
            .. host.Split('.', 2)[1..],
        ];
        var names = new HashSet<string>(currentTopology.Hosts(), StringComparer.OrdinalIgnoreCase);
        foreach (var node in topology.Nodes)
        {
            string[] labels = node.Id == options.Node.Id ? [node.Name, host.Split('.')[0]] : [node.Name];
            string[] own =
            [
                .. labels,
                .. labels.SelectMany(label => domains.Select(domain => $"{label}.{domain}")),
                .. hostsFile
                    .SelectMany(address =>
                        address.Where(aliases =>
                            aliases.Intersect(labels).Any() || node.Dies.Any(die => die.Grpc.Host == address.Key)
                        )
                    )
                    .SelectMany(aliases => aliases),
                .. options.ConsoleHosts,
            ];
            foreach (var name in own.Select(name => name.TrimEnd('.')))
            {
                names.Add(name);
                names.UnionWith(node.Dies.Select(die => $"{name}:{die.Grpc.Port}"));
            }
        }

        return names;
    }

    private static IEnumerable<string[]> Fields(string path)
    {
        _ = InputFile.Refusal(path, out var bytes);
        return System
            .Text.Encoding.UTF8.GetString(bytes)
            .Split('\n')
            .Select(line => line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
            .Where(line => line.Length > 1);
    }
}
