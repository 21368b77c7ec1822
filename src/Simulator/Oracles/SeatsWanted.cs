using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G6: nobody is given a seat beyond five, nor beyond the largest odd number of live nodes, but for who takes the place of another.</summary>
/// <remarks>Four voters bear no more losses than three, and a word needs one answer more.</remarks>
internal sealed class SeatsWanted(ProtocolOptions options, FollowerAnswers answers) : IOracle
{
    private const int SeatsMax = 5;

    // A master may believe for so long that a node lives.
    private readonly TimeSpan believedAlive = options.BeatEvery * 15;
    private readonly PlannedStops stops = new();
    private readonly Dictionary<NodeId, TimeSpan> stoppedAt = [];

    public string Name => "G";

    public IReadOnlyList<IRegister> Reads { get; } = [answers];

    public Topic Sees => Topic.Persist | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Stopped:
                stoppedAt[sighting.Node] = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                stops.Take(chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Persist } decided:
                foreach (var entry in chronicle.Groups.Fresh)
                {
                    if (
                        entry.Payload is EntryPayload.GroupChanged { Cause: GroupCause.Seated } change
                        && IsTooMany(decided, change, chronicle) is { } reason
                    )
                    {
                        return reason;
                    }
                }

                return null;
            default:
                return null;
        }
    }

    private string? IsTooMany(Sighting.Decided master, EntryPayload.GroupChanged change, Chronicle chronicle)
    {
        var kept = stops.SeatsKept(change.Voters, chronicle);
        var live = chronicle.Shape.Topology.Nodes.Count(node => MayLive(node.Id, master.At, chronicle));

        // G8: a node of a control list that was applied is seated beside who yields to it then.
        var most = SeatsAtTheEnd.Wanted(live) + (IsListed(master.Node, change.Changed.Node, chronicle) ? 1 : 0);

        // G5: where dead voters keep their seats, whoever is to stop can go only when one more has a seat in its place. From an odd number to an even one.
        // Whoever was seated so may die in turn, and keeps his seat too.
        var isInPlace =
            kept < change.Voters.Count
            && change.Voters.Count % 2 == 0
            && (kept <= SeatsMax || AreTooFewWithoutOne(master, change, chronicle));
        return kept > most && !isInPlace ? $"G6: {master.Node} makes a group of {kept}, and {live} nodes live" : null;
    }

    private static bool IsListed(NodeId master, NodeId node, Chronicle chronicle) =>
        chronicle.Maps.Find(chronicle.Maps.VersionAt(master)) is { } applied
        && MapHistory.Read(applied.Text)?.IsControl(node) == true;

    // Of the group as it was, less the one who is to go, those who answer are no majority.
    private bool AreTooFewWithoutOne(Sighting.Decided master, EntryPayload.GroupChanged change, Chronicle chronicle)
    {
        var left = change.Voters.Count - 2;
        var answering = change.Voters.Count(voter =>
            voter != change.Changed
            && chronicle.Running(voter.Node) is not null
            && answers.HasAnswered(master, voter.Node, options.BeatEvery * 2)
        );
        return answering - 1 <= left / 2;
    }

    private bool MayLive(NodeId node, TimeSpan at, Chronicle chronicle) =>
        chronicle.Running(node) is not null
        || (stoppedAt.TryGetValue(node, out var stopped) && at - stopped < believedAlive);
}
