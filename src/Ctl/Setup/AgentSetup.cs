using System.Text.RegularExpressions;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Fabric;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Setup;

/// <summary>What <c>rasctl init</c> adds for the hosts that become agents.</summary>
internal sealed partial class AgentSetup(IReadOnlyList<string> agents)
{
    private const int AgentPort = 7401;
    private const int EtcdFromAgents = 1000;
    private const int ShownMax = 200;

    /// <summary>What fits a token, with room for an RSA signature.</summary>
    private const int NamesCharsMax = 5000;

    private readonly string exact = HostList.Compress(agents);

    /// <summary>The agents' names; or globs that cover them, if the names do not fit a token.</summary>
    public JoinScope Scope =>
        new(
            [
                exact.Length <= NamesCharsMax ? exact
                : string.Join(',', agents.Select(name => Digits().Replace(name, "*")).Distinct())
                    is { Length: <= NamesCharsMax } globs
                && globs.Contains('*', StringComparison.Ordinal)
                    ? globs
                : "*",
            ],
            []
        );

    /// <summary>Opens the agent port.</summary>
    public static Topology Enable(Topology servers) => HostTopology.With(servers, ClusterOption.AgentPort, AgentPort);

    /// <summary>What was chosen for the operator, and what to consider.</summary>
    public IEnumerable<string> Notes(Topology servers, bool areServersNamed, bool hasEtcd)
    {
        var racks = servers.Nodes.Select(node => node.Rack).OfType<string>().Distinct().ToList();
        if (!areServersNamed)
        {
            var where = racks.Count == 0 ? "the hosts have no racks" : $"racks: {string.Join(", ", racks)}";
            yield return $"Chose the servers ({where}). They need local disks; to choose others, start again with --servers HOSTLIST.";
        }

        if (Scope.Names[0] is var names && names != exact)
        {
            var admitted = names == "*" ? "any name" : "these names with any numbers";
            yield return $"The names do not fit one token, so it admits {admitted}. For narrower ones, see rasctl token create --help.";
        }

        if (agents.Count >= EtcdFromAgents && !hasEtcd)
        {
            yield return "For a site of this size, keep the servers' log in etcd: start again with --etcd URL; see docs/guides/etcd.md.";
        }
    }

    public string Steps(Topology servers, string directory) =>
        $"""
            Wrote cluster {servers.Cluster} to {directory}.
            Servers: {string.Join(", ", servers.Nodes.Select(node => node.Name))}
            Agents ({agents.Count}): {HostList.Compress(agents, ShownMax)}
            1. On each server: copy the contents of {Path.Combine(
                directory,
                "NODE"
            )} to /etc/clusterras, then systemctl enable --now rasd
            2. On each agent, or in their image: copy the contents of {Path.Combine(
                directory,
                Bundles.AgentsName
            )} to /etc/clusterras, then systemctl enable --now rasd-agent
               An agent's short host name must be its name here. It needs the servers' TCP port and their UDP port {AgentPort}.
            3. Check: rasctl --credentials {Path.Combine(directory, Bundles.AdminName)} health
            """;

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Digits();
}
