using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9, its other half: a suspicion is refuted by an answer to its own question, not by one that was given before it; and who has answered
/// is no suspect until it is missed anew.</summary>
/// <remarks>Else a machine that is off is called alive because of what it said when it was not.</remarks>
internal sealed class RefutedQuestions(ProtocolOptions options) : IOracle
{
    private readonly ProcessTable<Asker> askers = new(static _ => new Asker());

    public string Name => "S9";

    // Which step it is that refutes: a beat may do so as well.
    public Topic Sees => Topic.Step | Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (askers.See(sighting) is not { } asker)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                asker.Answer =
                    took is { IsRoutine: false, Input: Input.Arrived arrived }
                    && arrived.HeardBy(took.Node) is (Message.LifeReply reply, var from)
                        ? (from, reply.Number)
                        : null;
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node) is (Message.LifeProbe probe, var to):
                asker.Asked[to] = probe.Number;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.SuspicionRefuted refuted } } decided
                when asker.Answer is var (node, number) && node == refuted.Node:
                asker.AnsweredAt[node] = decided.Now;
                // It may have asked nothing yet, and have taken what the process before it was answered.
                return number != asker.Asked.GetValueOrDefault(node)
                    ? $"{sighting.Node} takes an answer of {node} to its question {number} for one to its question {asker.Asked.GetValueOrDefault(node)}"
                    : null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.NodeSuspected suspected } } decided:
                return
                    asker.AnsweredAt.TryGetValue(suspected.Node, out var at) && decided.Now - at <= options.SuspectAfter
                    ? FormattableString.Invariant(
                        $"{sighting.Node} suspects {suspected.Node} again, {(decided.Now - at).TotalMilliseconds:0} ms after its answer"
                    )
                    : null;
            default:
                return null;
        }
    }

    private sealed class Asker
    {
        /// <summary>The last question for each suspect.</summary>
        public NodeTable<ulong> Asked { get; } = new();

        /// <summary>When each has last refuted a suspicion by an answer.</summary>
        public NodeTable<Instant> AnsweredAt { get; } = new();

        /// <summary>What this step is about.</summary>
        public (NodeId From, ulong Number)? Answer { get; set; }
    }
}
