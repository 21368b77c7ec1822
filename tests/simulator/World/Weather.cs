using ClusterRas.Fabric;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.World;

/// <summary>What the network does to frames now, per directed road, as the active faults say.</summary>
internal sealed class Weather(Shape shape)
{
    private readonly List<Fault.Cut> cuts = [];
    private readonly List<Fault.Noise> noises = [];
    private readonly Route[] routes = NewRoutes(shape);

    public int RouteCount => routes.Length;

    public int PlaceOf(NodeId from, NodeId to, Die die) =>
        (((from.Value * shape.NodeCount) + to.Value) * shape.DieCount) + die.Value;

    public ref readonly Route On(int place) => ref routes[place];

    public bool IsCut(NodeId from, NodeId to, Die die) => routes[PlaceOf(from, to, die)].IsCut;

    public void Begin(Fault.Cut cut)
    {
        cuts.Add(cut);
        Refresh();
    }

    public void Begin(Fault.Noise noise)
    {
        noises.Add(noise);
        Refresh();
    }

    /// <summary>This fault is over.</summary>
    public void End(Fault fault)
    {
        if (cuts.RemoveAll(c => ReferenceEquals(c, fault)) + noises.RemoveAll(n => ReferenceEquals(n, fault)) > 0)
        {
            Refresh();
        }
    }

    private static Route[] NewRoutes(Shape shape) => new Route[shape.NodeCount * shape.NodeCount * shape.DieCount];

    private void Refresh()
    {
        foreach (var from in NodeSet.All(shape.NodeCount).Nodes())
        {
            foreach (var to in NodeSet.All(shape.NodeCount).Nodes())
            {
                for (var die = 0; die < shape.DieCount; die++)
                {
                    routes[PlaceOf(from, to, new Die(die))] = RouteBetween(from, to, new Die(die));
                }
            }
        }
    }

    private Route RouteBetween(NodeId from, NodeId to, Die die)
    {
        var route = default(Route);
        foreach (var cut in cuts.Where(cut => cut.Covers(from, to, die)))
        {
            route = route with { IsCut = true, Holds = cut.Holds };
        }

        foreach (var noise in noises.Where(noise => noise.Covers(from, to, die)))
        {
            route = route with
            {
                LossPermille = Math.Max(route.LossPermille, noise.LossPermille),
                DoublePermille = Math.Max(route.DoublePermille, noise.DoublePermille),
                OvertakePermille = Math.Max(route.OvertakePermille, noise.OvertakePermille),
                DelayMore =
                    noise.QueueOf is null && noise.DelayMax > route.DelayMore ? noise.DelayMax : route.DelayMore,
                Queue = noise.QueueOf is null ? route.Queue : noise,
                CorruptPermille = Math.Max(route.CorruptPermille, noise.CorruptPermille),
                TruncatePermille = Math.Max(route.TruncatePermille, noise.TruncatePermille),
                Copies = Math.Max(route.Copies, noise.Copies),
            };
        }

        return route;
    }

    /// <summary>The state of one directed road.</summary>
    internal readonly record struct Route(
        bool IsCut,
        bool Holds,
        int LossPermille,
        int DoublePermille,
        int OvertakePermille,
        TimeSpan DelayMore,
        int CorruptPermille,
        int TruncatePermille,
        int Copies,
        Fault.Noise? Queue
    );
}
