using System.Collections.Immutable;

namespace ClusterRas.Simulator.Faults.Kinds;

/// <summary>What people do, rightly or by mistake.</summary>
internal static class OperatorKinds
{
    public static ImmutableArray<FaultKind> All { get; } =
    [
        new("wrong topology", 2, static (dice, at) =>
            new Fault.WrongTopology(at, dice.AnyNode(), dice.Between(200, 6_000))
        ),
        new("apply", 2, DrawApply) { NotBeforeBootstrap = NoMaster },
        new("handover", 1, static (dice, at) => new Fault.Handover(at, dice.AnyNode()))
        {
            NotBeforeBootstrap = NoMaster,
        },
    ];

    private const string NoMaster = "there is no master yet who could be asked";

    /// <summary>One in four is a mistake.</summary>
    public static Fault.Apply DrawApply(Dice dice, TimeSpan at)
    {
        var (node, kind, length) = (dice.AnyNode(), (TopologyEditKind)dice.Chance.Below(4), dice.Between(500, 6_000));

        // By what is drawn already, so that all else of a seed is as it would be with one mistake only.
        var mistake = length.Milliseconds % (TopologyEditKind.Same - TopologyEditKind.Rename + 1);
        return new(at, node, kind == TopologyEditKind.Rename ? kind + mistake : kind, length);
    }
}
