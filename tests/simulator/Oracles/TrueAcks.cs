using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2: a link acknowledges what came over it, all of it and nothing else. By this a lost frame is known and takes another road.</summary>
internal sealed class TrueAcks : IOracle
{
    private const int Bits = 64;

    private readonly RouteTable<Came> came = new();

    // The highest number that the present process has given.
    private readonly RouteTable<ulong> numbered = new();
    private readonly (LinkId Link, Came Before)?[] newest = new (LinkId, Came)?[Limits.NodeCountMax];

    public string Name => "L2";

    public Topic Sees => Topic.Arrived | Topic.InputTaken | Topic.Sent | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Send send }:
                return Count(sighting.Node, send) ?? Judge(sighting.Node, send);
            case Sighting.Took { Input: Input.Arrived arrived }:
                Take(sighting.Node, arrived);
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.FrameDropped { Reason: not "from a different cluster or recovery" }
                }
            } when newest[sighting.Node.Value] is var (link, before):
                // Of a peer that is not let in: nothing is owed for it. What is only not listened to has come.
                came[sighting.Node, link] = before;
                return null;
            case Sighting.Took { Input: Input.LinkClosed closed }:
                came[sighting.Node, closed.Link] = default;
                return null;
            case Sighting.Decided { Effect: Effect.CloseLink close }:
                came[sighting.Node, close.Link] = default;
                return null;
            case Sighting.Decided { Effect: Effect.TopologyTaken taken }:
                Keep(sighting.Node, taken.Links, chronicle);
                return null;
            case Sighting.Started:
                came.Clear(sighting.Node);
                numbered.Clear(sighting.Node);
                return null;
            default:
                return null;
        }
    }

    private void Keep(NodeId node, EquatableArray<LinkId> links, Chronicle chronicle)
    {
        foreach (
            var die in chronicle.Shape.Topology.Nodes.SelectMany(peer => peer.Dies.Select(die => (peer.Id, die.Die)))
        )
        {
            var link = new LinkId(die.Id, die.Die, TransportKind.Grpc);
            if (!links.Contains(link))
            {
                came[node, link] = default;
            }
        }
    }

    private void Take(NodeId node, Input.Arrived arrived)
    {
        ref var route = ref came[node, arrived.Link];
        newest[node.Value] = (arrived.Link, route);
        if (arrived.Frame.Message is Message.Hello hello)
        {
            // With another process both count anew.
            route = route.Process == hello.Nonce ? route : new Came(hello.Nonce, 0, 0, 0);
        }
        else if (arrived.Frame.Sequence > 0)
        {
            route = route.With(arrived.Frame.Sequence);
        }
    }

    // Else an acknowledgement could be for either of two frames.
    private string? Count(NodeId node, Effect.Send send)
    {
        ref var highest = ref numbered[node, send.Link];
        var isGiven = send.Frame.Sequence > 0 && send.Frame.Sequence <= highest;
        highest = Math.Max(highest, send.Frame.Sequence);
        return isGiven ? $"{node} gives number {send.Frame.Sequence} of {send.Link} a second time" : null;
    }

    private string? Judge(NodeId node, Effect.Send send)
    {
        var route = came[node, send.Link];
        var frame = send.Frame;
        if (route.Highest > 0 && frame.AckHighest > route.Highest)
        {
            return $"{node} acknowledges frame {frame.AckHighest} of {send.Link}, and {route.Highest} is the highest that has come";
        }

        if (route.Highest == 0 || route.Highest != frame.AckHighest)
        {
            return null;
        }

        var known = Math.Min(route.Highest - route.First, Bits - 1);
        var wrong = (frame.AckBits ^ (route.Below >> 1)) & ((1UL << (int)known) - 1);
        if (wrong == 0)
        {
            return null;
        }

        var number = route.Highest - 1 - (ulong)System.Numerics.BitOperations.TrailingZeroCount(wrong);
        return (route.Below >> (int)(route.Highest - number) & 1) != 0
            ? $"{node} does not acknowledge frame {number} of {send.Link}, which has come"
            : $"{node} acknowledges frame {number} of {send.Link}, which has not come";
    }

    /// <param name="Process">The peer's, by its last hello.</param>
    /// <param name="First">From here on it is known what came.</param>
    /// <param name="Below">Bit k: so many below the highest has come.</param>
    private readonly record struct Came(ulong Process, ulong First, ulong Highest, ulong Below)
    {
        public Came With(ulong number) =>
            Highest == 0 ? new Came(Process, number, number, 1)
            : number > Highest
                ? this with
                {
                    Highest = number,
                    Below = (number - Highest < Bits ? Below << (int)(number - Highest) : 0) | 1,
                }
            : Highest - number < Bits ? this with { Below = Below | (1UL << (int)(Highest - number)) }
            : this;
    }
}
