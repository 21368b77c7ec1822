using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L3: a voter that has stood in vain stands again within two election timeouts, then four, and never more than eight.</summary>
/// <remarks>Else a cluster that was long apart has no master for long after it is whole.</remarks>
internal sealed class BoundedBackoff(ProtocolOptions options) : IOracle
{
    // Those who have heard nobody since they stood, and have not stood still.
    private readonly NodeTable<(Instant StoodAt, Instant Wake)> alone = new();

    // By how often its process has stood at all: it has stood in vain no more often.
    private readonly NodeTable<int> doublings = new();

    // Of the step whose effects are seen.
    private Instant wake;

    public string Name => "L3";

    public Topic Sees => Topic.Taken | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        wake = (sighting as Sighting.Took)?.NextWake ?? wake;
        switch (sighting)
        {
            case Sighting.Took took
                when alone.Remove(took.Node, out var last)
                    && took.Now - Hearing.StoodStill <= last.Wake
                    && IsNoNews(took):
                alone[took.Node] = (last.StoodAt, took.NextWake);
                var timeouts = 1 << doublings[took.Node];
                return took.Now - last.StoodAt > (options.ElectionTimeoutMax * timeouts) + Hearing.StoodStill
                    ? $"{took.Node} has stood in vain, and not again within {timeouts} election timeouts"
                    : null;
            case Sighting.Decided
            {
                Effect: Effect.Note { Fact: Fact.RoleChanged { Role: RaftRole.PreCandidate } }
            } stands:
                alone[stands.Node] = (stands.Now, wake);
                doublings[stands.Node] = Math.Min(doublings[stands.Node] + 1, 3);
                return null;
            case Sighting.Started:
                doublings[sighting.Node] = 0;
                return null;
            case Sighting.Stopped or Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged } }:
                alone.Remove(sighting.Node);
                return null;
            default:
                return null;
        }
    }

    private static bool IsNoNews(Sighting.Took took) =>
        took.Input is Input.Woke or Input.LinkClosed or Input.LinkOpened
        || (took.Input as Input.Arrived)?.Link.Peer == took.Node;
}
