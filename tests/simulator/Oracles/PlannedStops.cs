using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Who is to stop, by what is committed. Judges nothing.</summary>
internal sealed class PlannedStops
{
    private readonly Dictionary<NodeId, BootIdentity> stopping = [];
    private readonly HashSet<NodeId> stayed = [];
    private readonly List<(LogIndex Index, EntryPayload.StopPlanned Plan)> plans = [];

    /// <summary>Nodes that were to stop and then were not.</summary>
    public int TakenBack => stayed.Count;

    /// <summary>Takes what was committed last.</summary>
    public void Take(Chronicle chronicle)
    {
        foreach (var entry in chronicle.Log.Fresh)
        {
            if (entry.Payload is EntryPayload.StopPlanned plan)
            {
                plans.Add((entry.Index, plan));
                stopping[plan.Node] = plan.IsOff ? default : plan.Boot;
                if (plan.IsOff)
                {
                    stayed.Add(plan.Node);
                }
            }
            else if (entry.Payload is EntryPayload.Joined joined && HasPlan(joined.Node))
            {
                // A new life voids the plan, and that may be before its seat was taken.
                stayed.Add(joined.Node);
            }
        }
    }

    /// <summary>In whatever life: one that has just begun is not in the log at once.</summary>
    public bool HasPlan(NodeId node) => stopping.GetValueOrDefault(node) != default;

    /// <summary>A stop was planned as of that log index, and no other life of the node has joined between the plan and that place.</summary>
    public bool WasStoppingAt(NodeId node, LogIndex upTo, Chronicle chronicle) =>
        LastPlan(node, upTo) is (var since, { IsOff: false } plan)
        && !chronicle
            .Log.UpTo(upTo)
            .Any(entry =>
                entry.Index.CompareTo(since) > 0
                && entry.Payload is EntryPayload.Joined joined
                && joined.Node == node
                && joined.Boot != plan.Boot
            );

    /// <summary>Be it taken back, or void by now.</summary>
    public bool EverHadPlan(NodeId node) => stopping.ContainsKey(node);

    /// <summary>Seats of those who have no such plan, and are in the map.</summary>
    public int StayingVoters(EquatableArray<Voter> voters, Chronicle chronicle) =>
        voters.Count(voter => !HasPlan(voter.Node) && !chronicle.Topologies.IsOut(voter.Node));

    /// <summary>In the life in which it runs.</summary>
    public bool IsStopping(NodeId node, Chronicle chronicle) =>
        stopping.TryGetValue(node, out var boot) && chronicle.Running(node)?.Boot == boot;

    private (LogIndex Index, EntryPayload.StopPlanned? Plan) LastPlan(NodeId node, LogIndex upTo) =>
        plans.FindLast(reported => reported.Plan.Node == node && reported.Index.CompareTo(upTo) <= 0);
}
