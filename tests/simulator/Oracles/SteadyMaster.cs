using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, its other half: who leads a majority undisturbed goes on to lead, whatever becomes of the others and whatever is said of it.</summary>
/// <remarks>Each needless election costs an answer its time, and no other promise sees it.</remarks>
internal sealed class SteadyMaster : IOracle
{
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(5);

    private (NodeId Node, Term Term, TimeSpan Since)? leads;
    private TimeSpan lastBeat;
    private NodeSet heirs;
    private NodeSet ahead;
    private bool isElectionDue;

    public string Name => "L4";

    public Topic Sees => Topic.Persist | Topic.LeadSent | Topic.ReplySent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.TimeoutNow now } send }
                when now.Term == leads?.Term:
                heirs = heirs.With(send.Link.Peer);
                return null;
            case Sighting.Done
            {
                Effect: Effect.Send { Frame.Message: Message.Relayed { Inner: Message.TimeoutNow now } relayed }
            } when now.Term == leads?.Term:
                heirs = heirs.With(relayed.Destination);
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.HardState: { } state } }
                when heirs.Contains(sighting.Node)
                    && state.Vote?.Node == sighting.Node
                    && state.Term.CompareTo(leads?.Term ?? default) > 0:
                // An heir that dies or is cut off now keeps that term, and takes no beat of a lower one when it is back,
                // however much later: the election that was asked for is only put off till then.
                isElectionDue = true;
                return null;
            case Sighting.Started { State.HardState: var kept } when kept.Term.CompareTo(leads?.Term ?? default) > 0:
                // It stood in vain while this master stood still, and died then.
                ahead = ahead.With(sighting.Node);
                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: { } message } }
                when IsRefusal(sighting.Node, message):
                // It stood or voted in vain before others elected this master, and was away until now.
                isElectionDue = true;
                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }
                when leads is not { } before || beat.Term.CompareTo(before.Term) > 0:
                var reason = leads is { } last ? Judge(last, sighting, beat.Term, chronicle) : null;
                (leads, lastBeat) = ((sighting.Node, beat.Term, sighting.At), sighting.At);
                (heirs, ahead, isElectionDue) = (default, AheadOf(beat.Term, chronicle), false);
                return reason;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }
                when beat.Term == leads?.Term:
                lastBeat = sighting.At;
                return null;
            default:
                return null;
        }
    }

    /// <summary>Whose disks have a later term, and so take no beat of this one.</summary>
    private static NodeSet AheadOf(Term term, Chronicle chronicle) =>
        NodeSet
            .All(chronicle.Shape.NodeCount)
            .Nodes()
            .Where(node => chronicle.Disk(node)?.HardState.Term.CompareTo(term) > 0)
            .Aggregate(default(NodeSet), (some, node) => some.With(node));

    private bool IsRefusal(NodeId from, Message message) =>
        message switch
        {
            Message.Relayed relayed => IsRefusal(relayed.Origin, relayed.Inner),
            Message.AppendEntriesReply reply => ahead.Contains(from)
                && reply.Term.CompareTo(leads?.Term ?? default) > 0,
            _ => false,
        };

    private string? Judge(
        (NodeId Node, Term Term, TimeSpan Since) last,
        Sighting sighting,
        Term term,
        Chronicle chronicle
    )
    {
        var since = sighting.At - Steady;
        return
            last.Since < since
            && lastBeat > since
            && !isElectionDue
            && Calm.HoldsAround(last.Node, chronicle, since, sighting.At)
            ? $"{last.Node} led undisturbed in term {last.Term}, and {sighting.Node} leads in term {term}"
            : null;
    }
}
