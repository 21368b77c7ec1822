using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: what is wished of one term's master is done by no other.</summary>
/// <remarks>Else a daemon that stops would depose its successor, perhaps in favour of itself.</remarks>
internal sealed class WishesOfATerm : IOracle
{
    private readonly Dictionary<EntryPayload, Term> wished = [];

    public string Name => "L4";

    public Topic Sees => Topic.InputTaken | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Took { Input: Input.Asked asked } && asked.OnlyIn != default)
        {
            wished[asked.Wish] = asked.OnlyIn;
        }
        else if (sighting is Sighting.Decided { Effect: Effect.Committed })
        {
            foreach (var entry in chronicle.Log.Fresh)
            {
                if (wished.TryGetValue(entry.Payload, out var term) && term != entry.Term)
                {
                    return $"entry {entry.Index} of term {entry.Term} was wished of the master of term {term} only";
                }
            }
        }

        return null;
    }
}
