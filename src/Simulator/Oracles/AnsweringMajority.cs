using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G3 (c), G6: a master changes the group only where a majority of the new one has answered it within the last three beats.</summary>
internal sealed class AnsweringMajority(ProtocolOptions options) : IOracle
{
    private readonly ProcessTable<NodeTable<Instant>> answers = new(static _ => new());

    public string Name => "G";

    public Topic Sees => Topic.ReplyTaken | Topic.FrameTaken | Topic.Note;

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
            case Sighting.Decided
            {
                Effect: Effect.Note { Fact: Fact.GroupChanging({ Cause: not GroupCause.Undone } change) }
            } decided:
                return Judge(decided, change, answeredAt);
            default:
                return null;
        }
    }

    private string? Judge(Sighting.Decided decided, EntryPayload.GroupChanged change, NodeTable<Instant> answeredAt)
    {
        // Who had no seat was asked by the slower rhythm of heartbeats.
        var count = change.Voters.Count(voter =>
            voter.Node == decided.Node
            || voter == change.Changed
            || (answeredAt.TryGetValue(voter.Node, out var at) && decided.Now - at <= options.BeatEvery * 3)
        );
        return count > change.Voters.Count / 2
            ? null
            : $"G6: {decided.Node} makes a group of {change.Voters.Count}, of which only {count} have answered within three beats";
    }
}
