using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G3 (c), G6: a master changes the group only where a majority of the new one has answered it within the last three beats. G8: and
/// who is neither to stop nor to leave yields its seat only where all have.</summary>
internal sealed class AnsweringMajority(ProtocolOptions options) : IOracle
{
    private readonly ProcessTable<NodeTable<Instant>> answers = new(static _ => new());
    private NodeSet everStopping;

    public string Name => "G";

    public Topic Sees => Topic.ReplyTaken | Topic.FrameTaken | Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (answers.See(sighting) is not { } answeredAt)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Arrived arrived } took
                when arrived.HeardBy(took.Node) is (Message.AppendEntriesReply, var from):
                answeredAt[from] = took.Now;
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    everStopping = entry.Payload is EntryPayload.StopPlanned plan
                        ? everStopping.With(plan.Node)
                        : everStopping;
                }

                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note { Fact: Fact.GroupChanging({ Cause: not GroupCause.Undone } change) }
            } decided:
                return Judge(decided, change, answeredAt, chronicle);
            default:
                return null;
        }
    }

    private string? Judge(
        Sighting.Decided decided,
        EntryPayload.GroupChanged change,
        NodeTable<Instant> answeredAt,
        Chronicle chronicle
    )
    {
        // Who had no seat was asked by the slower rhythm of heartbeats.
        var count = change.Voters.Count(voter =>
            voter.Node == decided.Node
            || voter == change.Changed
            || (answeredAt.TryGetValue(voter.Node, out var at) && decided.Now - at <= options.BeatEvery * 3)
        );
        var leaver = change.Changed.Node;
        var yields =
            change.Cause == GroupCause.Stopped && !everStopping.Contains(leaver) && !chronicle.Maps.WasOut(leaver);
        if (yields && count < change.Voters.Count)
        {
            return $"G8: {decided.Node} has {leaver} yield its seat, and only {count} of the {change.Voters.Count} others answer";
        }

        return count > change.Voters.Count / 2
            ? null
            : $"G6: {decided.Node} makes a group of {change.Voters.Count}, of which only {count} have answered within three beats";
    }
}
