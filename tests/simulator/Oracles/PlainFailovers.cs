using ClusterRas.Protocol;
using ClusterRas.Simulator.Coverage;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Faults.Episodes;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4 in a single life: over a bridge that nobody has noticed yet, and after a candidate that has all votes, a later term commits
/// within 0.5 s of the last beat, without the way of the word to its first witness (ADR 65).</summary>
/// <remarks>Judged in the episodes of these two, whose network is fast. A percentile would need thousands of lives to see either.</remarks>
internal sealed class PlainFailovers : IOracle
{
    private (Term Term, TimeSpan Since)? last;
    private bool isFollowed;

    public string Name => "L4";

    public Topic Sees => Topic.Note | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (isFollowed || chronicle.Faults is not [_, Fault.Series episode, .., Fault.Panic panic] || !IsOwed(episode))
        {
            return null;
        }

        if (
            last is null
            && sighting is Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.ReportReceived } }
        )
        {
            // A candidate has never beaten: its time counts from the handover. And a kernel may have tried behind the cut first.
            var beat = chronicle.Failovers.Open is [var open] ? open.LastBeat : episode.At;
            last = (chronicle.MasterTerm, beat + (sighting.At - panic.At));
        }

        if (last is not var (term, since))
        {
            return null;
        }

        isFollowed =
            sighting is Sighting.Decided { Effect: Effect.Committed { Entries: [.., var entry] } }
            && entry.Term.CompareTo(term) > 0;
        return sighting.At > since + FailoverTimes.ReportedWithin
            ? $"the death of {panic.Node} was told at {panic.At.TotalSeconds} s, and half a second after the last beat no successor has committed"
            : null;
    }

    private static bool IsOwed(Fault.Series episode) =>
        episode.Name is $"episode: {FailoverEpisodes.Bridge}" or $"episode: {FailoverEpisodes.Candidate}";
}
