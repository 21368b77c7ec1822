using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The master's own last words: nobody stands because of a word on an earlier life of a master that it has heard in the present one,
/// because of a drill, or because of a word that it has read to be over.</summary>
internal sealed class PresentLives : IOracle
{
    // Until a node has read in the log that a new life began, the one before is the present one for it.
    private readonly Dictionary<Life, LogIndex> joined = [];

    // The first term in which a node has led since it was booted.
    private readonly NodeTable<Term> leadsSince = new();
    private readonly NodeTable<(NodeId Master, Term Term)> hears = new();

    // And what it had read by then: whoever stood still takes all that came meanwhile at once.
    private readonly NodeTable<(TimeSpan At, LogIndex Read)> stood = new();

    private readonly HashSet<Message> asked = new(ReferenceEqualityComparer.Instance);

    public string Name => "L4";

    public Topic Sees =>
        Topic.AppendTaken | Topic.FrameTaken | Topic.FrameDecided | Topic.Commit | Topic.Note | Topic.LeadSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Booted:
                leadsSince.Remove(sighting.Node);
                return null;
            case Sighting.Started:
                hears.Remove(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (entry.Payload is EntryPayload.Joined { Life: var life })
                    {
                        joined[life] = entry.Index;
                    }
                }

                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }:
                leadsSince.TryAdd(sighting.Node, beat.Term);
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.AppendEntries beat } arrived }:
                hears[sighting.Node] = (arrived.Link.Peer, beat.Term);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.MasterChanged { Master: null } } }:
                // Who has no master stands against none, whatever reason it has kept from its first try.
                hears.Remove(sighting.Node);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged { Role: RaftRole.PreCandidate } } }:
                stood[sighting.Node] = (sighting.At, chronicle.CommitIndex(sighting.Node));
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.PreVote { Because: { } word } ask } }
                // Else it is only said again by another road.
                when asked.Add(ask) && stood.GetValueOrDefault(sighting.Node).At == sighting.At:
                return WhyVoid(sighting.Node, word, chronicle) is { } why
                    ? $"{sighting.Node} stands because of {word.Id}, which {why}"
                    : Judge(sighting, word, chronicle);
            default:
                return null;
        }
    }

    private string? WhyVoid(NodeId node, Report word, Chronicle chronicle) =>
        word.Words.IsDrill ? "is a drill"
        : hears.ContainsKey(node)
        && chronicle.Log.Find(word.Id) is var (incident, stored)
        && !chronicle.Log.IsForgotten(word.Id)
        && chronicle.Log.Find(incident)?.Closed is var (reason, closed)
        && stood[node].Read.CompareTo(stored) >= 0
        && stood[node].Read.CompareTo(closed) >= 0
            ? $"it has read to be closed as {reason}"
        : null;

    // A word without a tag or boot says no life, and is told by its time alone (section 13).
    private string? Judge(Sighting stands, Report word, Chronicle chronicle) =>
        (chronicle.TagOf(word.Words) != 0 || word.Words.VictimBoot != default)
        && hears.TryGetValue(stands.Node, out var heard)
        && MapHistory.VictimOf(word.Words, chronicle.Shape.Topology) == heard.Master
        && leadsSince.TryGetValue(heard.Master, out var since)
        && heard.Term.CompareTo(since) >= 0
        && chronicle.Words.TryGetValue(word.Id, out var caught)
        && chronicle.LastBoot(heard.Master) is { } boot
        && caught.SaidAt < boot.At
        && joined.TryGetValue(boot.Life, out var registration)
        && stood[stands.Node].Read.CompareTo(registration) >= 0
            ? $"{stands.Node} stands against {heard.Master} because of {word.Id}, which was said of an earlier life"
            : null;
}
