using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G6, G7 and B4: when the faults are long over, the control group has as many seats as it is to have, and none of a disk that is gone.</summary>
internal sealed class VotersAtTheEnd(ProtocolOptions options) : IOracle
{
    private const int VotersMax = 5;

    private readonly TimeSpan lately = Settling.Lately(options);
    private readonly Dictionary<NodeId, TimeSpan> startedAt = [];
    private readonly PlannedStops stops = new();

    // Voters that the map has not, or had not for a while, and that have had their seat ever since.
    private readonly HashSet<Voter> leaving = [];
    private int promotedInPlace;

    public string Name => "G";

    public Topic Sees => Topic.Commit;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Started:
                startedAt[sighting.Node] = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                stops.Take(chronicle);
                foreach (var entry in chronicle.Log.Fresh)
                {
                    promotedInPlace += IsInPlaceBeyondTheAim(entry, chronicle) ? 1 : 0;
                    if (GroupHistory.VotersOf(entry) is { } voters)
                    {
                        // A seat that is gone again excuses no later one.
                        promotedInPlace = Math.Min(promotedInPlace, Math.Max(0, voters.Count - VotersMax));
                    }
                }

                NoteLeaving(chronicle);
                return null;
            case Sighting.Settled settled when chronicle.Groups.CanLead(settled.Running, chronicle):
                return Judge(settled, chronicle);
            default:
                return null;
        }
    }

    /// <summary>G6: seats of a group, where so many nodes live.</summary>
    public static int Wanted(int live) =>
        live >= VotersMax ? VotersMax
        : live % 2 == 0 && live != 2 ? live - 1
        : live;

    private void NoteLeaving(Chronicle chronicle)
    {
        leaving.IntersectWith(chronicle.Log.Voters);
        leaving.UnionWith(chronicle.Log.Voters.Where(voter => chronicle.Topologies.IsOut(voter.Node)));
    }

    private string? Judge(Sighting.Settled settled, Chronicle chronicle)
    {
        var running = settled.Running.Nodes().ToArray();
        if (running.Any(node => startedAt[node] > settled.At - lately || !chronicle.Topologies.IsUpToDate(node)))
        {
            return null;
        }

        var voters = chronicle.Log.Voters;
        var longCommitted = chronicle.Log.LastAt(settled.At - lately);
        foreach (var voter in voters)
        {
            if (settled.Running.Contains(voter.Node) && chronicle.Disk(voter.Node)?.Disk != voter.Disk)
            {
                return $"B4: {voter.Node} has a seat at the end with disk {voter.Disk}, and runs with another";
            }
        }

        if (!IsChanging(longCommitted, chronicle) && LostVote(settled.Running, chronicle) is { } lost)
        {
            return $"B4: {lost.Node} has a seat at the end with disk {lost.Disk}, which is lost, and the others could do without it";
        }

        var live = running.Count(node =>
            !stops.IsStopping(node, chronicle)
            // A disk that went back has no seat until somebody empties it (B5).
            && !chronicle.Log.IsLost(new Voter(node, chronicle.Disk(node)!.Disk))
            && (voters.Any(voter => voter.Node == node) || !MayBeReportedFailing(node, longCommitted, chronicle))
        );
        var wanted = Wanted(live);

        // Whose stop or removal was taken back had a successor seated beside it by then, perhaps, and keeps its own seat: a live voter is never removed for the number alone.
        // And who yields to a node of the control list (G8) does not while one of them may die.
        var mayWait =
            IsChanging(longCommitted, chronicle)
            || voters.Any(voter =>
                !settled.Running.Contains(voter.Node) || MayBeReportedFailing(voter.Node, longCommitted, chronicle)
            );
        var takenBack = stops.TakenBack + leaving.Count(voter => !chronicle.Topologies.IsOut(voter.Node));
        var most = VotersMax + promotedInPlace + Math.Max(mayWait ? 1 : 0, takenBack);
        var kept = voters.Count(voter => !stops.IsStopping(voter.Node, chronicle));
        return kept < wanted && !IsChanging(longCommitted, chronicle)
                ? $"G6: the group has {kept} seats at the end, and {live} nodes live"
            : kept > most ? $"G6: the group has {kept} seats at the end"
            : null;
    }

    /// <summary>G5: seated so that another can go, beside silent ones who may come back.</summary>
    private bool IsInPlaceBeyondTheAim(Entry entry, Chronicle chronicle) =>
        entry.Payload is EntryPayload.GroupChanged { Cause: GroupCause.Seated, Voters: var voters }
        && voters.Count % 2 == 0
        && stops.StayingVoters(voters, chronicle) is var kept
        // Under an applied map a sixth passes there unjudged, as an exchange (G8): that one has to go again.
        && kept > VotersMax + (chronicle.Topologies.Newest is null ? 0 : 1)
        && kept < voters.Count;

    /// <summary>A seat of a lost disk that live voters could take; null: there is none.</summary>
    private static Voter? LostVote(NodeSet running, Chronicle chronicle)
    {
        var voters = chronicle.Log.Voters;
        var sound = voters.Count(voter => running.Contains(voter.Node) && !chronicle.Log.IsLost(voter));
        return sound > (voters.Count - 1) / 2
            ? voters.Where(chronicle.Log.IsLost).Select(voter => (Voter?)voter).FirstOrDefault()
            : null;
    }

    // One seat after the other, and the next may be given in a moment.
    private static bool IsChanging(LogIndex longCommitted, Chronicle chronicle) =>
        chronicle.Log.From(longCommitted.Next).Any(entry => GroupHistory.VotersOf(entry) is not null);

    // Of a power-off only its own node knows whether it was vetoed, and a false word on a reboot stands for more than a minute.
    // Until it is closed the node may have no seat (G4), and to give it one takes its time.
    private static bool MayBeReportedFailing(NodeId node, LogIndex longCommitted, Chronicle chronicle) =>
        chronicle.Log.Incidents.Any(incident =>
            incident.Opened.Victim == node
            && !incident.IsDrill
            && (incident.Closed is not { } closed || closed.Index.CompareTo(longCommitted) > 0)
            && (incident.Opened.Kind.IsFatal() || incident.Opened.Kind == EventKind.PowerOff)
        );
}
