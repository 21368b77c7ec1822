using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>What he does about a lost majority, rightly or not.</summary>
internal sealed partial class Operator
{
    // About as long as an fsync takes.
    private static readonly TimeSpan RegretsWithin = TimeSpan.FromMilliseconds(3);

    /// <summary>Looks, and orders what was seen, again and again until it is done or given up.</summary>
    /// <param name="lost">Destroyed.</param>
    /// <param name="done">Called once it is done.</param>
    /// <param name="epochBefore">Of the recovery before this one.</param>
    public void Recover(EquatableArray<NodeId> lost, TimeSpan until, Action done, long epochBefore = 0)
    {
        if (cluster.Now > until)
        {
            return;
        }

        var survivors = Ask(lost);
        if (survivors.Any(state => state.Epoch > epochBefore && state.EpochHeard > epochBefore))
        {
            done();
            return;
        }

        // A plan wants every node of the map named, so who is off for a while is waited for.
        var (plan, problems) = RecoveryPlan.Draw(cluster.Topology, survivors, lost);
        if (plan is not null)
        {
            OrderCarelessly(plan, survivors, lost);
        }
        else
        {
            cluster.See(new Sighting.NoRecovery(cluster.Now, survivors, lost, problems[0]));
        }

        cluster.Agenda.After(AskEvery, () => Recover(lost, until, done, epochBefore));
    }

    /// <summary>Looks once, and orders what was seen when it is true no more: a majority is there, and can be heard.</summary>
    /// <param name="off">They are off for a while, and taken for lost.</param>
    public void RecoverInHaste(EquatableArray<NodeId> off, TimeSpan until)
    {
        var survivors = Ask(off);
        if (RecoveryPlan.Draw(cluster.Topology, survivors, off).Plan is { } plan)
        {
            OrderLate(plan, survivors, off, until);
        }
    }

    /// <summary>Looks while somebody still names one of them as master. There must be no plan; one that there is, is ordered.</summary>
    public void RecoverTooSoon(EquatableArray<NodeId> off)
    {
        var survivors = Ask(off);
        if (
            survivors.Any(state => state.Master is { } master && off.Contains(master))
            && RecoveryPlan.Draw(cluster.Topology, survivors, off).Plan is { } plan
        )
        {
            Order(plan.Chosen.Node, survivors, off, plan.Confirmation);
        }
    }

    private void OrderLate(
        RecoveryPlan plan,
        EquatableArray<SurvivorState> survivors,
        EquatableArray<NodeId> off,
        TimeSpan until
    )
    {
        var isMajorityThere =
            plan.Chosen.Voters.Count(voter => cluster.Host(voter.Node).Process is not null)
            > plan.Chosen.Voters.Count / 2;

        // Who has a seat and another disk is lost too, beside those who are off.
        var isMajorityReported =
            plan.Chosen.Voters.Count(voter =>
                survivors.Any(state => state.Node == voter.Node && state.Disk == voter.Disk)
            )
            > plan.Chosen.Voters.Count / 2;

        // Of those who have come back and are not heard yet nobody could know.
        if (
            isMajorityThere
            && cluster.Host(plan.Chosen.Node).Process?.Survivor is { } now
            && (isMajorityReported || now.Master is not null || now.Hears.Any(off.Contains))
        )
        {
            Order(plan.Chosen.Node, survivors, off, plan.Confirmation);
        }
        else if (cluster.Now < until)
        {
            cluster.Agenda.After(AskEvery / 4, () => OrderLate(plan, survivors, off, until));
        }
    }

    private EquatableArray<SurvivorState> Ask(EquatableArray<NodeId> lost)
    {
        EquatableArray<SurvivorState> survivors =
        [
            .. cluster
                .Topology.Nodes.Where(node => !lost.Contains(node.Id))
                .Select(node => cluster.Host(node.Id).Process?.Survivor)
                .OfType<SurvivorState>(),
        ];
        foreach (var state in survivors)
        {
            cluster.See(new Sighting.Surveyed(cluster.Now, state));
        }

        return survivors;
    }

    // First with a slip of the hand, and at a node that was not chosen; and now and then he does not wait for the right order.
    private void OrderCarelessly(
        RecoveryPlan plan,
        EquatableArray<SurvivorState> survivors,
        EquatableArray<NodeId> lost
    )
    {
        var chosen = plan.Chosen.Node;
        Order(chosen, survivors, lost, plan.Confirmation[..^1]);
        if (survivors.FirstOrDefault(state => state.Node != chosen) is { } other)
        {
            Order(other.Node, survivors, lost, plan.Confirmation);
        }

        var nonce = Order(chosen, survivors, lost, plan.Confirmation);
        if (chance.Chance(1, 3))
        {
            var process = cluster.Host(chosen).Process;
            cluster.Agenda.After(chance.Below(RegretsWithin), () => process?.Give(new Input.Withdrawn(nonce)));
        }
    }

    private ulong Order(
        NodeId at,
        EquatableArray<SurvivorState> survivors,
        EquatableArray<NodeId> lost,
        string confirmation
    )
    {
        var nonce = chance.NextBits();
        var order = new RecoveryOrder(survivors, lost, confirmation, Signed(nonce));
        cluster.Host(at).Process?.Give(new Input.RecoveryOrdered(nonce, order));
        return nonce;
    }
}
