using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G5: who is to stop keeps its seat until somebody else has one in its place, as long as there is anybody.</summary>
/// <remarks>Else the group is smaller for a while than it need be, and one more death may be one too many.</remarks>
internal sealed class StoppedVoters : IOracle
{
    // For so long nothing was wrong with whoever is counted: no master can have missed it.
    private static readonly TimeSpan WellFor = TimeSpan.FromSeconds(5);

    private readonly Dictionary<NodeId, TimeSpan> startedAt = [];
    private readonly PlannedStops stops = new();

    public string Name => "G";

    public Topic Sees => Topic.Persist | Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                startedAt[sighting.Node] = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                stops.Take(chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.Append.Count: > 0 } }:
                return Appended(sighting, chronicle);
            default:
                return null;
        }
    }

    private string? Appended(Sighting master, Chronicle chronicle) =>
        chronicle
            .Groups.Fresh.Select(entry => entry.Payload)
            .OfType<EntryPayload.GroupChanged>()
            .Where(change => change.Cause == GroupCause.Stopped)
            .Select(change => Judge(master, change, chronicle))
            .FirstOrDefault(reason => reason is not null);

    private string? Judge(Sighting master, EntryPayload.GroupChanged change, Chronicle chronicle)
    {
        var since = master.At - WellFor;
        if (chronicle.Faults.OfType<Fault.Cut>().Any(cut => cut.At + cut.For > since))
        {
            return null;
        }

        var kept = change.Voters.Count(voter => !stops.IsStopping(voter.Node, chronicle));
        var well = chronicle
            .Shape.Topology.Nodes.Select(node => node.Id)
            .Where(node => node != change.Changed.Node && IsWell(node, since, master, chronicle))
            .ToArray();
        var wanted = SeatsAtTheEnd.Wanted(well.Length);
        return kept < wanted
            ? $"G5: {master.Node} takes the seat of {change.Changed.Node}, which is to stop, and leaves {kept} where {string.Join(' ', well)} could sit"
            : null;
    }

    private bool IsWell(NodeId node, TimeSpan since, Sighting master, Chronicle chronicle) =>
        chronicle.Running(node) is not null
        && startedAt[node] < since
        && !stops.IsStopping(node, chronicle)
        && !chronicle.Maps.WasOut(node)
        && !Calm.IsDisturbed(chronicle.Faults, node, since, master.At)
        // Over a worn rail its last answers may have been lost.
        && !chronicle
            .Faults.OfType<Fault.Noise>()
            .Any(noise =>
                noise.At + noise.For > since
                && node != master.Node
                && noise.Among.Contains(node)
                && noise.Among.Contains(master.Node)
            )
        && !chronicle.HasWordOn(node);
}
