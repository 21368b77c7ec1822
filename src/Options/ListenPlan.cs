using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>Where this node is to listen: at the topology's addresses, unless the options say otherwise for a DIE.</summary>
public sealed class ListenPlan(IReadOnlyList<ListenSetting> given, bool isInsecure)
{
    /// <summary>Its peers decide which local address a host name stands for.</summary>
    public Topology? Topology { get; init; }

    /// <summary>The addresses of this node by one topology, resolved, die0 first; what is wrong with them goes to <paramref name="problems"/>.</summary>
    public ImmutableArray<HostPort> For(TopologyNode node, List<string> problems)
    {
        var listen = Configured(node);
        problems.AddRange(
            given
                .Where(one => one.Die.Value >= listen.Length)
                .Select(one => $"listen names die {one.Die.Value}, which {node.Name} does not have")
        );
        for (var die = 0; die < listen.Length; die++)
        {
            var unresolved = ListenAddress.Resolve(Topology, node, die, listen[die], out listen[die]);
            if ((unresolved ?? FaultOf(node, listen[die], listen[..die])?.ToString()) is { } problem)
            {
                problems.Add(problem);
            }
        }

        return [.. listen];
    }

    /// <summary>Why this node may not listen there; null: it may.</summary>
    public string? WhyNot(TopologyNode node, HostPort address) =>
        address.IsName ? $"{address} is not resolved" : FaultOf(node, address, [])?.ToString();

    /// <summary>Adds the worst fault of these nodes' addresses, without resolving any.</summary>
    /// <param name="canResolve"><see cref="For"/> follows, and judges host names by their addresses.</param>
    public void Check(OptionValues values, IEnumerable<TopologyNode> nodes, bool canResolve)
    {
        var faults =
            from node in nodes
            let listen = Configured(node)
            from rail in listen.Index()
            where !(canResolve && rail.Item.IsName)
            let fault = FaultOf(node, rail.Item, listen[..rail.Index])
            where fault is not null
            orderby TopologyRule.Of(fault!.Code).Severity descending
            select (fault, Overriding(rail.Index)?.Address.At);
        if (faults.FirstOrDefault() is ({ } worst, var at))
        {
            values.Add(at ?? values.PlaceOf(CoreOptions.Node), worst.Code, worst.Found, worst.Expected, worst.Advice);
        }
    }

    private ListenSetting? Overriding(int die) => given.LastOrDefault(one => one.Die.Value == die);

    private HostPort[] Configured(TopologyNode node) =>
        [.. node.Dies.Select((die, index) => Overriding(index)?.Address.Value ?? die.Grpc)];

    private Fault? FaultOf(TopologyNode node, HostPort address, HostPort[] earlier)
    {
        var found = $"{node.Name} would listen on {address}";
        return address switch
        {
            { IsLinkLocal: true } => new(
                Option,
                $"{found}, a link-local address",
                "a routable address",
                "use another address of the node"
            ),
            _ when earlier.Contains(address) => new(Option, $"{found} twice", "one address per rail", "correct listen"),
            { IsLoopback: false } when !isInsecure => new(
                NeedsFlag,
                $"{found} without TLS",
                "tls or insecure, unless the address is loopback",
                "set up TLS with rasctl init, or use --insecure on a trusted network"
            ),
            { IsName: true, IsLoopback: false } => new(
                CheckOnNode,
                found,
                "a name that resolves to the node itself",
                null
            ),
            _ => null,
        };
    }

    private sealed record Fault(TopologyProblemCode Code, string Found, string Expected, string? Advice)
    {
        public override string ToString() => $"{Found}; expected {Expected}; {Advice}";
    }
}
