using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R5: halves that were recovered apart do not let each other in. Each has committed what the other never will.</summary>
internal sealed class SeparateHalves : IOracle
{
    private readonly RouteTable<Message.Hello> heard = new();
    private readonly NodeTable<EquatableArray<RecoveryMark>> reported = new();

    public string Name => "R5";

    public Topic Sees => Topic.HelloTaken | Topic.HelloDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                reported.Remove(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Hello own } }:
                reported[sighting.Node] = own.Recoveries;
                return null;
            case Sighting.Took { Hello: { } hello, Input: Input.Arrived arrived }:
                heard[sighting.Node, arrived.Link] = hello;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }
                when IsApart(sighting.Node, up.Link):
                return $"{sighting.Node} lets {up.Link.Peer} in, which tells of another recovery than its own";
            default:
                return null;
        }
    }

    private bool IsApart(NodeId node, LinkId link) =>
        heard[node, link] is { } hello
        && hello.Recoveries.Zip(reported.GetValueOrDefault(node)).Any(static both => both.First != both.Second);
}
