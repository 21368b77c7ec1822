using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S3 for people: who is told that a wish is granted finds it in the committed log; and whoever may be stopped has no seat any more.</summary>
internal sealed class TrueGrants : IOracle
{
    private readonly Dictionary<(NodeId Node, ulong Nonce), (EntryPayload Proposal, LogIndex Committed)> asked = [];
    private readonly Dictionary<NodeId, Term> terms = [];

    public string Name => "S3";

    public Topic Sees => Topic.InputTaken | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Asked ask }:
                asked[(sighting.Node, ask.Nonce)] = (ask.Proposal, chronicle.Log.Last);
                return null;
            case Sighting.Decided { Effect: Effect.Granted granted }
                when asked.Remove((sighting.Node, granted.Nonce), out var then) && granted.Refusal.Length == 0:
                var proposal = then.Proposal;
                return !IsCommitted(proposal, sighting.Node, chronicle) && !WasSo(proposal, then.Committed, chronicle)
                        ? $"{sighting.Node} says that {proposal.GetType().Name} is done, which is not committed"
                    : proposal is EntryPayload.StopPlanned { IsOff: false } stop
                    && HasVote(stop.Node, sighting, chronicle)
                        ? $"{sighting.Node} says that {stop.Node} may be stopped, which has a seat by the log of {sighting.Node}"
                    : proposal is EntryPayload.StopPlanned { IsOff: false } plan
                    && IsTakenBack(plan.Node, sighting.Node, chronicle)
                        ? $"{sighting.Node} says that {plan.Node} may be stopped, and has appended that this is taken back"
                    : null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged changed } }:
                terms[sighting.Node] = changed.Term;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.MasterChanged changed } }:
                terms[sighting.Node] = changed.Term;
                return null;
            case Sighting.Started started:
                terms[sighting.Node] = started.State.HardState.Term;
                return null;
            default:
                return null;
        }
    }

    private bool IsCommitted(EntryPayload proposal, NodeId node, Chronicle chronicle) =>
        proposal switch
        {
            // Nothing was planned: there is nothing to take back.
            EntryPayload.StopPlanned { IsOff: true } => true,
            // It may never have been declared, or be so again by now.
            EntryPayload.HandlerDropped dropped => Has<EntryPayload.HandlerDropped>(chronicle, reported =>
                reported == dropped
            ) || !chronicle.Log.HandlersAt(chronicle.CommitIndex(node)).ContainsKey(dropped.Name),
            EntryPayload.TopologyChanged change => Has<EntryPayload.TopologyChanged>(chronicle, reported =>
                reported.Text == change.Text && reported.Audit == change.Audit
            ),
            // Be it by somebody else, and for another reason.
            EntryPayload.Closed closed => chronicle.Log.Find(closed.Incident) is { } incident
                && (incident.Closed is not null || !incident.Opened.Kind.IsFatal()),
            // Only a later term shows that somebody else leads.
            EntryPayload.HandoverAsked => chronicle
                .Log.From(default)
                .Any(entry => entry.Payload == proposal && terms.GetValueOrDefault(node).CompareTo(entry.Term) > 0),
            _ => Has<EntryPayload>(chronicle, reported => reported == proposal),
        };

    // The grant may be on its way while somebody else declares the handler: the drop was first then.
    private static bool WasSo(EntryPayload proposal, LogIndex whenAsked, Chronicle chronicle) =>
        proposal is EntryPayload.HandlerDropped dropped
        && !chronicle.Log.HandlersAt(whenAsked).ContainsKey(dropped.Name);

    // Committed, or given back by an undo that is only appended.
    private static bool HasVote(NodeId node, Sighting granted, Chronicle chronicle) =>
        (chronicle.IsMaster(granted.Node) && chronicle.Groups.Of(granted.Node).Any(voter => voter.Node == node))
        || chronicle
            .Log.UpTo(chronicle.CommitIndex(granted.Node))
            .Select(GroupHistory.VotersOf)
            .LastOrDefault(voters => voters is not null)
            ?.Any(voter => voter.Node == node) == true;

    // A master's own entries stay in its log, whatever its disk is yet to write. The next one may commit them, and give a seat to who is being switched off.
    private bool IsTakenBack(NodeId node, NodeId master, Chronicle chronicle) =>
        chronicle.IsMaster(master)
        && terms.GetValueOrDefault(master) == chronicle.MasterTerm
        && chronicle.Disk(master) is { } disk
        && disk.Read(default)
            .Entries.Any(entry =>
                entry.Term == chronicle.MasterTerm
                && entry.Index.CompareTo(chronicle.CommitIndex(master)) > 0
                && entry.Payload is EntryPayload.StopPlanned { IsOff: true } back
                && back.Node == node
            );

    private static bool Has<T>(Chronicle chronicle, Func<T, bool> isIt)
        where T : EntryPayload =>
        chronicle.Log.From(default).Any(entry => entry.Payload is T reported && isIt(reported));
}
