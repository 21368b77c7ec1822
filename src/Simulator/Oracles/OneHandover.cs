using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4 for people: one handover at a time; but one that came to nothing stands in nobody's way.</summary>
/// <remarks>Else a master can never be moved again before its process ends.</remarks>
internal sealed class OneHandover : IOracle
{
    // With a slow disk.
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(8);

    private readonly HashSet<ulong> asked = [];
    private bool isTold;
    private (Entry Wish, TimeSpan At)? last;
    private (string Reason, TimeSpan At)? doubt;

    public string Name => "L4";

    public Topic Sees => Topic.News;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (doubt is var (reason, at) && sighting.At > at)
        {
            // The one that is in its way may have been taken in the same step.
            doubt = null;
            return last?.At == at ? null : reason;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                // What the master before has said may come when the one who asked leads himself.
                isTold = took.Input is Input.Arrived arrived && arrived.HeardBy(took.Node).Message is Message.Granting;
                if (took.Input is Input.Asked { Wish: EntryPayload.HandoverAsked } ask)
                {
                    asked.Add(ask.Nonce);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                foreach (var entry in persist.Write.Append)
                {
                    if (entry.Payload is EntryPayload.HandoverAsked && IsNewer(entry))
                    {
                        last = (entry, sighting.At);
                    }
                }

                return null;
            // It begins only now: its master, or the disks, may have stood still for long.
            case Sighting.Decided { Effect: Effect.Committed }
                when last is var (wish, _) && chronicle.Log.Fresh.Contains(wish):
                last = (wish, sighting.At);
                return null;
            // It gives one up by its timers, and what has waited for it may be taken before those.
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.Paused paused } }
                when last is var (wish, since) && chronicle.IsMaster(sighting.Node):
                last = (wish, since + paused.For);
                return null;
            case Sighting.Decided { Effect: Effect.Granted granted }
                when asked.Remove(granted.Nonce)
                    && !isTold
                    && chronicle.IsMaster(sighting.Node)
                    && granted.Refusal.Contains("another handover is going on", StringComparison.Ordinal)
                    && !IsGoingOn(sighting.At, chronicle):
                doubt = ($"{sighting.Node} says that another handover is going on, and none is", sighting.At);
                return null;
            default:
                return null;
        }
    }

    // A node that was away writes down what is long over.
    private bool IsNewer(Entry entry) =>
        last is not var (known, _)
        || (entry.Term.CompareTo(known.Term) is var byTerm && byTerm > 0)
        || (byTerm == 0 && entry.Index.CompareTo(known.Index) > 0);

    private bool IsGoingOn(TimeSpan now, Chronicle chronicle) =>
        last is var (wish, at)
        && wish.Term == chronicle.MasterTerm
        && (chronicle.Log.Find(wish.Index) != wish || now - at <= Within);
}
