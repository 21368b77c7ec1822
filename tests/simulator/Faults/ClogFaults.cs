using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Faults;

/// <summary>In a part of the lives a node dies while the network holds what it has said, and is in its next life, or in the one after that, when it comes.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class ClogFaults(Dice dice, List<Fault> faults)
{
    public void Draw(TimeSpan from, TimeSpan length)
    {
        if (!dice.Chance.Chance(1, 8))
        {
            return;
        }

        var at = from + dice.Chance.Below(length);
        var node = dice.SomeNode();
        var rails = dice.Chance.Chance(3, 4) ? 1 << (int)dice.Chance.Below(dice.Shape.DieCount) : Fault.Cut.BothRails;
        var to = dice.Chance.Chance(1, 2) ? dice.All : NodeSet.One(dice.SomeOther(node));
        faults.Add(
            new Fault.Cut(at, dice.Between(3_000, 9_000), NodeSet.One(node), to, rails, dice.Chance.Chance(1, 3), true)
            {
                Name = "clogged link",
            }
        );

        var (dies, back) = (at + dice.Between(50, 2_200), dice.Between(300, 1_500));
        faults.Add(
            dice.Chance.Chance(1, 2)
                ? new Fault.PowerCut(dies, node, back)
                : new Fault.KernelReboot(dies, node, 2_000, back, null)
        );
        faults.Add(new Fault.Panic(dies + back + dice.Between(1_000, 5_000), node, 4_000, dice.Between(500, 3_000)));
        if (dice.Chance.Chance(1, 2))
        {
            // A new master is told at once who is there: that is held, and may come two lives later.
            faults.Add(new Fault.Handover(at + dice.Between(1, 40), null));
            faults.Add(new Fault.PowerCut(dies + back + dice.Between(1_200, 2_500), node, dice.Between(300, 1_000)));
        }
    }
}
