using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults;

/// <summary>In a few lives a node has hundreds of words at once, mostly while nobody hears it or nothing is committed, and is then told of a death.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class StormFaults(Dice dice, List<Fault> faults)
{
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
        switch (dice.Chance.Below(4))
        {
            case 0:
                Isolate(node, at);
                break;
            case 1 or 2:
                StallOtherVoters(node, at);
                break;
            default:
                break;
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

    private void Isolate(NodeId node, TimeSpan at)
    {
        var isOneWay = dice.Chance.Chance(1, 2);
        faults.Add(Fault.Cut.Isolate(dice.Shape, node, dice.Between(2_000, 8_000)) with { At = at, OneWay = isOneWay });
    }

    /// <summary>
    /// Nothing is committed while the first voters have the seats, and all links stay up: whoever is cut off soon has no road to say its words on.
    /// </summary>
    private void StallOtherVoters(NodeId node, TimeSpan at)
    {
        var length = dice.Between(3_000, 8_000);
        foreach (var voter in dice.Shape.Topology.ControlGroup.Where(voter => voter != node))
        {
            faults.Add(new Fault.StalledDisk(at, voter, length));
        }
    }
}
