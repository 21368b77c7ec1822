using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2, for words, where roads are cut: one that is caught leaves at once also for a voter to whom no road is up, through a peer that hears him; and so
/// does its answer for the witness. So do wishes, calls of handlers and what answers them.</summary>
/// <remarks>A connection into a silent cut stays open for a quarter of an hour, and is no road.</remarks>
internal sealed class WordsThroughPeers(ProtocolOptions options, OpenRoads roads, Hearing hearing) : IOracle
{
    // Whom a peer hears is judged by two clocks, one of which may have stood still.
    private readonly TimeSpan fresh = options.SilentAfter - (Hearing.Blur * 2);

    // Over any rail, in the place of the first one.
    private readonly RoadTable<Instant> toldAt = new();
    private Instant before;

    // In this step: words and their answers by their id, errands as they are.
    private readonly NodeTable<HashSet<(object What, NodeId To)>> leaving = new();

    public string Name => "L2";

    public IReadOnlyList<IRegister> Reads { get; } = [roads, hearing];

    public Topic Sees => Topic.Step | Topic.BeatTaken | Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started or Sighting.Stopped:
                leaving.Remove(sighting.Node);
                return null;
            case Sighting.Took took:
                if (took.Input is Input.Arrived arrived)
                {
                    ref var told = ref toldAt[took.Node, arrived.Link.Peer, default];
                    before = told;
                    told = arrived.Frame.Message is Message.Heartbeat ? took.Now : told;
                }

                return leaving.Remove(took.Node, out var left) && left.Count > 0 ? Lost(took.Node, left.First()) : null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped dropped } }:
                // Of a peer that is not let in: nobody has told anything.
                toldAt[sighting.Node, dropped.Link.Peer, default] = before;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.WordRaised raised } } decided:
                foreach (var (voter, _) in chronicle.Groups.Of(decided.Node))
                {
                    Await(decided, raised.Words.Id, voter);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.AnswerSent answer } } decided:
                Await(decided, answer.Report, answer.Report.Witness);
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Relayed relayed } }:
                var about =
                    (relayed.Inner as Message.Reporting)?.Report.Id ?? (relayed.Inner as Message.Answering)?.Report;
                leaving
                    .GetValueOrDefault(sighting.Node)
                    ?.Remove(((object?)about ?? relayed.Inner, relayed.Destination));
                return null;
            case Sighting.Decided { Effect: Effect.Send send } decided when IsErrand(send.Frame.Message):
                Await(decided, send.Frame.Message, send.Link.Peer);
                return null;
            default:
                return null;
        }
    }

    private static string Lost(NodeId node, (object What, NodeId To) lost)
    {
        var what = lost.What switch
        {
            ReportId word => word.Witness == node ? $"{word}" : $"the answer to {word}",
            var errand => $"its {errand.GetType().Name}",
        };
        return $"{node} has no road to {lost.To}, and gives {what} to nobody who hears him";
    }

    private static bool IsErrand(Message message) =>
        message
            is Message.Asking
                or Message.Granting
                or Message.HandlerStart
                or Message.HandlerAnswer
                or Message.Releasing;

    private void Await(Sighting.Decided decided, object what, NodeId to)
    {
        if (IsOnlyBehindAPeer(decided, to))
        {
            (leaving[decided.Node] = leaving.GetValueOrDefault(decided.Node) ?? []).Add((what, to));
        }
    }

    /// <summary>No road to it is up, and somebody hears it to whom one is.</summary>
    private bool IsOnlyBehindAPeer(Sighting.Decided decided, NodeId node) =>
        node != decided.Node
        && !roads.HasRoad(decided.Node, node, decided.At)
        && hearing.Of(decided.Node) is { } here
        && here.Told.All.Any(told =>
            told.Node != node
            && here.Ran - told.Value.At <= fresh
            && decided.Now - toldAt[decided.Node, told.Node, default] <= fresh
            && roads.HasRoad(decided.Node, told.Node, decided.At)
            && Hears(told.Value.Vector, node)
        );

    private bool Hears(EquatableArray<Heard> vector, NodeId node) =>
        vector.Any(said => said.Node == node && said.AgoMs >= 0 && said.AgoMs <= options.SilentAfter.TotalMilliseconds);
}
