using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The fixed timing of agents' heartbeats.</summary>
public static class AgentTiming
{
    /// <summary>An agent sends each server one heartbeat this often, on alternating rails.</summary>
    public static readonly TimeSpan HeartbeatEvery = TimeSpan.FromSeconds(1);

    /// <summary>An observation lists the agents that were not heard for this long.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(2);

    /// <summary>A server counts an agent as missed after listening this long without a heartbeat.</summary>
    public static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(5);

    /// <summary>A server makes an observation at least this often.</summary>
    public static readonly TimeSpan ObserveEvery = TimeSpan.FromSeconds(1);

    /// <summary>How long after its last heartbeat an agent can be proven dead. Until then, the servers probe a panicked agent often.</summary>
    public static readonly TimeSpan ProvableFor = TimeSpan.FromHours(1);
}

/// <summary>What is unusual about an agent at one server.</summary>
public enum AgentState
{
    /// <summary>Heard, but not on every rail.</summary>
    Degraded = 1,

    /// <summary>Not heard lately, but not counted as missed: too little time has passed, or the server itself could not listen.</summary>
    Late = 2,

    /// <summary>Missed, with no current result of a TCP probe.</summary>
    Missed = 3,

    /// <summary>Missed, and its kernel refuses the TCP connection of the probe, so the machine still runs.</summary>
    Refused = 4,

    /// <summary>Missed, and a program accepts the probe.</summary>
    Accepted = 5,

    /// <summary>Missed, and nothing answers the probe on any rail.</summary>
    Unreachable = 6,
}

/// <summary>One agent in an observation.</summary>
/// <param name="HeardAgoMs">Since the last heartbeat of its current boot; null: none has reached this process.</param>
public readonly record struct AgentContact(NodeId Node, AgentState State, long? HeardAgoMs);

/// <summary>One server's view of all agents. It lists only the exceptions, so it is empty on a healthy site.</summary>
/// <param name="Covers">The newest join that the server has applied. The observation says nothing about boots that joined later.</param>
/// <param name="Contacts">By ascending node. Every other agent was heard within <see cref="AgentTiming.LateAfter"/>.</param>
public sealed record AgentObservation(LogIndex Covers, EquatableArray<AgentContact> Contacts)
{
    /// <summary>The agent's entry; null if it is not listed.</summary>
    public AgentContact? Find(NodeId node)
    {
        for (var (low, high) = (0, Contacts.Count - 1); low <= high; )
        {
            var middle = (low + high) / 2;
            if (Contacts[middle].Node == node)
            {
                return Contacts[middle];
            }

            (low, high) = Contacts[middle].Node.Value < node.Value ? (middle + 1, high) : (low, middle - 1);
        }

        return null;
    }

    /// <summary>How an agent looks from the observing server.</summary>
    /// <param name="boots">The agent's boots; null: it has none.</param>
    public NodeHealth HealthOf(NodeId node, NodeBoots? boots)
    {
        if (!Knows(boots))
        {
            return NodeHealth.Unknown;
        }

        return Find(node) switch
        {
            null => NodeHealth.Up,
            { State: AgentState.Degraded } => NodeHealth.Degraded,
            { State: AgentState.Late } late when late.HeardAgoMs <= AgentTiming.SilentAfter.TotalMilliseconds =>
                NodeHealth.Up,
            { State: AgentState.Late } => NodeHealth.Unknown,
            { State: AgentState.Refused or AgentState.Accepted } => NodeHealth.AgentDown,
            _ => NodeHealth.Unheard,
        };
    }

    /// <summary>The agent's last heartbeat came at most this long before the observation; null: none is known.</summary>
    public TimeSpan? HeardAgo(NodeId node, NodeBoots? boots) => Knows(boots) ? HeardAgo(node) : null;

    /// <summary>The same for whichever boot the observation is about.</summary>
    internal TimeSpan? HeardAgo(NodeId node)
    {
        if (Find(node) is not { } contact)
        {
            return AgentTiming.LateAfter;
        }

        return contact.HeardAgoMs is { } ms ? TimeSpan.FromMilliseconds(ms) : null;
    }

    /// <summary>
    /// Whether the observation covers the agent's current boot. If not, being unlisted does not mean that the agent was heard.
    /// </summary>
    internal bool Knows(NodeBoots? boots) => boots?.CurrentIndex.Value <= Covers.Value;
}
