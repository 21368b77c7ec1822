using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1: a handler is not started on a machine whose death is in the log while its master knows it to be on a sound one.</summary>
/// <remarks>It would end with that machine, and one that may not run twice is then started nowhere else.</remarks>
internal sealed class SoundPlaces(ProtocolOptions options, OpenRoads roads, Hearing hearing) : IOracle
{
    // It is said each two seconds.
    private static readonly TimeSpan SaidWithin = TimeSpan.FromSeconds(2.5);

    private readonly NodeTable<(EquatableArray<string> Names, TimeSpan Since)> connected = new();
    private readonly ProcessTable<Master> masters = new(static _ => new Master());

    public string Name => "H";

    public IReadOnlyList<IRegister> Reads { get; } = [roads, hearing];

    public Topic Sees =>
        Topic.FrameTaken | Topic.InputTaken | Topic.FrameDecided | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (masters.See(sighting) is not { } master)
        {
            connected.Remove(sighting.Node);
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.HandlersPresent now }:
                connected[sighting.Node] = (now.Names, sighting.At);
                return null;
            case Sighting.Took { Input: Input.Arrived arrived, IsVoid: false }
                when master.IsReady && arrived.HeardBy(sighting.Node) is (Message.Presence presence, var from):
                master.Said[from] = (presence.Handlers, sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged or Fact.Paused } }:
                master.Said.Clear();
                master.IsReady = false;
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                master.IsReady = chronicle.IsMaster(sighting.Node) && chronicle.Log.HasTerm(chronicle.MasterTerm);
                return null;
            case Sighting.Decided decided when decided.Effect.CallBy(decided.Node) is { } call:
                var place = decided.Effect is Effect.Send send ? send.SaidBy(decided.Node).To : decided.Node;
                // Only the first start chooses: the others are said again, or follow one that found nobody.
                return
                    master.Started.Add((call.Incident, call.Handler))
                    && master.IsReady
                    && call.Term == chronicle.MasterTerm
                    ? Judge(decided, call, place, master, chronicle)
                    : null;
            default:
                return null;
        }
    }

    private string? Judge(Sighting starts, HandlerCall call, NodeId place, Master master, Chronicle chronicle)
    {
        if (!Open(place, chronicle).Any(story => story.Opened.Kind.IsFatal() && !story.IsDrill))
        {
            return null;
        }

        foreach (var (node, said) in master.Said)
        {
            if (
                said.Names.Contains(call.Handler)
                && starts.At - said.At < SaidWithin
                && connected.TryGetValue(node, out var there)
                && there.Names.Contains(call.Handler)
                && there.Since < said.At
                && roads.HasRoad(starts.Node, node, said.At)
                && hearing.Of(starts.Node)?.HeardAgo(node) < options.SuspectAfter
                && !Open(node, chronicle).Any()
                && !chronicle.Maps.WasOut(node)
            )
            {
                return $"H1: {call.Handler} is started for incident {call.Incident} at {place}, which is dying, and {node} has it, too";
            }
        }

        return null;
    }

    private static IEnumerable<IncidentStory> Open(NodeId victim, Chronicle chronicle) =>
        chronicle.Log.Incidents.Where(story => story.IsOpenClaim && story.Opened.Victim == victim);

    private sealed class Master
    {
        /// <summary>It leads, and has committed in its term.</summary>
        public bool IsReady { get; set; }

        /// <summary>What the others have said of their handlers since, and when.</summary>
        public Dictionary<NodeId, (EquatableArray<string> Names, TimeSpan At)> Said { get; } = [];

        public HashSet<(IncidentId Incident, string Handler)> Started { get; } = [];
    }
}
