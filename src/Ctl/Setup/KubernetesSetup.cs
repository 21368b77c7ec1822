using System.Globalization;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Ctl.Setup;

/// <summary><c>rasctl init --kubernetes</c>: which Nodes run a server, and what the operator does next.</summary>
internal sealed class KubernetesSetup
{
    private const int ServersDefault = 3;
    private const int ShownMax = 200;
    private const string Chart = "/usr/share/clusterras/helm/clusterras";

    private readonly List<KubernetesHost> hosts;

    /// <summary>Those that get a server's pod by this command.</summary>
    private readonly List<KubernetesHost> chosen;

    private KubernetesSetup(List<KubernetesHost> hosts, List<KubernetesHost> chosen, Topology servers)
    {
        (this.hosts, this.chosen) = (hosts, chosen);
        Topology = Topology.Create(
            servers.Cluster,
            [.. servers.Nodes.Select(node => node with { Rack = node.Rack ?? Chosen(node.Name)?.Zone })],
            servers.ControlGroup,
            servers.Ub,
            servers.Tuning
        );
        Inventory = hosts.ConvertAll(static host => host.Declare());
    }

    public Topology Topology { get; }

    /// <summary>All Nodes.</summary>
    public List<DeclaredNode> Inventory { get; }

    /// <param name="outside">The servers that run on hosts, as <c>NAME=ADDRESS</c>.</param>
    /// <param name="wanted">The value of <c>--servers</c>.</param>
    public static KubernetesSetup OfNew(List<KubernetesHost> hosts, string? cluster, string[] outside, string? wanted)
    {
        var chosen =
            outside.Length > 0 || wanted?.All(char.IsAsciiDigit) == false
                ? Named(hosts, wanted)
                : Spread(hosts, wanted);
        var servers = HostTopology.Create(cluster, [.. outside, .. chosen.Select(ArgumentOf)]).Topology;
        return new(hosts, chosen, AgentSetup.Enable(servers));
    }

    /// <param name="wanted">The value of <c>--servers</c>. One that is a server already moves into a pod.</param>
    public static KubernetesSetup OfExisting(List<KubernetesHost> hosts, CaDirectory ca, string? wanted)
    {
        var chosen = Named(hosts, wanted);
        var added = chosen.Where(host => ca.Topology.FindNode(host.Name) is null).Select(ArgumentOf).ToList();
        return new(
            hosts,
            chosen,
            added.Count == 0 ? ca.Topology : HostTopology.Add(ca.Topology, ca.Removed, added).Topology
        );
    }

    /// <summary>Writes the chart's values. The servers' bundles must exist.</summary>
    public void Save(CaDirectory ca, TimeSpan lifetime) =>
        new HelmValues(ca).Write(
            hosts.Select(host => new HelmValues.Placement(host.Node, IsInPod: chosen.Contains(host))),
            lifetime
        );

    /// <param name="before">The topology of an existing cluster; null: it is new.</param>
    public string Steps(string directory, Topology? before)
    {
        var (values, admin) = (Path.Combine(directory, HelmValues.Name), Path.Combine(directory, Bundles.AdminName));
        var rasctl = $"rasctl --credentials {admin}";
        var agents = hosts.Select(static host => host.Name).Where(name => Topology.FindNode(name) is null).ToList();
        var added = Topology
            .Nodes.Select(static node => node.Name)
            .Where(name => before?.FindNode(name) is null)
            .ToList();
        List<string> steps = [];
        if (before is null && added.FindAll(name => Chosen(name) is null) is [_, ..] outside)
        {
            steps.Add(
                $"On {string.Join(", ", outside)}: copy the contents of {Path.Combine(directory, "NODE")} to /etc/clusterras, then systemctl enable --now rasd"
            );
        }

        var isGrowing = before is not null && added.Count > 0;
        steps.Add(
            $"helm upgrade --install clusterras {Chart} -n clusterras --create-namespace -f {values} --set image=IMAGE{(isGrowing ? "" : " --wait")}"
        );
        if (isGrowing)
        {
            steps.Add($"Once their agents have stopped: {rasctl} nodes remove {string.Join(',', added)}");
            steps.Add($"Tell the cluster: {rasctl} topology apply {Path.Combine(admin, CaDirectory.TopologyName)}");
        }

        steps.Add($"Check: {rasctl} drill panic {agents.FirstOrDefault() ?? hosts[0].Name}");
        List<string> lines =
        [
            $"Wrote the Helm values of cluster {Topology.Cluster} to {values}. They hold secrets, but not the CA's key.",
            $"Servers: {string.Join(", ", Topology.Nodes.Select(static node => node.Name))}",
            $"Agents ({agents.Count}): {(agents.Count == 0 ? "none yet" : HostList.Compress(agents, ShownMax))}",
            .. steps.Select(static (step, at) => $"{at + 1}. {step}"),
        ];
        if (Topology.Nodes.Length < ServersDefault)
        {
            lines.Add("With fewer than three servers, nothing is acked while a voter is down or being upgraded.");
        }

        return string.Join('\n', lines);
    }

    private static string ArgumentOf(KubernetesHost host) => $"{host.Name}={host.Endpoint}";

    private static List<KubernetesHost> Named(List<KubernetesHost> hosts, string? wanted)
    {
        if (wanted?.All(char.IsAsciiDigit) == true)
        {
            throw RefusedException.Usage("--servers: beside other servers, name the Nodes, such as --servers cp1,cp2.");
        }

        var names = wanted is null
            ? []
            : HostArgument.Expand(wanted, Limits.NodeCountMax).ConvertAll(HostName.NodeName);
        return names.Except(hosts.Select(static host => host.Name)).FirstOrDefault() is { } missing
            ? throw RefusedException.Usage(
                $"--servers: there is no Node {Spelling.Shown(missing)}; see kubectl get nodes."
            )
            : hosts.FindAll(host => names.Contains(host.Name));
    }

    /// <summary>Ready Nodes, in different zones. The control plane comes first, because no autoscaler removes it.</summary>
    private static List<KubernetesHost> Spread(List<KubernetesHost> hosts, string? wanted)
    {
        var count = hosts.Count >= ServersDefault ? ServersDefault : 1;
        if (
            wanted is not null
            && !(
                int.TryParse(wanted, CultureInfo.InvariantCulture, out count) && count is > 0 and <= Limits.NodeCountMax
            )
        )
        {
            throw RefusedException.Usage($"--servers must be 1 to {Limits.NodeCountMax}, or a list of Nodes.");
        }

        // A new cluster waits for all its voters.
        var ready = hosts.FindAll(static host => host.IsReady);
        if (ready.Count < count)
        {
            throw RefusedException.Usage(
                $"the servers need {count} ready Nodes, and there are {ready.Count}; wait for them, or name the servers with --servers."
            );
        }

        List<KubernetesHost> servers = [];
        while (servers.Count < count)
        {
            servers.Add(
                ready
                    .Except(servers)
                    .MinBy(host => (!host.IsControlPlane, servers.Count(other => other.Zone == host.Zone)))!
            );
        }

        return hosts.FindAll(servers.Contains);
    }

    private KubernetesHost? Chosen(string name) => chosen.Find(host => host.Name == name);
}
