using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G3 (c), G6: a master changes the group only where a majority of the new one has answered it within the last three beats. G8: and
/// who is neither to stop nor to leave yields its seat only where all have.</summary>
internal sealed class AnsweringMajority(ProtocolOptions options, FollowerAnswers answers) : IOracle
{
    private readonly PlannedStops stops = new();

    public string Name => "G";

    public IReadOnlyList<IRegister> Reads { get; } = [answers];

    public Topic Sees => Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Committed }:
                stops.Take(chronicle);
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note
                {
                    Diagnostic: DiagnosticEvent.GroupChanging({ Cause: not GroupCause.Undone } change)
                }
            } decided:
                return Judge(decided, change, chronicle);
            default:
                return null;
        }
    }

    private string? Judge(Sighting.Decided decided, EntryPayload.GroupChanged change, Chronicle chronicle)
    {
        // Who had no seat was asked by the slower rhythm of heartbeats.
        var count = change.Voters.Count(voter =>
            voter == change.Changed || answers.HasAnswered(decided, voter.Node, options.BeatEvery * 3)
        );
        var leaver = change.Changed.Node;
        var yields =
            change.Cause == GroupCause.Stopped && !stops.EverHadPlan(leaver) && !chronicle.Topologies.WasOut(leaver);
        if (yields && count < change.Voters.Count)
        {
            return $"G8: {decided.Node} has {leaver} yield its seat, and only {count} of the {change.Voters.Count} others answer";
        }

        return count > change.Voters.Count / 2
            ? null
            : $"G6: {decided.Node} makes a group of {change.Voters.Count}, of which only {count} have answered within three beats";
    }
}
