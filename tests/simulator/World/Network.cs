using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.World;

/// <summary>The wires: frames take their time, or vanish. Who has a connection is <see cref="Connections"/>.</summary>
internal sealed class Network
{
    private static readonly TimeSpan SelfTakes = TimeSpan.FromMicroseconds(50);

    private readonly Cluster cluster;
    private readonly Prng chance;
    private readonly Weather weather;
    private readonly Connections connections;
    private readonly TimeSpan[] lastArrival;
    private readonly List<(int Place, FrameArrives Frame)> heldBack = [];

    public Network(Cluster cluster, Prng chance)
    {
        (this.cluster, this.chance) = (cluster, chance);
        weather = new Weather(cluster.Plan.Shape);
        connections = new Connections(cluster, this, chance.Fork());
        lastArrival = new TimeSpan[weather.RouteCount];
    }

    public int RouteCount => weather.RouteCount;

    /// <summary>Null: no copies are kept now.</summary>
    public Stragglers? Stragglers { get; set; }

    /// <summary>Whose frames are lost if they tell a cluster's first entry; null: nobody's.</summary>
    public NodeId? LosesBootstrapOf { get; set; }

    public int PlaceOf(NodeId from, NodeId to, Die die) => weather.PlaceOf(from, to, die);

    public bool IsCut(NodeId from, NodeId to, Die die) => weather.IsCut(from, to, die);

    public void Begin(Fault.Cut cut)
    {
        weather.Begin(cut);
        cluster.Agenda.At(cluster.EndOf(cut.At + cut.For), () => End(cut));
    }

    public void Begin(Fault.Noise noise)
    {
        weather.Begin(noise);
        cluster.Agenda.At(cluster.EndOf(noise.At + noise.For), () => End(noise));
    }

    /// <summary>An agent is there and dials its peers.</summary>
    public void Attach(NodeId node, Topology topology) => connections.Attach(node, topology);

    /// <summary>This end believes that it has a connection.</summary>
    public bool IsConnected(NodeId at, NodeId peer, Die die) => connections.Newest(at, peer, die) != 0;

    /// <summary>An agent is gone, with its connections.</summary>
    public void Forget(NodeId node, bool closes) => connections.Forget(node, closes);

    public void Relink(NodeId from, LinkId link) => connections.Relink(from, link);

    public void Close(NodeId from, LinkId link) => connections.Close(from, link);

    /// <summary>A core has links that it did not have: those that are connected are open for it.</summary>
    public void Follow(NodeId at, EquatableArray<LinkId> links) => connections.Follow(at, links);

    /// <summary>Puts a frame on the wire, if there is a connection.</summary>
    public void Send(NodeId from, LinkId link, Frame frame)
    {
        if (link.Peer == from)
        {
            SendToSelf(from, link, frame);
            return;
        }

        var connection = connections.Newest(from, link.Peer, link.Die);
        if (connection == 0 || (from == LosesBootstrapOf && frame.Message is Message.Adopt))
        {
            return;
        }

        if (Stragglers is { } late && late.Wants(from, frame.Message))
        {
            var copy = new FrameArrives(this, from, link, connection, Pack(from, frame, mayBeDamaged: false));
            late.Keep(link.Peer, late.OutliveConnections ? InItsProcess(copy) : copy.Happen);
        }

        var place = weather.PlaceOf(from, link.Peer, link.Die);
        ref readonly var route = ref weather.On(place);
        if (route.IsCut)
        {
            connections.NoteSent(from, link.Peer, link.Die, isAnswered: false);
        }

        if (route.IsCut ? !route.Holds : route.LossPermille > 0 && chance.Chance(route.LossPermille, 1000))
        {
            return;
        }

        var packed = Damage(in route, Pack(from, frame, route.CorruptPermille + route.TruncatePermille > 0));
        var arrives = new FrameArrives(this, from, link, connection, packed);
        if (route.IsCut)
        {
            heldBack.Add((place, arrives));
            return;
        }

        Deliver(place, in route, arrives);
        if (route.DoublePermille > 0 && chance.Chance(route.DoublePermille, 1000))
        {
            Deliver(place, in route, arrives);
        }

        for (var copy = 0; copy < route.Copies; copy++)
        {
            Deliver(place, in route, arrives);
        }
    }

    // Within one machine nothing is lost; it waits for its turn only.
    private void SendToSelf(NodeId node, LinkId link, Frame frame)
    {
        var process = cluster.Host(node).Process;
        var own = Pack(node, frame, mayBeDamaged: false);
        cluster.Agenda.After(SelfTakes, () => process?.Give(link, own));
    }

    /// <summary>A message between kernels: no connection, no order, and it is lost where frames are.</summary>
    public void SendBetweenKernels(NodeId from, NodeId to, Die die, Action arrive)
    {
        ref readonly var route = ref weather.On(weather.PlaceOf(from, to, die));
        if (!route.IsCut && !chance.Chance(route.LossPermille, 1000))
        {
            cluster.Agenda.After(DrawDelay(in route), arrive);
        }
    }

    /// <summary>One way, now.</summary>
    public TimeSpan DrawDelay(NodeId from, NodeId to, Die die) =>
        DrawDelay(in weather.On(weather.PlaceOf(from, to, die)));

    /// <summary>When something sent now arrives, in order with the frames on this road.</summary>
    public TimeSpan ReserveArrival(NodeId from, NodeId to, Die die)
    {
        var place = weather.PlaceOf(from, to, die);
        var at = cluster.Now + DrawDelay(in weather.On(place));
        at = at > lastArrival[place] ? at : lastArrival[place] + TimeSpan.FromTicks(1);
        lastArrival[place] = at;
        return at;
    }

    // In a life that has the product's own ledgers, frames are the product's own bytes, too.
    private PackedFrame Pack(NodeId from, Frame frame, bool mayBeDamaged) =>
        new(frame, cluster.Host(from).Clock, asBytes: mayBeDamaged || cluster.Plan.OnRealLedger);

    private PackedFrame Damage(in Weather.Route route, PackedFrame packed)
    {
        if (route.CorruptPermille > 0 && chance.Chance(route.CorruptPermille, 1000))
        {
            return packed.Corrupted(chance);
        }

        return route.TruncatePermille > 0 && chance.Chance(route.TruncatePermille, 1000)
            ? packed.Truncated(chance)
            : packed;
    }

    private void Deliver(int place, in Weather.Route route, FrameArrives arrives)
    {
        var at = cluster.Now + DrawDelay(in route);
        if (route.OvertakePermille == 0 || !chance.Chance(route.OvertakePermille, 1000))
        {
            at = at > lastArrival[place] ? at : lastArrival[place] + TimeSpan.FromTicks(1);
            lastArrival[place] = at;
        }

        cluster.Agenda.At(at, arrives);
    }

    private TimeSpan DrawDelay(in Weather.Route route) =>
        cluster.Plan.DelayMin
        + chance.Below(cluster.Plan.DelayMax - cluster.Plan.DelayMin)
        + (route.DelayMore > TimeSpan.Zero ? chance.Below(route.DelayMore) : TimeSpan.Zero)
        + (route.Queue is { } queue ? queue.DelayMax * ((cluster.Now - queue.At) / queue.For) : TimeSpan.Zero);

    private void End(Fault fault)
    {
        weather.End(fault);
        foreach (var (place, frame) in heldBack.ToArray())
        {
            ref readonly var route = ref weather.On(place);
            if (!route.IsCut)
            {
                Deliver(place, in route, frame);
            }
        }

        heldBack.RemoveAll(held => !weather.On(held.Place).IsCut);
    }

    private Action InItsProcess(FrameArrives frame)
    {
        var process = cluster.Host(frame.Link.Peer).Process;
        return () => process?.Give(frame.Link with { Peer = frame.From }, frame.Packed);
    }

    private void Arrive(FrameArrives frame)
    {
        var to = cluster.Host(frame.Link.Peer);
        connections.NoteSent(
            frame.From,
            to.Node,
            frame.Link.Die,
            isAnswered: to.Kernel is { Runs: true } && !IsCut(to.Node, frame.From, frame.Link.Die)
        );
        if (to.Kernel is null)
        {
            return;
        }

        if (to.Process is { } process && connections.Knows(to.Node, frame.From, frame.Link.Die, frame.Connection))
        {
            process.Give(new LinkId(frame.From, frame.Link.Die, frame.Link.Transport), frame.Packed);
        }
        else if (
            to.Kernel is { Runs: true }
            && !connections.Expects(to.Node, frame.From, frame.Link.Die, frame.Connection)
        )
        {
            connections.Reset(frame.From, to.Node, frame.Link.Die, frame.Connection);
        }
    }

    private sealed class FrameArrives(Network network, NodeId from, LinkId link, int connection, PackedFrame packed)
        : Occurrence
    {
        public NodeId From => from;

        public LinkId Link => link;

        public int Connection => connection;

        public PackedFrame Packed => packed;

        public override void Happen() => network.Arrive(this);
    }
}
