using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.World;

/// <summary>Declares the plan's handlers, and asks again until it is granted.</summary>
internal sealed partial class Operator(Cluster cluster, Prng chance)
{
    private static readonly TimeSpan AskFrom = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskEvery = TimeSpan.FromMilliseconds(900);
    private readonly Dictionary<ulong, EntryPayload> open = [];
    private readonly HashSet<ulong> refused = [];

    public void Begin()
    {
        foreach (var handler in cluster.Plan.Handlers)
        {
            var nonce = chance.NextBits();
            open.Add(nonce, new EntryPayload.HandlerDeclared(handler.Declaration));
            cluster.Agenda.At(AskFrom + chance.Below(AskEvery), () => Ask(nonce));
        }
    }

    public void Hear(Effect.Granted granted)
    {
        if (granted.Refusal.Length == 0)
        {
            open.Remove(granted.Nonce);
        }
        else
        {
            refused.Add(granted.Nonce);
        }
    }

    /// <summary>Wishes that a node in its present life give up its seat, or keep it after all.</summary>
    /// <param name="at">Whom he asks; null: somebody.</param>
    public void Stop(NodeId node, bool isOff, NodeId? at = null)
    {
        var nonce = chance.NextBits();
        open.Add(nonce, new EntryPayload.StopPlanned(node, cluster.Host(node).BootIdentity, isOff, Signed(nonce)));
        AskOnce(nonce, at);
    }

    /// <summary>Has another node made master.</summary>
    /// <param name="at">Whom he asks; null: somebody.</param>
    /// <param name="onlyIn">As in <see cref="Input.Asked.OnlyIn"/>.</param>
    public void HandOver(NodeId? to, NodeId? at = null, Term onlyIn = default)
    {
        var nonce = chance.NextBits();
        open.Add(nonce, new EntryPayload.HandoverAsked(to, Signed(nonce)));
        AskOnce(nonce, at, onlyIn);
    }

    /// <summary>Asks somebody, once.</summary>
    public void Proposal(EntryPayload proposal)
    {
        var nonce = chance.NextBits();
        open.Add(nonce, proposal);
        AskOnce(nonce);
    }

    /// <summary>Asks a node, and does not wait long.</summary>
    public void Try(EntryPayload proposal, NodeId at)
    {
        if (cluster.Host(at).Process is { } process)
        {
            AskBriefly(process, chance.NextBits(), proposal);
        }
    }

    /// <summary>Wants no notices of some incidents until a time, which wall clocks tell as the world does.</summary>
    public void MuteUntil(NodeId? about, EquatableArray<EventKind> kinds, TimeSpan until) =>
        Proposal(new EntryPayload.Muted(about, kinds, (long)until.TotalMilliseconds, false, Signed(chance.NextBits())));

    /// <summary>Wants no notices of a node's incidents, and takes that back after a while, where anybody knows of it by then.</summary>
    public void Mute(NodeId about, TimeSpan length)
    {
        var nonce = chance.NextBits();
        var mute = new EntryPayload.Muted(about, [], (long)length.TotalMilliseconds, true, Signed(nonce));
        open.Add(nonce, mute);
        AskOnce(nonce);
        cluster.Agenda.After(length, () => Unmute(mute));
    }

    /// <summary>The programs that handle events at a node are another version now, which has as much time again.</summary>
    public void DeclareAgain(NodeId at)
    {
        foreach (var handler in cluster.Plan.Handlers.Where(handler => handler.Node == at))
        {
            var declaration = handler.Declaration;
            Proposal(new EntryPayload.HandlerDeclared(declaration with { Deadline = declaration.Deadline * 2 }));
        }
    }

    /// <summary>Closes whatever is open about a node, as far as somebody who runs can tell.</summary>
    public void CloseAll(NodeId about)
    {
        var state = cluster
            .Topology.Nodes.Select(node => cluster.Host(node.Id).Process?.Status?.State)
            .FirstOrDefault(state => state is not null);
        foreach (var incident in state?.Incidents.Values ?? [])
        {
            if (incident.IsOpen && incident.Victim == about)
            {
                Proposal(new EntryPayload.Closed(incident.Id, CloseReason.Operator, "operator"));
            }
        }
    }

    private void Unmute(EntryPayload.Muted mute)
    {
        var rules = cluster.Topology.Nodes.Select(node =>
            cluster.Host(node.Id).Process?.Status?.State.NotificationRules
        );
        if (rules.Select(known => known?.IndexOf(mute)).FirstOrDefault(index => index is not null) is { } entry)
        {
            var nonce = chance.NextBits();
            open.Add(nonce, new EntryPayload.Unmuted(entry, Signed(nonce)));
            AskOnce(nonce);

            // The first wish once more: whoever passed it on stood still.
            var late = chance.NextBits();
            open.Add(late, mute);
            cluster.Agenda.After(AskEvery, () => AskOnce(late));
        }
    }

    /// <summary>The newest version of the map that anybody runs with; what is applied from now on becomes a later one.</summary>
    public long NewestTopology =>
        cluster.Topology.Nodes.Max(node =>
            cluster.Host(node.Id).Process is { TopologyStatus: { } topologyStatus } ? topologyStatus.Version : 0
        );

    /// <summary>Applies the map of some node with one thing changed.</summary>
    /// <returns>False: nobody answers, or there is nothing to change.</returns>
    /// <param name="at">Whom he asks first; null: somebody.</param>
    public bool Apply(NodeId about, TopologyEditKind kind, NodeId? at = null)
    {
        if (
            Asked(first: at) is not ({ } process, var now)
            || TopologyEdit.Of(now.Topology, about, kind, chance) is not { } next
        )
        {
            return false;
        }

        Apply(process, now.Topology, next);
        return true;
    }

    /// <summary>Applies the map of some node with other rhythms.</summary>
    /// <returns>False: nobody answers.</returns>
    public bool Retime(Tuning tuning)
    {
        if (Asked() is not ({ } process, var now))
        {
            return false;
        }

        Apply(process, now.Topology, TopologyEdit.Retimed(now.Topology, tuning));
        return true;
    }

    /// <summary>Two people look at one map, think, and apply what each has made of it in one moment: at most one of them may have his way,
    /// and neither if somebody else was faster.</summary>
    /// <returns>False: nobody answers, or there is nothing to change.</returns>
    public bool ApplyTwice(NodeId about, TopologyEditKind kind, TimeSpan at)
    {
        if (Asked() is not (_, var now) || TopologyEdit.Of(now.Topology, about, kind, chance) is not { } one)
        {
            return false;
        }

        var other = TopologyEdit.Of(now.Topology, about, kind, chance) ?? one;
        cluster.Agenda.At(at, () =>
        {
            foreach (var next in (Topology[])[one, other])
            {
                if (Asked() is { Process: var process })
                {
                    Apply(process, now.Topology, next);
                }
            }
        });
        return true;
    }

    /// <summary>Adds a node again that was removed, and asks until it is there.</summary>
    /// <param name="removedFrom">The version that it was to be removed from. The removal may be appended and not yet committed, and who
    /// answers may still have an older map without the node, of a removal before: neither that one nor this one says that it is back.</param>
    /// <param name="done">Called once with the map that has it, if it was away.</param>
    /// <param name="awayIn">The newest version that was seen without it; 0: none yet.</param>
    public void AddAgain(NodeId node, long removedFrom, Action<Topology> done, long awayIn = 0)
    {
        // Who was removed may not know it, and is asked only where nobody else runs: after a recovery it may lead alone.
        // Whoever is behind, or has an empty disk, says nothing of it.
        if ((Asked(removedFrom, but: node) ?? Asked(removedFrom)) is ({ } process, var now))
        {
            var has = now.Topology.FindNode(node) is not null;

            // Whoever is out himself goes by his file, which has everybody: it is the log that says who has left.
            if (has && awayIn > 0 && now.Version > awayIn && !now.Former.Any(former => former.Node == node))
            {
                done(now.Topology);
                return;
            }

            if (!has)
            {
                awayIn = Math.Max(awayIn, now.Version);
                Apply(process, now.Topology, TopologyEdit.WithAgain(now.Topology, cluster.Topology[node]));
            }
        }

        cluster.Agenda.After(AskEvery, () => AddAgain(node, removedFrom, done, awayIn));
    }

    private void Apply(AgentProcess process, Topology now, Topology next)
    {
        var nonce = chance.NextBits();
        AskBriefly(process, nonce, TopologyEdit.Proposal(now, next, nonce));
    }

    private void AskBriefly(AgentProcess process, ulong nonce, EntryPayload proposal)
    {
        process.Give(new Input.Asked(nonce, proposal));
        cluster.Agenda.After(AskEvery, () => process.Give(new Input.Withdrawn(nonce)));
    }

    private (AgentProcess Process, TopologyStatus Topology)? Asked(
        long after = -1,
        NodeId? but = null,
        NodeId? first = null
    )
    {
        var from = first?.Value ?? (int)chance.Below(cluster.Plan.Shape.NodeCount);
        for (var place = 0; place < cluster.Plan.Shape.NodeCount; place++)
        {
            var node = new NodeId((from + place) % cluster.Plan.Shape.NodeCount);
            if (
                node != but
                && cluster.Host(node).Process is { TopologyStatus: { } topologyStatus } process
                && topologyStatus.Version > after
                && !IsMistaken(node, topologyStatus)
            )
            {
                return (process, topologyStatus);
            }
        }

        return null;
    }

    // Who looks at what would change sees that this node was started with another file.
    private bool IsMistaken(NodeId node, TopologyStatus topologyStatus) =>
        topologyStatus.Topology.Digest == cluster.Plan.Shape.ForeignTopology(node).Digest;

    /// <summary>Has the first control node that is there found the cluster, again and again until somebody does or the missing one comes.</summary>
    public void FoundWithout(NodeId missing, TimeSpan until)
    {
        cluster.Agenda.After(AskEvery, () =>
        {
            if (cluster.IsBootstrapped || cluster.Now >= until)
            {
                return;
            }

            var first = cluster.Topology.ControlGroup.Select(node => cluster.Host(node).Process).OfType<AgentProcess>();
            first
                .FirstOrDefault()
                ?.Give(new Input.BootstrapOrdered(chance.NextBits(), [missing], new AuditDetails("operator", "", 0)));
            FoundWithout(missing, until);
        });
    }

    private void AskOnce(ulong nonce, NodeId? at = null, Term onlyIn = default)
    {
        var node = at ?? new NodeId((int)chance.Below(cluster.Plan.Shape.NodeCount));
        cluster.Host(node).Process?.Give(new Input.Asked(nonce, open[nonce]) { OnlyIn = onlyIn });
    }

    private void Ask(ulong nonce)
    {
        if (open.TryGetValue(nonce, out var proposal))
        {
            // What was refused is refused again: another try has another name.
            if (refused.Remove(nonce))
            {
                open.Add(++nonce, proposal);
            }

            var node = new NodeId((int)chance.Below(cluster.Plan.Shape.NodeCount));
            cluster.Host(node).Process?.Give(new Input.Asked(nonce, proposal));
            cluster.Agenda.After(AskEvery, () => Ask(nonce));
        }
    }

    private static AuditDetails Signed(ulong nonce) => new("operator", "", (long)nonce >>> 1);
}
