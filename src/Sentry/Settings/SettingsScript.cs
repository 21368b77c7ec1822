using System.Globalization;
using System.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Sentry.Settings;

/// <summary>Writes the lines that tell a node's sysSentry what the map says.</summary>
public static class SettingsScript
{
    /// <summary>The lines of one node, under a heading that names it.</summary>
    public static string Of(Topology topology, TopologyNode node)
    {
        var culture = CultureInfo.InvariantCulture;
        var text = new StringBuilder();
        text.Append(culture, $"# node {node.Name} of cluster {topology.Cluster}\n");
        text.Append(culture, $"sentryctl set {SettingOption.Reporter}");
        text.Append(node.Cna is { } cna ? $" --{SettingOption.Cna}={cna}" : "");
        text.Append(culture, $" --{SettingOption.Eid}='{string.Join(';', node.Dies.Select(die => die.Eid))}'");
        var timeouts = topology.TimeoutsOf(node);
        if (timeouts.PanicMs is { } panic)
        {
            text.Append(culture, $" --{SettingOption.PanicTimeout}={panic}");
        }

        if (timeouts.KernelRebootMs is { } reboot)
        {
            text.Append(culture, $" --{SettingOption.RebootTimeout}={reboot}");
        }

        text.Append('\n');
        if (topology.Ub.Jetty is { } jetty)
        {
            text.Append(
                culture,
                $"sentryctl set {SettingOption.Urma} --{SettingOption.ServerEid}='{ServerEids(topology, node)}'"
            );
            text.Append(culture, $" --{SettingOption.JettyId}={jetty}\n");
        }

        // A node without a CNA has no UVB: its driver does not even register a handler.
        if (node.Cna is not null && ServerCnas(topology, node) is { Length: > 0 } cnas)
        {
            text.Append(culture, $"sentryctl set {SettingOption.Uvb} --{SettingOption.ServerCna}='{cnas}'\n");
        }

        // Both default to off. Last, so that the kernel has its peers by then.
        text.Append(culture, $"sentryctl set {SettingOption.Reporter} --panic=on --kernel_reboot=on\n");
        return text.ToString();
    }

    /// <summary>The value of --server_eid: for each DIE the node's own eid, then its peers' by id.</summary>
    public static string ServerEids(Topology topology, TopologyNode node) =>
        string.Join(
            ';',
            node.Dies.Select(die =>
                string.Join(
                    ',',
                    PeersOf(topology, node, die.Die).Prepend(node).Select(peer => peer.Dies[die.Die.Value].Eid)
                )
            )
        );

    /// <summary>The value of --server_cna; empty if no peer has a CNA.</summary>
    public static string ServerCnas(Topology topology, TopologyNode node) =>
        string.Join(';', topology.Nodes.Where(peer => peer.Id != node.Id).Select(peer => peer.Cna).OfType<Cna>());

    private static IEnumerable<TopologyNode> PeersOf(Topology topology, TopologyNode node, Die die) =>
        topology.Nodes.Where(peer =>
            peer.Id != node.Id && !topology.Ub.Gaps.Contains(LinkGap.Between(die, node.Id, peer.Id))
        );
}
