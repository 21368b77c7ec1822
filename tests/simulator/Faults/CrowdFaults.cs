using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults;

/// <summary>In a few lives tables are small, and nodes have more to say than they hold: one of them while nobody hears it.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class CrowdFaults(Dice dice, List<Fault> faults)
{
    /// <returns>The limits of this life; null: as in the product.</returns>
    public TableLimits? Draw(TimeSpan from, TimeSpan length)
    {
        if (!dice.Chance.Chance(1, 12))
        {
            return null;
        }

        var at = from + dice.Chance.Below(length);
        var node = dice.SomeNode();
        if (dice.Chance.Chance(1, 2))
        {
            faults.Add(Fault.Cut.Isolate(dice.Shape, node, dice.Between(1_000, 6_000)) with { At = at });
        }

        // At once, or while those before are answered and let go.
        var within = dice.Chance.Chance(1, 2) ? 300 : 3_000;
        for (var i = 3 + dice.Chance.Below(10); i > 0; i--)
        {
            faults.Add(DrawReport(at + dice.Between(10, within), node));
        }

        return new TableLimits(
            1 + (int)dice.Chance.Below(6),
            2 + (int)dice.Chance.Below(6) + MostDeathsAtOnce(),
            1 + (int)dice.Chance.Below(6),
            4 + (int)dice.Chance.Below(12)
        );
    }

    // Where not even one incident of each is kept, their witnesses tell them anew for as long as windows last.
    private int MostDeathsAtOnce() =>
        faults.OfType<Fault.Series>().Max(series => (int?)series.Parts.Count(part => part is Fault.Panic)) ?? 0;

    private Fault DrawReport(TimeSpan at, Fabric.NodeId node) =>
        dice.Chance.Below(6) switch
        {
            0 => new Fault.Local(at, node, EventKind.MemoryFault, 0),
            1 => new Fault.Local(at, dice.SomeNode(), EventKind.LinkChange, 0),
            2 => new Fault.Local(at, node, EventKind.PowerOff, dice.WindowMs()),
            _ => new Fault.ForgedRecord(at, node, dice.SomeOther(node), EventKind.Panic, dice.WindowMs(), true),
        };
}
