using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L3 for people, while a fault lasts: a node that is not reached on one of its rails is not called up for long, and an agent that is
/// heard on one is not called down.</summary>
/// <remarks>At the end all is mended; who looks at a dead rail looks before that.</remarks>
internal sealed class KnownHealth(ProtocolOptions options, OpenRoutes routes, Hearing hearing) : IOracle
{
    // It is told each two seconds, and a rail may have been heard until it went down.
    private readonly TimeSpan reportedWithin = TimeSpan.FromSeconds(2.5) + options.RailSilentAfter;
    private readonly RouteTable<TimeSpan?> downSince = new();
    private readonly Dictionary<(NodeId By, int Run, NodeId Node), NodeHealth> reported = [];

    public string Name => "L3";

    public IReadOnlyList<IRegister> Reads { get; } = [routes, hearing];

    public Topic Sees => Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                downSince.Clear(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.HealthChanged changed } }:
                reported[(sighting.Node, chronicle.Run(sighting.Node), changed.Node)] = changed.Health;
                return
                    changed.Health == NodeHealth.AgentDown
                    && routes.HasRoute(sighting.Node, changed.Node, sighting.At)
                    && hearing.Of(sighting.Node)?.HeardAgo(changed.Node) < options.SuspectAfter
                    ? $"{sighting.Node} calls the agent of {changed.Node} down, and hears it on a rail that is up"
                    : null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkDown down } }:
                downSince[sighting.Node, down.Link] = hearing.Of(sighting.Node)?.Ran;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up } }:
                var since = downSince[sighting.Node, up.Link];
                downSince[sighting.Node, up.Link] = null;
                return since is { } at ? Judge(sighting.Node, up.Link, at, chronicle) : null;
            default:
                return null;
        }
    }

    // As it comes up again: whatever was told last was told while it was down. Who leaves the map is told of no more.
    private string? Judge(NodeId node, LinkId link, TimeSpan since, Chronicle chronicle) =>
        hearing.Of(node)?.Ran - since > reportedWithin
        && reported.GetValueOrDefault((node, chronicle.Run(node), link.Peer)) == NodeHealth.Up
        && chronicle.Topologies.Newest is null
            ? FormattableString.Invariant(
                $"{node} calls {link.Peer} up, and {link} was down for {(hearing.Of(node)!.Ran - since).TotalSeconds:0.0} s"
            )
            : null;
}
