using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The liveness of agents, from the servers' observations. Only the master receives those of other servers.</summary>
/// <remarks>An observation lists the agents that one server does not hear on every rail, with the results of its TCP probes of
/// them.</remarks>
internal sealed class AgentLiveness(
    NodeId self,
    ActiveTopology activeTopology,
    StateVersions states,
    IPeerView peers,
    StepContext step
) : ILiveness
{
    /// <summary>An older observation cannot make an agent unresponsive, because the agent may have come back since.</summary>
    private static readonly TimeSpan ObservationLasts = AgentTiming.ObserveEvery * 2;

    /// <summary>How much older another server's observation may be than it appears, because of transit delay.</summary>
    private static readonly TimeSpan TransitDoubt = TimeSpan.FromSeconds(5);

    private readonly SortedList<NodeId, (AgentObservation Seen, Instant At)> observations = [];

    /// <summary>This server's observation and its age; null: it has no current one.</summary>
    public (AgentObservation Seen, TimeSpan Age)? Own =>
        Current(self) is { } seen ? (seen, step.Now - observations[self].At) : null;

    public void Note(NodeId server, AgentObservation seen, Instant at)
    {
        if (!observations.TryGetValue(server, out var known) || known.At <= at)
        {
            observations[server] = (seen, at);
        }
    }

    public IEnumerable<NodeId> Suspects() =>
        (Current(self)?.Contacts ?? [])
            .Where(static contact => contact.State != AgentState.Degraded)
            .Select(static contact => contact.Node);

    public bool IsHeard(NodeId node) => step.Now - LastHeard(node) <= AgentTiming.SilentAfter;

    public bool? IsThere(NodeId node) =>
        IsHeard(node)
            ? true
            : Silence(node) switch
            {
                SilenceVerdict.AgentDown => true,
                SilenceVerdict.Silent => false,
                _ => null,
            };

    public bool IsAgentDown(NodeId node) => Silence(node) == SilenceVerdict.AgentDown;

    public bool IsLinked(NodeId node) => false;

    /// <summary>An agent is silent if a majority of servers has lost it, no reachable server hears it, and a probe has timed out
    /// (S9).</summary>
    public SilenceVerdict Silence(NodeId node)
    {
        var boots = BootsOf(node);
        var (missed, isUnreachable, answers) = (0, false, false);
        var servers = activeTopology.Topology.Nodes;
        foreach (var server in servers)
        {
            if (Current(server.Id) is not { } seen || !seen.Knows(boots))
            {
                if (server.Id == self || peers.IsHeard(server.Id))
                {
                    // This server is reachable but has no current observation of this boot. It may hear the agent, so wait for it.
                    return SilenceVerdict.Heard;
                }

                continue;
            }

            if (seen.HealthOf(node, boots) is NodeHealth.Up or NodeHealth.Degraded)
            {
                return SilenceVerdict.Heard;
            }

            // A server that has the agent only as Late abstains. A probe that was refused or accepted shows that the machine runs.
            var found = seen.Find(node)!.Value.State;
            missed += found == AgentState.Late ? 0 : 1;
            isUnreachable |= found == AgentState.Unreachable;
            answers |= found is AgentState.Refused or AgentState.Accepted;
        }

        if (answers)
        {
            return SilenceVerdict.AgentDown;
        }

        var isSilent = isUnreachable && missed > servers.Length / 2 && !IsHeard(node);
        return isSilent ? SilenceVerdict.Silent : SilenceVerdict.Heard;
    }

    public bool MayBeSilent(NodeId node)
    {
        for (var at = 0; at < observations.Count; at++)
        {
            if (observations.GetValueAtIndex(at).Seen.Find(node)?.State == AgentState.Unreachable)
            {
                return true;
            }
        }

        return false;
    }

    public TimeSpan SilentAfter(NodeId node) => AgentTiming.SilentAfter;

    public TimeSpan LongestSilence(NodeId node) => AgentTiming.SilentAfter;

    public EntryPayload.SilenceSeen EvidenceOf(IncidentId incident, NodeId node)
    {
        var boots = BootsOf(node);
        var contacts = observations
            .Where(server => activeTopology.Has(server.Key) && Current(server.Key)?.Knows(boots) == true)
            .Select(server => new LastContact(
                server.Key,
                default,
                (long?)(step.Now - server.Value.At + server.Value.Seen.HeardAgo(node, boots))?.TotalMilliseconds,
                Refused: false
            ));
        return new(incident, [], [.. contacts]);
    }

    public BootIdentity? AnnouncedBoot(NodeId node) => BootsOf(node)?.Current;

    public DiskId AnnouncedDisk(NodeId node) => BootsOf(node)?.Disk ?? default;

    public ulong? ProcessOf(NodeId node) => null;

    public Instant? LivedAt(NodeId node, BootIdentity boot) => boot == AnnouncedBoot(node) ? LastHeard(node) : null;

    public Instant? SpokeAt(NodeId node, BootIdentity boot) => LivedAt(node, boot);

    /// <remarks>Other servers' observations are backdated by <c>TransitDoubt</c>, so a heartbeat that one of them got just after a panic
    /// can look older than the panic here. That server still notices it by its own clock, and is asked before a proof of death is
    /// given.</remarks>
    public Instant? SpokeNotBefore(NodeId node, BootIdentity boot) =>
        boot == AnnouncedBoot(node) ? LastHeard(node, TransitDoubt) : null;

    public bool MayHaveSpokenAfter(NodeId node, Instant at)
    {
        for (var server = 0; server < observations.Count; server++)
        {
            var (seen, seenAt) = observations.GetValueAtIndex(server);
            if (seenAt - seen.HeardAgo(node) > at)
            {
                return true;
            }
        }

        return false;
    }

    private NodeBoots? BootsOf(NodeId node) =>
        states.Committed.Agents.Active.ContainsKey(node) ? states.Committed.NodeBoots.GetValueOrDefault(node) : null;

    /// <summary>The server's last observation, or null if it has none or that is older than <c>ObservationLasts</c>.</summary>
    private AgentObservation? Current(NodeId server) =>
        observations.TryGetValue(server, out var known) && step.Now - known.At <= ObservationLasts ? known.Seen : null;

    /// <summary>The latest instant at which any server heard the agent. Other servers' times are backdated by <c>othersDoubt</c>.</summary>
    private Instant? LastHeard(NodeId node, TimeSpan othersDoubt = default)
    {
        var boots = BootsOf(node);
        Instant? last = null;
        for (var at = 0; at < observations.Count; at++)
        {
            var (seen, seenAt) = observations.GetValueAtIndex(at);
            seenAt -= observations.GetKeyAtIndex(at) == self ? TimeSpan.Zero : othersDoubt;
            if (seen.HeardAgo(node, boots) is { } ago && !(last >= seenAt - ago))
            {
                last = seenAt - ago;
            }
        }

        return last;
    }
}
