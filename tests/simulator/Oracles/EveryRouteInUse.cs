using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2: long after the last fault every road between two running nodes carries beats again; nothing is blocked for ever.</summary>
internal sealed class EveryRouteInUse(ProtocolOptions options) : IOracle
{
    // As long as ever for beats that are as fast as ever, or faster.
    private readonly TimeSpan lately = TimeSpan.FromSeconds(Math.Max(2, options.HeartbeatEvery.TotalSeconds * 6));
    private readonly RouteTable<TimeSpan?> heard = new();
    private readonly Dictionary<NodeId, TimeSpan> startedAt = [];
    private readonly Dictionary<(NodeId At, LinkId Link), TimeSpan> suspectSince = [];

    public string Name => "L2";

    public Topic Sees => Topic.BeatTaken | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                startedAt[sighting.Node] = sighting.At;
                Forget(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkSuspect suspect } }:
                suspectSince.TryAdd((sighting.Node, suspect.Link), sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkRecovered sound } }:
                suspectSince.Remove((sighting.Node, sound.Link));
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkDown down } }:
                suspectSince.Remove((sighting.Node, down.Link));
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }:
                suspectSince.Remove((sighting.Node, up.Link));
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Heartbeat } arrived }:
                heard[sighting.Node, arrived.Link] = sighting.At;
                return null;
            case Sighting.Settled settled:
                return Judge(settled, chronicle);
            default:
                return null;
        }
    }

    private void Forget(NodeId node)
    {
        foreach (var route in suspectSince.Keys.Where(route => route.At == node).ToArray())
        {
            suspectSince.Remove(route);
        }
    }

    private string? Judge(Sighting.Settled settled, Chronicle chronicle)
    {
        // Who has only just started dials by its back-off. Who is behind with the map has roads by an older one, until there is a
        // master again; where there can be one, OneTopology wants the newest of everybody.
        var running = settled
            .Running.Nodes()
            .Where(node => startedAt[node] < settled.At - (lately * 2) && chronicle.Topologies.IsUpToDate(node))
            .ToArray();
        foreach (var one in running)
        {
            foreach (var other in running.Where(other => other != one))
            {
                foreach (var die in chronicle.Shape.Topology[one].Dies)
                {
                    if (heard[one, other, die.Die] is not { } at || at < settled.At - lately)
                    {
                        return $"{one} has not heard {other} on {die.Die} for {lately.TotalSeconds} s, and nothing is in the way";
                    }

                    if (
                        suspectSince.TryGetValue((one, new LinkId(other, die.Die, TransportKind.Grpc)), out var since)
                        && since < settled.At - lately
                    )
                    {
                        return $"{one} has suspected its road to {other} on {die.Die} since {since.TotalSeconds} s, and nothing is in the way";
                    }
                }
            }
        }

        return null;
    }
}
