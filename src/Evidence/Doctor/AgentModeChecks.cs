using ClusterRas.Options;
using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The checks of a machine that runs <c>rasd agent</c>, and of a server that takes agents.</summary>
internal static class AgentModeChecks
{
    public const string Unit = "rasd-agent.service";

    private const int NeighboursDefault = 1024;
    private const int NeighboursSpare = 512;
    private const int AgentPortBufferBytes = 16 << 20;

    public static Finding Joined(Machine machine, AgentSettings agent)
    {
        var service = machine.Systemd.CheckService(Unit);
        var log = $"see journalctl -u {Unit}";
        var state = agent.AgentStatus switch
        {
            _ when service.Status == CheckStatus.Fail => service,
            null => Unknown(
                $"the agent has written no {AgentStatusFile.FileName} in this boot",
                $"check that its data directory is writable; {log}"
            ),
            { Cluster: null } status => Fail(
                $"the agent has not joined{(status.Problem.Length > 0 ? $": {status.Problem}" : " yet")}",
                log
            ),
            { HasMaster: false } => Fail(
                "the agent has joined, but no server with a master answers its heartbeats",
                "see rasctl health on a server, and let UDP through to limits.agent_port"
            ),
            { CallsFail: true } => Fail("the agent cannot call the servers", "rasctl health on it shows the cause"),
            { Problem.Length: > 0 } status => Warn($"the agent cannot renew its join: {status.Problem}", log),
            { SpooledReports: > 0 } status => Warn($"{status.SpooledReports} reports wait for the servers", log),
            var status => Ok($"joined cluster {status.Cluster} as agent {status.Name}"),
        };
        return Combine(new[] { state, service }.Distinct(), state);
    }

    /// <summary>A full neighbour table or receive buffer loses heartbeats and panic reports.</summary>
    public static Finding ServerCapacity(Machine machine)
    {
        AgentSettings? server;
        try
        {
            server = machine.Agent;
        }
        catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // CR01 reports it.
            server = null;
        }

        if (server is not { TakesAgents: true })
        {
            return Skip("not a server with an agent port");
        }

        // IPv6 has its own table, with the same default.
        var family = server.UsesIPv6 ? "ipv6" : "ipv4";
        var limit = machine.Sysctl($"net.{family}.neigh.default.gc_thresh3");
        var wanted = Math.Max(32_768, 2 * (server.AgentAddresses ?? 0));
        var neighbours = WarnIf(
            server.AgentAddresses is { } count ? limit < count + NeighboursSpare : limit <= NeighboursDefault,
            $"net.{family}.neigh.default.gc_thresh3 is {limit}"
                + (server.AgentAddresses is { } known ? $", for {known} addresses of agents" : ""),
            $"unless the agents are behind a router, set it to {wanted} and gc_thresh2 to {wanted / 2} in /etc/sysctl.d"
        );
        var buffer = machine.Sysctl("net.core.rmem_max");
        var buffers =
            buffer >= AgentPortBufferBytes ? Ok($"net.core.rmem_max is {buffer}")
            : server.HasNetAdmin ? Ok($"net.core.rmem_max is {buffer}, which does not limit a rasd with CAP_NET_ADMIN")
            : Warn(
                $"net.core.rmem_max is {buffer}, which limits the agent port's buffers",
                $"set it to {AgentPortBufferBytes} in /etc/sysctl.d, or give rasd CAP_NET_ADMIN; then restart rasd"
            );
        return Combine([neighbours, buffers], neighbours);
    }
}
