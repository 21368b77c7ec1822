using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Serial;

/// <summary>What the serial console commands share.</summary>
internal static class SerialCalls
{
    public const string Advice = "see docs/guides/serial-consoles.md";

    public static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Safe for a terminal, with its tabs.</summary>
    public static string Shown(string line) => string.Join('\t', line.Split('\t').Select(Printable.Of));

    /// <summary>One server, or one agent in the same form.</summary>
    public static async Task<MemberView> FindAsync(ReachedNode asked, string name, CancellationToken stop)
    {
        if (asked.Status.Members.FirstOrDefault(member => member.NodeName == name) is { } server)
        {
            return server;
        }

        if (asked.Status.Agents is null)
        {
            throw RefusedException.No(
                $"the topology has no node \"{Printable.Of(name)}\"\n  rasctl status lists the nodes"
            );
        }

        var found = Fabric.DnsLabel.IsValid(name) ? await asked.ListNodesAsync(new() { Hosts = name }, 1, stop) : null;
        return found?.Nodes.FirstOrDefault() is { } agent
            ? new()
            {
                Node = agent.Id,
                NodeName = agent.Name,
                Life = agent.Life,
                Health = agent.State is NodeState.Up or NodeState.Degraded ? Health.Up : Health.Unheard,
            }
            : throw RefusedException.No(
                $"no server or agent \"{Printable.Of(name)}\"\n  this command takes one node; rasctl nodes lists them"
            );
    }
}
