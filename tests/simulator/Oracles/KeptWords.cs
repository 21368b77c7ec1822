using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6, F3: a word without a tag that its witness has kept through a reboot opens no incident of an earlier life, where a claim
/// stands on the life in which it was said.</summary>
internal sealed class KeptWords : IOracle
{
    // A word's age is counted by the clock of its witness.
    private static readonly TimeSpan Drift = TimeSpan.FromSeconds(1);

    // A process dates a registration by when it has read it.
    private readonly ProcessTable<Dictionary<NodeId, (Life Life, TimeSpan ReadAt)>> registered = new(static _ => []);

    public string Name => "S6";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (registered.See(sighting) is not { } lives || sighting is not Sighting.Decided decided)
        {
            return null;
        }

        if (decided.Effect is not Effect.Committed committed)
        {
            // A snapshot has all of them read anew.
            lives.Clear();
            return null;
        }

        foreach (var entry in committed.Entries)
        {
            if (entry.Payload is EntryPayload.Joined joined)
            {
                lives[joined.Node] = (joined.Life, sighting.At);
            }
            else if (
                entry.Payload is EntryPayload.Opened opened
                && chronicle.IsMaster(sighting.Node)
                && entry.Term == chronicle.MasterTerm
                && lives.TryGetValue(opened.Victim, out var present)
                && present.Life == chronicle.LastBoot(opened.Victim)?.Life
                && present.Life != opened.Life
                && KeptSince(opened.Words, chronicle) > present.ReadAt + Drift
                && ClaimOn(present.Life, entry.Index, chronicle.Log) is { } claim
            )
            {
                return $"incident {entry.Index} puts a kept word to an earlier life of {opened.Victim}, while claim {claim.Id} stands on its own";
            }
        }

        return null;
    }

    // Null: it is no such word.
    private static TimeSpan? KeptSince(Words? words, Chronicle chronicle) =>
        words is { Tag: 0, IsDrill: false }
        && words.VictimBoot == default
        && words.Kind.IsFatal()
        && chronicle.Words.TryGetValue(words.Id, out var caught)
        && chronicle.LatestSaidAt(caught) > caught.SaidAt
            ? caught.SaidAt
            : null;

    private static IncidentStory? ClaimOn(Life life, LogIndex before, CommittedLog log) =>
        log.Incidents.FirstOrDefault(story =>
            story is { Closed: null, IsDrill: false, IsOutlived: false }
            && story.Opened.Kind.IsFatal()
            && story.Opened.Life == life
            && story.Entry.Index.CompareTo(before) < 0
        );
}
