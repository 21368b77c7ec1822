using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

/// <summary>Tells a stopped agent from a dead machine.</summary>
internal interface IAgentProber
{
    /// <summary>Long enough for one retransmitted SYN.</summary>
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1.5);

    /// <summary>Starts to probe all addresses of an agent, without waiting.</summary>
    void Start(WatchedAgent agent, Instant now);

    /// <summary>The probes that have ended since the last call.</summary>
    List<ProbeResult> TakeEnded(Instant now);
}

/// <param name="State"><see cref="AgentState.Missed"/>: this server could not send the probe.</param>
internal readonly record struct ProbeResult(WatchedAgent Agent, AgentState State, Instant StartedAt);
