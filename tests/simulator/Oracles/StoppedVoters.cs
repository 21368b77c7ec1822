using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G5: who is to stop keeps its seat until somebody else has one in its place, as long as there is anybody; and it is given none.</summary>
/// <remarks>Else the group is smaller for a while than it need be, and one more death may be one too many.</remarks>
internal sealed class StoppedVoters : IOracle
{
    // For so long nothing was wrong with whoever is counted: no master can have missed it.
    private static readonly TimeSpan WellFor = TimeSpan.FromSeconds(5);

    private readonly Dictionary<NodeId, TimeSpan> startedAt = [];
    private readonly PlannedStops stops = new();

    /// <summary>The newest stop, or its taking back, that anybody has appended for each node.</summary>
    private readonly Dictionary<NodeId, Entry> newest = [];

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
                return PromotedBehindAStop(chronicle);
            case Sighting.Decided { Effect: Effect.Persist { Write.Append: { Count: > 0 } entries } }:
                NoteStops(entries);
                return Appended(sighting, chronicle);
            default:
                return null;
        }
    }

    private string? PromotedBehindAStop(Chronicle chronicle)
    {
        foreach (var entry in chronicle.Log.Fresh)
        {
            if (
                entry.Payload is EntryPayload.GroupChanged { Cause: GroupCause.Seated, Changed.Node: var node }
                && stops.WasStoppingAt(node, entry.Index, chronicle)
            )
            {
                return $"G5: {node} is seated by entry {entry.Index}, and is to stop";
            }
        }

        return null;
    }

    private void NoteStops(EquatableArray<Entry> appended)
    {
        foreach (var entry in appended)
        {
            if (
                entry.Payload is EntryPayload.StopPlanned plan
                && (
                    !newest.TryGetValue(plan.Node, out var known)
                    || (entry.Term.Value, entry.Index.Value).CompareTo((known.Term.Value, known.Index.Value)) > 0
                )
            )
            {
                newest[plan.Node] = entry;
            }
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

        var leaver = change.Changed.Node;
        if (
            newest.GetValueOrDefault(leaver) is { Payload: EntryPayload.StopPlanned { IsOff: true } } back
            && chronicle.Groups.Fresh.Any(entry => entry.Term == back.Term)
            // Nothing has kept it from answering, and no map from its seat.
            && chronicle.Faults.All(static fault =>
                fault is Fault.Handover or Fault.Series or Fault.StalledDisk or Fault.PlannedStop { Back: null }
            )
        )
        {
            return $"G5: {master.Node} takes the seat of {leaver} behind entry {back.Index}, which takes its stop back";
        }

        var kept = change.Voters.Count(voter => !stops.IsStopping(voter.Node, chronicle));
        var well = chronicle
            .Shape.Topology.Nodes.Select(node => node.Id)
            .Where(node => node != leaver && IsWell(node, since, master, chronicle))
            .ToArray();
        var wanted = VotersAtTheEnd.Wanted(well.Length);
        return kept < wanted
            ? $"G5: {master.Node} takes the seat of {change.Changed.Node}, which is to stop, and leaves {kept} where {string.Join(' ', well)} could sit"
            : null;
    }

    private bool IsWell(NodeId node, TimeSpan since, Sighting master, Chronicle chronicle) =>
        chronicle.Running(node) is not null
        && startedAt[node] < since
        && !stops.IsStopping(node, chronicle)
        && !chronicle.Topologies.WasOut(node)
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
        && !chronicle.HasReportOn(node);
}
