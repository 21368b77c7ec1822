using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Faults;

/// <summary>In a part of the lives with two rails one of them loses much of what it is given, as with a worn cable or a bad switch, and the other
/// is sound.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class WornRailFaults(Dice dice, List<Fault> faults)
{
    public void Draw(TimeSpan from, TimeSpan length)
    {
        if (dice.Shape.DieCount < 2 || !dice.Chance.Chance(1, 6))
        {
            return;
        }

        var some = NodeSet.One(dice.SomeNode());
        faults.Add(
            new Fault.Noise(
                from + dice.Chance.Below(length / 2),
                dice.Between(8_000, 25_000),
                dice.Chance.Chance(1, 2) ? dice.All : some.With(dice.SomeOther(some.Nodes().First())),
                200 + (int)dice.Chance.Below(600),
                0,
                0,
                TimeSpan.Zero
            )
            {
                Name = "worn rail",
                DieMask = 1 << (int)dice.Chance.Below(dice.Shape.DieCount),
            }
        );
    }
}
