using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Moments;

namespace ClusterRas.Simulator.Faults;

/// <summary>Short lives in which the master dies, with or without a word, and in half of those with five voters another one while it is replaced.</summary>
/// <remarks>L4 is promised at p99.9, which takes thousands of deaths to tell, and only one of nine other lives has one that counts.</remarks>
internal static class FailoverPlanner
{
    private const ulong Salt = 0x5acc_e551_0000_0001;
    private const int WindowMs = 2_000;

    // Longer than L4 allows at worst, so that no succession is cut off before it is judged.
    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(4.5);

    /// <inheritdoc cref="FaultPlanner.Draw"/>
    public static FaultPlan Draw(ulong seed, int? nodeCount, int? dieCount = null)
    {
        var chance = new Prng(seed ^ Salt);
        var dice = new Dice(chance, Shape.Draw(chance, nodeCount, dieCount));
        var voters = dice.Shape.Topology.ControlGroup;

        // The founder has the first seat, and who stands when goes by seats.
        var master = voters[(int)chance.Below(voters.Length)];
        var diesAt = Calm.Bootstrapped + dice.Between(500, 1_000);
        List<Fault> faults = [new Fault.Handover(Calm.Bootstrapped, master), Death(chance, diesAt, null)];
        if (voters.Length >= 5 && chance.Chance(1, 2))
        {
            // Mostly the one who stands first: that costs most.
            var others = voters.Where(voter => voter != master).ToArray();
            var second = others[chance.Chance(2, 3) ? 0 : chance.Below(others.Length)];
            faults.Add(
                Death(chance, diesAt, second) with
                {
                    When = new Moment(MomentName.Electing, dice.Between(0, 20)),
                }
            );
        }

        var isSlow = chance.Chance(1, 2);
        return new FaultPlan(
            seed,
            dice.Shape,
            [.. Enumerable.Range(0, dice.Shape.NodeCount).Select(_ => chance.Below(TimeSpan.FromSeconds(1)))],
            default,
            TimeSpan.FromMicroseconds(isSlow ? 500 : 30),
            TimeSpan.FromMicroseconds(isSlow ? 20_000 : 1500),
            TimeSpan.FromMilliseconds(isSlow ? 20 : 3),
            [],
            [.. faults],
            diesAt + Watched,
            diesAt + Watched,
            null
        );
    }

    private static Fault Death(Prng chance, TimeSpan at, NodeId? node) =>
        chance.Chance(1, 2) ? new Fault.Panic(at, node, WindowMs, null) : new Fault.PowerCut(at, node, null);
}
