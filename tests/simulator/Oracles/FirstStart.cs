using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>B3: a cluster is founded only where more than half of the map is heard, and all of its control nodes unless somebody orders it;
/// and not beside a peer that has named one. Nobody is told of it before it is on disk.</summary>
/// <remarks>The others may have the log of a cluster that these have lost: then there would be two.</remarks>
internal sealed class FirstStart(ProtocolOptions options, Hearing hearing) : IOracle
{
    // Whoever has gone is heard for so long. When a process stood still is known as well as it beats.
    private readonly TimeSpan heardFor = options.SilentAfter + options.HeartbeatEvery + (Hearing.Blur * 2);

    // When each link has gone, by the time in which its process ran; null: it is up.
    private readonly ProcessTable<Dictionary<LinkId, TimeSpan?>> links = new(static _ => []);

    // Whether the last hello on each road has named a cluster.
    private readonly RouteTable<bool> namesCluster = new();

    public string Name => "B3";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.HelloTaken | Topic.Persist | Topic.Note | Topic.FrameSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (links.See(sighting) is not { } known || hearing.Of(sighting.Node) is not { Ran: var now })
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Hello: { } hello, Input: Input.Arrived arrived }:
                namesCluster[sighting.Node, arrived.Link] = !hello.Cluster.IsNone;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }:
                known[up.Link] = null;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkDown down } }
                when known.ContainsKey(down.Link):
                known[down.Link] = now;
                return null;
            case Sighting.Decided { Effect: Effect.Persist }:
                return Judge(sighting.Node, now, known, chronicle);
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.Adopt } }
                when chronicle.Disk(sighting.Node) is { HardState.Cluster.IsNone: true }:
                return $"{sighting.Node} tells of a founding that is not on its disk";
            default:
                return null;
        }
    }

    private string? Judge(
        NodeId bootstrapper,
        TimeSpan now,
        Dictionary<LinkId, TimeSpan?> known,
        Chronicle chronicle
    ) =>
        chronicle
            .Groups.Fresh.Select(entry => entry.Payload)
            .OfType<EntryPayload.Bootstrapped>()
            .Select(bootstrapped => Judge(bootstrapper, now, bootstrapped, known, chronicle.Shape.Topology))
            .FirstOrDefault(reason => reason is not null);

    private string? Judge(
        NodeId bootstrapper,
        TimeSpan now,
        EntryPayload.Bootstrapped bootstrapped,
        Dictionary<LinkId, TimeSpan?> known,
        Topology topology
    )
    {
        if (known.Any(link => link.Value is null && namesCluster[bootstrapper, link.Key]))
        {
            return $"{bootstrapper} founds a cluster beside a peer that has one";
        }

        var here = known
            .Where(link => link.Value is not { } gone || now - gone <= heardFor)
            .Select(link => link.Key.Peer)
            .Append(bootstrapper)
            .ToHashSet();
        var missing = topology.ControlGroup.Where(control => !here.Contains(control)).ToArray();
        return here.Count * 2 <= topology.Nodes.Length
                ? $"{bootstrapper} founds a cluster, and hears {here.Count} of {topology.Nodes.Length} nodes"
            : bootstrapped.Audit is null && missing.Length > 0
                ? $"{bootstrapper} founds a cluster without {string.Join(' ', missing)}, and nobody has ordered it"
            : null;
    }
}
