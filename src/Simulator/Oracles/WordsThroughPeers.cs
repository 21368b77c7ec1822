using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2, for words, where roads are cut: one that is caught leaves at once also for a voter to whom no road is up, through a peer that hears him.</summary>
/// <remarks>A connection into a silent cut stays open for a quarter of an hour, and is no road.</remarks>
internal sealed class WordsThroughPeers(ProtocolOptions options, OpenRoads roads, Hearing hearing) : IOracle
{
    // Whom a peer hears is judged by two clocks, one of which may have stood still.
    private readonly TimeSpan fresh = options.SilentAfter - (Hearing.Blur * 2);

    // Over any rail, in the place of the first one.
    private readonly RoadTable<Instant> toldAt = new();
    private Instant before;
    private readonly NodeTable<(ReportId Word, HashSet<NodeId> Awaited)> leaving = new();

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

                return leaving.Remove(took.Node, out var said) && said.Awaited.Count > 0
                    ? $"{took.Node} has no road to {said.Awaited.Min()}, and gives {said.Word} to nobody who hears him"
                    : null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.FrameDropped dropped } }:
                // Of a peer that is not let in: nobody has told anything.
                toldAt[sighting.Node, dropped.Link.Peer, default] = before;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.WordRaised raised } } decided:
                leaving[decided.Node] = (raised.Words.Id, Unreached(decided, chronicle));
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Send { Frame.Message: Message.Relayed { Inner: Message.Reporting reporting } relayed }
            } when leaving.TryGetValue(sighting.Node, out var word) && word.Word == reporting.Report.Id:
                word.Awaited.Remove(relayed.Destination);
                return null;
            default:
                return null;
        }
    }

    /// <summary>Voters to whom no road is up, and whom somebody hears to whom one is.</summary>
    private HashSet<NodeId> Unreached(Sighting.Decided decided, Chronicle chronicle)
    {
        var unreached = new HashSet<NodeId>();
        if (hearing.Of(decided.Node) is not { } here)
        {
            return unreached;
        }

        foreach (var (voter, _) in chronicle.Groups.Of(decided.Node))
        {
            if (
                voter != decided.Node
                && !roads.HasRoad(decided.Node, voter, decided.At)
                && here.Told.All.Any(told =>
                    told.Node != voter
                    && here.Ran - told.Value.At <= fresh
                    && decided.Now - toldAt[decided.Node, told.Node, default] <= fresh
                    && roads.HasRoad(decided.Node, told.Node, decided.At)
                    && Hears(told.Value.Vector, voter)
                )
            )
            {
                unreached.Add(voter);
            }
        }

        return unreached;
    }

    private bool Hears(EquatableArray<Heard> vector, NodeId node) =>
        vector.Any(said => said.Node == node && said.AgoMs >= 0 && said.AgoMs <= options.SilentAfter.TotalMilliseconds);
}
