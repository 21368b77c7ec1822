using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults;

/// <summary>In a few lives a node has hundreds of words at once, mostly while nobody hears it, and is then told of a death.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class StormStory(Dice dice, List<Fault> faults)
{
    private const int BothRails = 3;

    public void Draw(TimeSpan from, TimeSpan length)
    {
        if (!dice.Chance.Chance(1, 100))
        {
            return;
        }

        var at = from + dice.Chance.Below(length);
        var node = dice.SomeNode();
        var kind = dice.Chance.Chance(1, 2) ? EventKind.MemoryFault : EventKind.LinkChange;
        faults.Add(new Fault.Storm(at, dice.Between(100, 2_000), node, kind, 50 + (int)dice.Chance.Below(350)));
        if (dice.Chance.Chance(2, 3))
        {
            // One way: its links are open, so that it goes on saying its words.
            var alone = NodeSet.One(node);
            var isOneWay = dice.Chance.Chance(1, 2);
            faults.Add(
                new Fault.Cut(
                    at,
                    dice.Between(2_000, 8_000),
                    alone,
                    dice.All.Without(alone),
                    BothRails,
                    isOneWay,
                    false
                )
                {
                    Name = "isolated node",
                }
            );
        }

        faults.Add(
            new Fault.ForgedRecord(
                at + dice.Between(100, 4_000),
                node,
                dice.SomeOther(node),
                EventKind.Panic,
                dice.WindowMs(),
                true
            )
        );
    }
}
