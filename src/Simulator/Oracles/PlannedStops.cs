using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Who is to stop, by what is committed. Judges nothing.</summary>
internal sealed class PlannedStops
{
    private readonly Dictionary<NodeId, Life> stopping = [];
    private readonly HashSet<NodeId> stayed = [];

    /// <summary>Nodes that were to stop and then were not.</summary>
    public int TakenBack => stayed.Count;

    /// <summary>Takes what was committed last.</summary>
    public void Take(Chronicle chronicle)
    {
        foreach (var payload in chronicle.Log.Fresh.Select(entry => entry.Payload))
        {
            if (payload is EntryPayload.StopPlanned plan)
            {
                stopping[plan.Node] = plan.IsOff ? default : plan.Life;
                if (plan.IsOff)
                {
                    stayed.Add(plan.Node);
                }
            }
            else if (payload is EntryPayload.Joined joined && HasPlan(joined.Node))
            {
                // A new life voids the plan, and that may be before its seat was taken.
                stayed.Add(joined.Node);
            }
        }
    }

    /// <summary>In whatever life: one that has just begun is not in the log at once.</summary>
    public bool HasPlan(NodeId node) => stopping.GetValueOrDefault(node) != default;

    /// <summary>Seats of those who have no such plan, and are in the map.</summary>
    public int SeatsKept(EquatableArray<Voter> voters, Chronicle chronicle) =>
        voters.Count(voter => !HasPlan(voter.Node) && !chronicle.Maps.IsOut(voter.Node));

    /// <summary>In the life in which it runs.</summary>
    public bool IsStopping(NodeId node, Chronicle chronicle) =>
        stopping.TryGetValue(node, out var life) && chronicle.Running(node)?.Life == life;
}
