using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G8 and M6: when all of an applied map have long been running and nothing is said of any, its control list has the seats, and who
/// was added again is watched again.</summary>
/// <remarks>Else an operator's list is taken and does nothing, and a node that has come back can die without being missed.</remarks>
internal sealed class TopologyAtTheEnd(ProtocolOptions options) : IOracle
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
            case Sighting.StatusRead { Status: { IsReady: true } status }:
                master = status;
                return null;
            case Sighting.Settled settled
                when master is { TopologyStatus.Version: > 0 }
                    && IsAtRest(master.TopologyStatus.Topology, settled, chronicle):
                return Unwatched(master) ?? Demoted(master.TopologyStatus.Topology, chronicle.Log.Voters);
            default:
                return null;
        }
    }

    private bool IsAtRest(Topology topology, Sighting.Settled settled, Chronicle chronicle) =>
        startedAt < settled.At - lately
        && chronicle.Log.LastAt(settled.At - lately) == chronicle.Log.Last
        && master?.State.Open.IsEmpty == true
        && topology.Nodes.All(node =>
            settled.Running.Contains(node.Id)
            && chronicle.Topologies.IsUpToDate(node.Id)
            && !stops.IsStopping(node.Id, chronicle)
        );

    private static string? Unwatched(NodeStatus master) =>
        master.TopologyStatus.Topology.Nodes.FirstOrDefault(node => master.State.IsYetToReturn(node.Id)) is { } away
            ? $"{away.Id} runs and is in the map again, and by the log it is yet to return"
            : null;

    private static string? Demoted(Topology topology, EquatableArray<Voter> voters)
    {
        var promoted = voters.Select(voter => voter.Node).ToArray();
        return
            promoted.Except(topology.ControlGroup).ToArray() is [var outsider, ..]
            && topology.ControlGroup.Except(promoted).ToArray() is [var requested, ..]
            ? $"G8: {requested} is in the control list and has no seat at the end, and {outsider} has one"
            : null;
    }
}
