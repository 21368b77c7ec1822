using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: the short tries that last words bring come to an end. Where votes take longer than a try, they would elect nobody for ever (ADR 66).</summary>
internal sealed class GrowingTries(ProtocolOptions options) : IOracle
{
    // Doubled so often, one seat's delay is over the longest election timeout. The first try may be made twice.
    private readonly double triesMax = Math.Log2(options.ElectionTimeoutMax * 8 / options.SeatDelay) + 3;
    private readonly ProcessTable<HashSet<Term>> stoodIn = new(static _ => []);

    public string Name => "L4";

    public Topic Sees => Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (stoodIn.See(sighting) is not { } terms || sighting is not Sighting.Decided { Effect: var effect })
        {
            return null;
        }

        if (effect is Effect.Note { Fact: Fact.MasterChanged { Master: not null } })
        {
            terms.Clear();
        }

        return
            effect is Effect.Send send
            && send.SaidBy(sighting.Node).Message is Message.RequestVote { Because: not null } request
            && terms.Add(request.Term)
            && terms.Count > triesMax
            ? $"{sighting.Node} has stood {terms.Count} times in a row because of last words, and leaves the votes no more time"
            : null;
    }
}
