using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9 while the timing changes: nobody is called silent whom the master, or a peer that has just said so, has heard within the silence time that he goes by himself.</summary>
internal sealed class SlowerPeers(Hearing hearing) : IOracle
{
    // What was said within this is fresh by every rhythm.
    private static readonly TimeSpan JustNow = TimeSpan.FromMilliseconds(100);

    private readonly ProcessTable<Agent> agents = new(static started => new Agent(started.SilentAfter));

    public string Name => "S9";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (agents.See(sighting) is null || sighting is not Sighting.Decided decided)
        {
            return null;
        }

        if (
            decided.Effect is Effect.Note { Diagnostic: DiagnosticEvent.LinkUp up }
            && agents.Of(up.Link.Peer) is { } peer
        )
        {
            peer.LinkedBy[sighting.Node] = chronicle.Run(sighting.Node);
        }

        if (decided.Effect is not Effect.Persist persist || !chronicle.IsMaster(sighting.Node))
        {
            return null;
        }

        foreach (var entry in persist.Write.Append)
        {
            if (
                FalseSilence.SilentBy(entry, chronicle) is { } victim
                && agents.Of(victim) is { } agent
                && agent.LinkedBy.GetValueOrDefault(sighting.Node) == chronicle.Run(sighting.Node)
                && hearing.Of(sighting.Node) is { } ears
                && HeardAgo(ears, victim, chronicle) is { } ago
                && ago < agent.SilentAfter - Hearing.Blur
            )
            {
                return FormattableString.Invariant(
                    $"{sighting.Node} calls {victim} silent, whom it or a peer heard {ago.TotalMilliseconds:0} ms ago, and whose silence time is {agent.SilentAfter.TotalMilliseconds:0} ms"
                );
            }
        }

        return null;
    }

    private static TimeSpan? HeardAgo(Hearing.Ears ears, NodeId victim, Chronicle chronicle)
    {
        var least = ears.HeardAgo(victim);
        foreach (var (peer, (at, vector)) in ears.Vectors.All)
        {
            if (peer != victim && !chronicle.Topologies.IsOut(peer) && ears.Ran - at <= JustNow)
            {
                least = vector
                    .Where(heard => heard.Node == victim && heard.AgoMs >= 0)
                    .Select(static heard => (TimeSpan?)TimeSpan.FromMilliseconds(heard.AgoMs))
                    .Append(least)
                    .Min();
            }
        }

        return least;
    }

    private sealed record Agent(TimeSpan SilentAfter)
    {
        /// <summary>The run of each peer that has let this process in.</summary>
        public NodeTable<int?> LinkedBy { get; } = new();
    }
}
