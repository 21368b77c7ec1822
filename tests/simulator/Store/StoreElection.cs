using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator.Store;

/// <summary>S1 on a store: each term goes to one process, only that one writes or acts as master in it, and terms only grow.</summary>
internal sealed class StoreElection : IOracle
{
    private readonly Dictionary<Term, NodeId> winners = [];
    private readonly HashSet<Term> led = [];
    private readonly Dictionary<NodeId, Term> storedTerms = [];
    private StoreHead? head;

    public string Name => "S1";

    public Topic Sees => Topic.Note | Topic.LeadSent | Topic.Done | Topic.Stored;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting switch
        {
            Sighting.Swapped swapped => Swapped(swapped),
            Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.RoleChanged { Role: RaftRole.Leader, Term: var term }
                }
            } => led.Add(term)
                ? Acts(sighting.Node, term)
                : $"{sighting.Node} becomes the second master of term {term}",
            Sighting.Done { Effect: Effect.Alarm alarm } => Acts(sighting.Node, alarm.Decision.Term),
            Sighting.Done { Effect: Effect.Send send } => send.ReportedBy(sighting.Node).Message switch
            {
                Message.AppendEntries beat => Acts(sighting.Node, beat.Term),
                Message.Answering answering => Acts(sighting.Node, answering.Term),
                Message.HandlerStart start => Acts(sighting.Node, start.Call.Term),
                _ => null,
            },
            Sighting.Stored { Write.HardState: { } state } => Stored(sighting.Node, state.Term),
            _ => null,
        };

    private string? Swapped(Sighting.Swapped swapped)
    {
        var (node, before, next) = (swapped.Node, head, swapped.Head);
        head = next;
        winners.TryAdd(next.Term, node);
        return next.Term.Value < before?.Term.Value
                ? $"{node} takes the store back from term {before.Term} to {next.Term}"
            : next.Term == before?.Term && next.Process != before.Process
                ? $"{node} gives term {next.Term} to a second process"
            : swapped.Entries.FirstOrDefault(entry => entry.Term != next.Term) is { } stale
                ? $"{node} writes entry {stale.Index} of term {stale.Term} in term {next.Term}"
            : Acts(node, next.Term);
    }

    private string? Acts(NodeId node, Term term) =>
        winners.TryGetValue(term, out var winner) && winner == node
            ? null
            : $"{node} acts as master in term {term}, which the store has not given to it";

    private string? Stored(NodeId node, Term term)
    {
        var before = storedTerms.GetValueOrDefault(node);
        storedTerms[node] = term;
        return term.Value < before.Value ? $"{node} goes back from term {before} to {term}" : null;
    }
}
