using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Three servers that take agents. The test plays each server's agent monitor.</summary>
internal sealed class AgentSite
{
    private readonly Dictionary<(int Server, NodeId Node), (AgentState State, Instant HeardAt)> missed = [];
    private ulong nonce;

    public AgentSite(
        ProtocolOptions? options = null,
        int quarantineFailures = 0,
        int quarantineBoots = 0,
        int? level = null
    )
    {
        Cluster = new MiniCluster(3, dies: 1, options: options);
        var tuning = new Tuning([
            new(ClusterOption.AgentPort, 7401),
            new(ClusterOption.QuarantineFailures, quarantineFailures),
            new(ClusterOption.QuarantineBoots, quarantineBoots),
        ]);
        var topology = Topology.Create("mini", Cluster.Topology.Nodes, tuning: tuning);
        foreach (var node in Enumerable.Range(0, 3))
        {
            Cluster.Files[node] = topology;
            Cluster.SupportedLevels[node] = level ?? FeatureLevels.Supported;
            Cluster.Start(node);
        }

        Cluster
            .RunUntil(() => Cluster.Running.All(node => Cluster.Machines[node].State.NodeBoots.Count == 3))
            .ShouldBeTrue();
    }

    public MiniCluster Cluster { get; }

    public ClusterState State => Cluster.Machines[Cluster.Master].State;

    public int Follower => Cluster.Running.First(node => node != Cluster.Master);

    /// <summary>These servers run, but make no observations.</summary>
    public HashSet<int> Mute { get; } = [];

    /// <summary>These servers have had no heartbeat of the agent's current boot.</summary>
    public HashSet<(int Server, NodeId Node)> NeverHeard { get; } = [];

    public static HostPort Address(string host) =>
        HostPort.TryParse(host, 7400, out var address) ? address : throw new ArgumentException(host);

    public EntryPayload.AgentJoinRequested Request(string name, string host, int boot = 1) =>
        new(
            name,
            [Address(host)],
            host,
            new BootId((UInt128)(5000 + boot)),
            State.Agents.Find(name) is { } known ? State.NodeBoots[known.Node].CurrentIndex : default,
            null,
            "token"
        );

    public NodeId Join(string name, string host, int boot = 1)
    {
        Ask(Request(name, host, boot)).ShouldBe("");
        return State.Agents.Find(name)!.Node;
    }

    /// <returns>The refusal; empty: committed.</returns>
    public string Ask(EntryPayload request) => Answer(asked => new Input.Asked(asked, request));

    public void Quarantine(NodeId node, string reason) =>
        Decide(new Order.Quarantine(reason, new("anna", "", 1)) { Nodes = [node] }).Order.Nodes.ShouldBe([node]);

    public void Release(NodeId node) =>
        Decide(new Order.Release(new("anna", "", 1)) { Nodes = [node] }).Order.Nodes.ShouldBe([node]);

    /// <summary>Gives the order an id, and returns the master's decision.</summary>
    public EntryPayload.Ordered Decide(Order order)
    {
        order = order with { Id = ulong.MaxValue - nonce };
        Ask(new EntryPayload.OrderRequested(order, Cluster.Status(Follower).CommitIndex)).ShouldBe("");
        return (EntryPayload.Ordered)State.Orders.Find(order.Id)!.Payload;
    }

    public void Remove(NodeId agent) =>
        Decide(new Order.Remove(true, new("anna", "", 1)) { Nodes = [agent] }).IsChange.ShouldBeTrue();

    /// <returns>Why it is refused; empty: it is approved.</returns>
    public string Approve(EntryPayload.AgentJoinRequested join) =>
        Decide(new Order.Approve([new(join.Name, join.Source, join.Boot)], new("anna", "", 1)))
            .Order.ShouldBeOfType<Order.Approve>()
            .Obstacle;

    public string AskDeath(IncidentId incident, int? server = null, long maxAgeMs = 600_000) =>
        Answer(asked => new Input.DeathAsked(new(asked, incident, maxAgeMs)), server);

    /// <summary>From now on this server gets no log entries, but all other messages. Null: none lags.</summary>
    public void Lag(int? server) =>
        Cluster.IsLost = (_, to, message) =>
            to == server
            && ((message as Message.Relayed)?.Inner ?? message)
                is Message.AppendEntries { Entries.Count: > 0 }
                    or Message.InstallSnapshot;

    /// <summary>From now on these servers, or all, find the agent so. Null: they hear it.</summary>
    public void See(NodeId node, AgentState? state, params int[] servers)
    {
        foreach (var server in servers.Length > 0 ? servers : [0, 1, 2])
        {
            var heardAt = missed.Remove((server, node), out var known)
                ? known.HeardAt
                : Cluster.Now - AgentTiming.SilentAfter;
            if (state is { } found)
            {
                missed[(server, node)] = (found, heardAt);
            }
        }
    }

    /// <summary>Backdates the last heartbeat of an agent that the servers miss.</summary>
    public void Age(NodeId node, TimeSpan by)
    {
        foreach (var (key, (state, heardAt)) in missed.Where(one => one.Key.Node == node).ToList())
        {
            missed[key] = (state, heardAt - by);
        }
    }

    public void Run(double seconds)
    {
        for (var left = seconds; left > 0; left -= 0.5)
        {
            foreach (var server in Cluster.Running.Except(Mute))
            {
                var contacts =
                    from one in missed
                    where one.Key.Server == server
                    orderby one.Key.Node.Value
                    select new AgentContact(
                        one.Key.Node,
                        one.Value.State,
                        NeverHeard.Contains(one.Key) ? null : (long)(Cluster.Now - one.Value.HeardAt).TotalMilliseconds
                    );
                var seen = new AgentObservation(Cluster.Status(server).CommitIndex, [.. contacts]);
                Cluster.Give(server, new Input.AgentsObserved(seen, Cluster.Now));
            }

            Cluster.Run(Math.Min(left, 0.5));
        }
    }

    public Report Report(NodeId agent, NodeId witness, EventKind kind, ReportOrigin origin, long? windowMs = null)
    {
        var boot = State.NodeBoots[agent].Current;
        var id = ReportId.ForNonce(witness, boot.Id, origin, kind, ++nonce);
        var waiter = windowMs is null ? Waiter.Nobody : Waiter.Ours;
        return new(
            new EventReport(id, null, null, agent, boot.Id, boot.Counter, waiter, windowMs, null),
            Cluster.Now,
            windowMs is { } ms ? Cluster.Now + TimeSpan.FromMilliseconds(ms) : null
        );
    }

    private string Answer(Func<ulong, Input> input, int? at = null)
    {
        var (asked, from, server) = (++nonce, Cluster.Effects.Count, at ?? Follower);
        Cluster.Give(server, input(asked));
        for (var round = 0; round < 200; round++)
        {
            Run(0.05);
            if (
                Cluster
                    .Effects.Skip(from)
                    .Select(one => one.Effect)
                    .OfType<Effect.Granted>()
                    .FirstOrDefault(one => one.Nonce == asked) is
                { } answer
            )
            {
                return answer.Refusal;
            }
        }

        return "no answer";
    }
}
