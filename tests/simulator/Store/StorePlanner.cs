using System.Collections.Immutable;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Faults.Kinds;
using ClusterRas.Simulator.Moments;

namespace ClusterRas.Simulator.Store;

/// <summary>Short runs on the store model: store faults, crashes, pauses, partitions and panics, close together.</summary>
internal static class StorePlanner
{
    private const ulong Salt = 0x7374_6f72_6500_0001;
    private static readonly TimeSpan FaultsEnd = TimeSpan.FromSeconds(14);
    private static readonly TimeSpan End = TimeSpan.FromSeconds(22);
    private static readonly ImmutableArray<FaultKind> ProcessFaults =
    [
        .. ProcessKinds.All.Where(static kind => kind.Name != "long pause"),
    ];
    private static readonly TableLimits ShortQueue = new(4096, 1000, EntriesPerAppendMax: 2, UnpersistedMax: 2);
    private static readonly MomentName[] Moments = [MomentName.ReceivedNotCommitted, MomentName.CommittedNotAcked];

    /// <inheritdoc cref="FaultPlanner.Draw"/>
    public static FaultPlan Draw(ulong seed, int? nodeCount, int? dieCount = null)
    {
        var chance = new Prng(seed ^ Salt);
        var dice = new Dice(chance, Shape.Draw(chance, nodeCount ?? (2 + (int)chance.Below(4)), dieCount));
        List<Fault> faults = [];
        for (var round = 0; round < 3; round++)
        {
            // One in ten falls into the bootstrap.
            var at = chance.Chance(1, 10) ? dice.Between(500, 2_500) : dice.Between(3_500, 12_000);
            faults.Add(FaultKinds.Draw(FaultKinds.Reports, dice).Draw(dice, at));
            faults.Add(Near(at, StoreFault(dice)));
            faults.Add(
                Near(at, chance.Chance(1, 2) ? StoreFault(dice) : Draw(round == 0 ? CutKinds.All : NodeKinds.All))
            );
            faults.Add(Near(at, Draw(round == 0 || chance.Chance(2, 3) ? ProcessFaults : CutKinds.All)));
        }

        var isSlow = chance.Chance(1, 3);
        return new FaultPlan(
            seed,
            dice.Shape,
            [.. Enumerable.Range(0, dice.Shape.NodeCount).Select(_ => chance.Below(TimeSpan.FromSeconds(1)))],
            default,
            TimeSpan.FromMicroseconds(isSlow ? 500 : 30),
            TimeSpan.FromMicroseconds(isSlow ? 20_000 : 1500),
            TimeSpan.FromMilliseconds(isSlow ? 20 : 3),
            HandlerDraw.Draw(dice, atLeast: 1),
            [.. faults.OrderBy(static fault => fault.At)],
            FaultsEnd,
            End,
            chance.Chance(2, 3) ? 4 + (int)chance.Below(12) : null
        )
        {
            UsesStore = true,

            // With a short queue, a node applies what it has missed in several steps.
            Tables = seed % 4 == 0 ? ShortQueue : null,
        };

        Fault Draw(ImmutableArray<FaultKind> kinds) => FaultKinds.Draw(kinds, dice).Draw(dice, default);

        // Around a report, or in the middle of its commit.
        Fault Near(TimeSpan at, Fault fault) =>
            chance.Chance(1, 3)
                ? fault with
                {
                    At = at,
                    When = new Moment(Moments[chance.Below(Moments.Length)], TimeSpan.Zero),
                }
                : fault with
                {
                    At = at - TimeSpan.FromMilliseconds(500) + dice.Between(0, 1_500),
                };
    }

    private static Fault.StoreFault StoreFault(Dice dice)
    {
        var troubles = Enum.GetValues<StoreTrouble>();
        var nodes = dice.Chance.Below(3) switch
        {
            0 => default,
            1 => dice.AnyNodes(),
            _ => dice.All,
        };
        return new(default, dice.Between(300, 6_000), nodes, troubles[dice.Chance.Below(troubles.Length)])
        {
            WithMaster = nodes == default,
        };
    }
}
