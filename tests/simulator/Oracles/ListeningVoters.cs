using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G3 (b): the second voter that has heard nothing of a dead one has listened for the whole silence time. One that has just started has not.</summary>
internal sealed class ListeningVoters(ProtocolOptions options) : IOracle
{
    private readonly NodeTable<(TimeSpan At, NodeSet MetBy)> started = new();

    public string Name => "G";

    public Topic Sees => Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                started[sighting.Node] = (sighting.At, default);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp { Link.Peer: var peer } } }
                when started.TryGetValue(peer, out var process):
                started[peer] = (process.At, process.MetBy.With(sighting.Node));
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.GroupChanging({ Cause: GroupCause.Died, Voters.Count: > 1 } change)
                }
            }:
                return Judge(sighting, change);
            default:
                return null;
        }
    }

    private string? Judge(Sighting removes, EntryPayload.GroupChanged change) =>
        change.Voters.All(voter => voter.Node == removes.Node || IsNew(voter.Node, removes))
            ? $"G3: {removes.Node} removes {change.Changed.Node} as dead, and all other voters have only just started"
            : null;

    // Until it has met the new process, a master goes by what the one before has said.
    private bool IsNew(NodeId voter, Sighting removes) =>
        started.TryGetValue(voter, out var process)
        && process.MetBy.Contains(removes.Node)
        && removes.At - process.At < options.SilentAfter - Hearing.Blur;
}
