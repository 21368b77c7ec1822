using System.Collections.Immutable;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

/// <summary>One server's record of all agents' heartbeats and probes. One thread uses it, and it is not the core's.</summary>
internal sealed class AgentTable(
    NodeId self,
    ImmutableArray<ImmutableArray<byte>> clusterKeys,
    IAgentProber prober,
    int probesMax,
    Instant startedAt
)
{
    // Reports wait while this thread starts probes.
    private const int ProbesPerLookMax = 128;

    private static readonly TimeSpan ReportRecordedWithin = TimeSpan.FromMinutes(1);

    // Covers the time that a proof takes, and errors in dating the panic.
    private static readonly TimeSpan ProofMargin = TimeSpan.FromMinutes(1);

    private readonly SortedList<NodeId, WatchedAgent> ordered = [];
    private readonly Dictionary<NodeId, WatchedAgent> agents = [];

    // Kept between looks, because in a storm they list every agent.
    private readonly List<AgentContact> contacts = [];
    private readonly List<(WatchedAgent Agent, Instant At)> due = [];
    private ClusterState followed = ClusterState.Empty;
    private LogIndex covers;
    private int railCount;
    private Instant listeningSince = startedAt;
    private int probing;

    /// <summary>The state in each agent's last heartbeat.</summary>
    public ImmutableDictionary<NodeId, PanicReportingState> PanicReporting { get; private set; } = [];

    /// <summary>Of the agents whose last heartbeat had any.</summary>
    public ImmutableDictionary<NodeId, AgentFaults> Faults { get; private set; } = [];

    /// <summary>Of the agents that have any.</summary>
    public ImmutableDictionary<NodeId, CapturePaths> Paths { get; private set; } = [];

    /// <summary>The agents that the last <see cref="Observe"/> found running but unheard, with their keys. They may not know where this server is.</summary>
    public List<(HostPort Address, byte[] Key)> Lost { get; } = [];

    /// <summary>This server may have lost heartbeats, so it misses no further agent for one timeout.</summary>
    public void Abstain(Instant now) => listeningSince = now;

    /// <summary>Takes a datagram if it is a new heartbeat of an agent's current boot.</summary>
    /// <returns>The heartbeat and its key; null: it changes nothing.</returns>
    public (AgentHeartbeat Beat, byte[] Key)? Receive(
        ReadOnlySpan<byte> bytes,
        ClusterState state,
        Topology servers,
        Instant now
    )
    {
        if (AgentHeartbeat.Parse(bytes) is not { } beat || beat.Server != self)
        {
            return null;
        }

        var agent = agents.GetValueOrDefault(beat.Node);
        agent = agent?.Boot == beat.Boot ? agent : Follow(beat.Node, state, servers, now);
        if (agent?.Boot != beat.Boot || KeyOf(agent, bytes, servers.Cluster) is not { } key || !agent.Hear(beat, now))
        {
            return null;
        }

        if (agent.PanicReporting != beat.PanicReporting)
        {
            agent.PanicReporting = beat.PanicReporting;
            PanicReporting = PanicReporting.SetItem(beat.Node, beat.PanicReporting);
        }

        if (Faults.GetValueOrDefault(beat.Node) != beat.Faults)
        {
            Faults =
                beat.Faults == AgentFaults.None ? Faults.Remove(beat.Node) : Faults.SetItem(beat.Node, beat.Faults);
        }

        if (Paths.GetValueOrDefault(beat.Node) != beat.CapturePaths)
        {
            Paths = Paths.SetItem(beat.Node, beat.CapturePaths);
        }

        return (beat, key);
    }

    /// <summary>The agent's kernel has reported its end. It is not missed before the log says so, however long that queue is.</summary>
    public void NoteReport(NodeId node, BootId boot, Instant at)
    {
        if (agents.GetValueOrDefault(node) is { } agent && agent.Boot == boot)
        {
            agent.UnrecordedReportAt = at;
        }
    }

    /// <summary>Lists the agents that are not heard as usual, and starts the probes that are due.</summary>
    public AgentObservation Observe(ClusterState state, Topology servers, Instant now)
    {
        FollowChanges(state, servers, now);
        Lost.Clear();
        foreach (var done in prober.TakeEnded(now))
        {
            probing--;
            done.Agent.NoteProbe(done.State, done.StartedAt, IsProvable(state, done.Agent, now));
            if (done is { State: AgentState.Accepted, Agent: { IsUnprobed: false, Addresses: [var address, ..] } lost })
            {
                Lost.AddRange(
                    clusterKeys.Select(key =>
                        (address, AgentKeys.Heartbeat(key, servers.Cluster, lost.Node, lost.Boot))
                    )
                );
            }
        }

        contacts.Clear();
        due.Clear();
        for (var at = 0; at < ordered.Count; at++)
        {
            var agent = ordered.GetValueAtIndex(at);
            if (
                agent.UnrecordedReportAt is { } reportedAt
                && (now - reportedAt > ReportRecordedWithin || state.OpenFatal(agent.Node) is not null)
            )
            {
                agent.UnrecordedReportAt = null;
            }

            if (agent.Look(now, listeningSince) is not { } contact)
            {
                continue;
            }

            contacts.Add(contact);
            if (
                contact.State != AgentState.Degraded
                && agent is { IsBeingProbed: false, UnrecordedReportAt: null }
                && probing < probesMax
                && agent.ProbeAt(listeningSince, agent.IsProbedRarely && IsProvable(state, agent, now)) is var probeAt
                && probeAt <= now
            )
            {
                due.Add((agent, probeAt));
            }
        }

        foreach (
            var (agent, _) in due.OrderBy(static one => (!one.Agent.IsUnprobed, one.At.Nanoseconds))
                .Take(Math.Min(ProbesPerLookMax, probesMax - probing))
        )
        {
            (agent.IsBeingProbed, probing) = (true, probing + 1);
            prober.Start(agent, now);
        }

        return new(covers, [.. contacts]);
    }

    /// <summary>A proof of its death may still be given, and must notice every change at its address.</summary>
    private static bool IsProvable(ClusterState state, WatchedAgent agent, Instant now) =>
        state.OpenFatal(agent.Node) is { Kind: EventKind.Panic } panic
        && now - panic.KindReportedAt < AgentTiming.ProvableFor + ProofMargin;

    private byte[]? KeyOf(WatchedAgent agent, ReadOnlySpan<byte> bytes, string cluster)
    {
        if (agent.Key is { } known && AgentHeartbeat.IsSigned(bytes, known))
        {
            return known;
        }

        foreach (var clusterKey in clusterKeys)
        {
            var key = AgentKeys.Heartbeat(clusterKey, cluster, agent.Node, agent.Boot);
            if (AgentHeartbeat.IsSigned(bytes, key))
            {
                return agent.Key = key;
            }
        }

        return null;
    }

    private void FollowChanges(ClusterState state, Topology servers, Instant now)
    {
        if (ReferenceEquals(followed.Agents, state.Agents) && ReferenceEquals(followed.NodeBoots, state.NodeBoots))
        {
            return;
        }

        var changed = state.NodesChangedSince(followed)?.SelectMany(node => WithSameAddress(node, state));
        if (changed is null || railCount != servers.DieCount)
        {
            (changed, covers) = (state.Agents.Active.Keys.Union(agents.Keys), default);
        }

        foreach (var node in changed.ToList())
        {
            if (Follow(node, state, servers, now) is not null)
            {
                covers = LogIndex.Max(covers, state.NodeBoots[node].CurrentIndex);
            }
            else if (agents.Remove(node))
            {
                ordered.Remove(node);
                PanicReporting = PanicReporting.Remove(node);
                (Faults, Paths) = (Faults.Remove(node), Paths.Remove(node));
            }
        }

        (followed, railCount) = (state, servers.DieCount);
    }

    /// <summary>The node, and the agents from which it may have taken an address or to which it may have left one.</summary>
    private IEnumerable<NodeId> WithSameAddress(NodeId node, ClusterState clusterState) =>
        new[] { followed, clusterState }
            .SelectMany(state => state.Agents.Active.GetValueOrDefault(node)?.Addresses ?? [])
            .SelectMany(address => clusterState.Agents.At(address.Host))
            .Append(node)
            .Distinct();

    /// <summary>The record of an agent's committed boot; null: it has none.</summary>
    private WatchedAgent? Follow(NodeId node, ClusterState state, Topology servers, Instant now)
    {
        if (!state.Agents.Active.TryGetValue(node, out var record) || !state.NodeBoots.TryGetValue(node, out var boots))
        {
            return null;
        }

        if (!agents.TryGetValue(node, out var agent) || agent.Boot != boots.Current.Id)
        {
            agents[node] = ordered[node] = agent = new WatchedAgent(node, boots.Current.Id, now);
            PanicReporting = PanicReporting.Remove(node);
            (Faults, Paths) = (Faults.Remove(node), Paths.Remove(node));
        }

        // Whatever answers at an address that another node has taken says nothing about this one.
        agent.Addresses =
        [
            .. record.Addresses.Take(servers.DieCount).Where(address => state.Agents.Has(node, address.Host)),
        ];
        return agent;
    }
}
