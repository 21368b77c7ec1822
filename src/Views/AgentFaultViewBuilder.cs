using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>Explains <see cref="AgentFaults"/>, for a site on its servers and for one agent on itself.</summary>
public static class AgentFaultViewBuilder
{
    private const string NewToken =
        "create a token (rasctl token create NAME --role join), and put it in /etc/clusterras/join-token in the image and on the running agents";

    /// <summary>Each fault, with the text that follows "N agents" or the agent's name.</summary>
    public static IReadOnlyList<(AgentFaults Fault, string Code, string Text, string Fix)> All { get; } =
    [
        (
            AgentFaults.CallsFail,
            "agents_calls_failing",
            "cannot call the servers, so conditions and reports other than the kernel's are not delivered",
            "check the firewall for the servers' TCP port, and the clock; rasctl health on an agent shows the cause"
        ),
        (
            AgentFaults.TokenInvalid,
            "agents_token_invalid",
            "could not join after a reboot without a disk, because the servers would refuse the join token",
            NewToken
        ),
        (
            AgentFaults.TokenExpiring,
            "agents_token_expiring",
            "will soon be unable to join after a reboot without a disk, because the join token expires within 30 days",
            NewToken
        ),
        (
            AgentFaults.CaOutdated,
            "agents_ca_outdated",
            "could not join after a reboot without a disk, because the CA file does not verify the servers",
            "copy ca.crt from the agents' bundle to /etc/clusterras in the image and on the running agents"
        ),
        (
            AgentFaults.ServersOutdated,
            "agents_servers_outdated",
            "could not join after a reboot without a disk, because no server in agent.json answers",
            "correct servers in /etc/clusterras/agent.json in the image and on the running agents, and restart rasd-agent"
        ),
        (
            AgentFaults.FeatureFailed,
            "agents_feature_failed",
            "had a feature fail in the last 10 minutes",
            "the agent keeps retrying; find feature.failed in journalctl -u rasd-agent, and report that as a bug"
        ),
    ];

    /// <summary>The faults of a node that is running. What a stopped agent said last no longer holds.</summary>
    public static AgentFaults Of(NodeStatus status, NodeId node) =>
        status.PanicReporting.AgentFaults.TryGetValue(node, out var faults) && status.StateOf(node).IsRunning()
            ? faults
            : AgentFaults.None;

    public static IEnumerable<string> CodesOf(AgentFaults faults) =>
        All.Where(known => faults.HasFlag(known.Fault)).Select(static known => known.Code);

    /// <summary>One problem for each fault, however many agents have it.</summary>
    public static IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        var agents = status.State.Agents.Active;
        var faulty = status
            .PanicReporting.AgentFaults.Keys.Where(agents.ContainsKey)
            .Select(node => (agents[node].Name, Faults: Of(status, node)))
            .ToList();
        foreach (var (fault, code, text, fix) in All)
        {
            var names = faulty.Where(one => one.Faults.HasFlag(fault)).Select(static one => one.Name).ToList();
            if (names.Count > 0)
            {
                var hosts = HostList.Compress(names, AgentSummary.HostsLengthMax);
                yield return HealthProblem.Warning(
                    code,
                    null,
                    $"{AgentSummary.Agents(names.Count)} ({hosts}) {text}",
                    $"{fix}; list them with rasctl nodes --problem {code}"
                );
            }
        }
    }
}
