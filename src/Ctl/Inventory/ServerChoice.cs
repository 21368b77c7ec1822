using System.Globalization;
using ClusterRas.Ctl.Asking;
using ClusterRas.Fabric;
using ClusterRas.Fabric.Drafts;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Decides which hosts of a new site become servers. The others become agents.</summary>
/// <param name="wanted">The value of <c>--servers</c>; null: agents only if the hosts do not fit a topology.</param>
internal sealed class ServerChoice(string? wanted)
{
    private const int HostsOfThreeServersMax = 200;

    /// <summary>Whether this many hosts are divided into servers and agents.</summary>
    public bool Applies(int hosts) => wanted is not null || hosts > Limits.NodeCountMax;

    /// <summary>The servers, in the order of the hosts.</summary>
    /// <param name="control">The voters that the inventory names, if any.</param>
    public List<DraftNode> Choose(List<DraftNode> hosts, DraftControl? control)
    {
        var voters = control?.Members.Select(name => name.Value).ToList() ?? [];
        List<DraftNode> servers;
        if (wanted is not null && !wanted.All(char.IsAsciiDigit))
        {
            servers = Named(hosts, HostArgument.Expand(wanted, Limits.NodeCountMax));
        }
        else
        {
            var count =
                wanted is not null ? CountOf(wanted)
                : voters.Count > 0 ? voters.Count
                : hosts.Count > HostsOfThreeServersMax ? 5
                : 3;
            servers = ControlChoice.Apart(hosts, count, Named(hosts, voters));
        }

        return servers.Count < hosts.Count
            ? servers
            : throw RefusedException.Usage(
                "--servers leaves no host to be an agent; list the agents too, or leave it out."
            );
    }

    private static int CountOf(string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var count) && count is > 0 and <= Limits.NodeCountMax
            ? count
            : throw RefusedException.Usage($"--servers must be 1 to {Limits.NodeCountMax}, or a list of hosts.");

    private static List<DraftNode> Named(List<DraftNode> hosts, List<string> written)
    {
        var names = written.ConvertAll(HostName.FirstLabel);
        var found = hosts.FindAll(host => names.Contains(host.Name!.Value));
        return names.Except(found.Select(host => host.Name!.Value)).FirstOrDefault() is { } missing
            ? throw RefusedException.Usage($"the server {Spelling.Shown(missing)} is not among the hosts.")
            : found;
    }
}
