using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G8 and M6: when all of an applied map have long been running and nothing is said of any, its control list has the seats, and who
/// was added again is watched again.</summary>
/// <remarks>Else an operator's list is taken and does nothing, and a node that has come back can die without being missed.</remarks>
internal sealed class MapAtTheEnd(ProtocolOptions options) : IOracle
{
    private readonly TimeSpan lately = Settling.Lately(options);
    private readonly PlannedStops stops = new();
    private TimeSpan startedAt;
    private NodeStatus? master;

    public string Name => "S10";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                startedAt = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                stops.Take(chronicle);
                return null;
            case Sighting.Told { Status: { IsReady: true } status }:
                master = status;
                return null;
            case Sighting.Settled settled
                when master is { Map.Version: > 0 } && IsAtRest(master.Map.Topology, settled, chronicle):
                return Unwatched(master) ?? Unseated(master.Map.Topology, chronicle.Log.Voters);
            default:
                return null;
        }
    }

    private bool IsAtRest(Topology map, Sighting.Settled settled, Chronicle chronicle) =>
        startedAt < settled.At - lately
        && chronicle.Log.LastAt(settled.At - lately) == chronicle.Log.Last
        && master?.Book.Open.IsEmpty == true
        && map.Nodes.All(node =>
            settled.Running.Contains(node.Id)
            && chronicle.Maps.IsUpToDate(node.Id)
            && !stops.IsStopping(node.Id, chronicle)
        );

    private static string? Unwatched(NodeStatus master) =>
        master.Map.Topology.Nodes.FirstOrDefault(node => master.Book.IsYetToReturn(node.Id)) is { } away
            ? $"{away.Id} runs and is in the map again, and by the log it is yet to return"
            : null;

    private static string? Unseated(Topology map, EquatableArray<Voter> voters)
    {
        var seated = voters.Select(voter => voter.Node).ToArray();
        return
            seated.Except(map.ControlGroup).ToArray() is [var outsider, ..]
            && map.ControlGroup.Except(seated).ToArray() is [var wished, ..]
            ? $"G8: {wished} is in the control list and has no seat at the end, and {outsider} has one"
            : null;
    }
}
