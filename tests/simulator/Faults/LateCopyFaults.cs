using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Faults;

/// <summary>In a part of the lives copies of frames come terms later, and in another part processes later.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class LateCopyFaults(Dice dice, List<Fault> faults)
{
    public void Draw(TimeSpan from, TimeSpan length)
    {
        if (dice.Chance.Chance(1, 4))
        {
            DrawTerms(from + dice.Chance.Below(length / 2));
        }
        else if (dice.Chance.Chance(1, 10))
        {
            DrawProcesses(from + dice.Chance.Below(length / 4), dice.SomeNode());
        }
    }

    /// <summary>One node has a few short processes, and boots. Where much is lost, some peers hear of one only after they have met the next.</summary>
    private void DrawProcesses(TimeSpan at, NodeId node)
    {
        faults.Add(new Fault.LateCopies(at, dice.Between(8_000, 14_000), dice.Chance.NextBits()) { Of = node });
        if (dice.Chance.Chance(1, 2))
        {
            var among = NodeSet.One(node).With(dice.SomeOther(node));
            faults.Add(new Fault.Noise(at, dice.Between(3_000, 8_000), among, LossPermille: 600, 0, 0, default));
        }

        for (var i = 2 + dice.Chance.Below(3); i > 0; i--)
        {
            at += dice.Between(600, 2_500);
            var back = dice.Between(50, 500);
            faults.Add(
                dice.Chance.Chance(2, 3)
                    ? new Fault.PowerCut(at, node, back)
                    : new Fault.ProcessCrash(at, node, back, 0)
            );
        }
    }

    /// <summary>Masters change, and one node misses some of that.</summary>
    private void DrawTerms(TimeSpan at)
    {
        faults.Add(new Fault.LateCopies(at, dice.Between(5_000, 12_000), dice.Chance.NextBits()));
        if (dice.Chance.Chance(2, 3))
        {
            faults.Add(Fault.Cut.Isolate(dice.Shape, dice.SomeNode(), dice.Between(1_000, 4_000)) with { At = at });
        }

        for (var i = dice.Chance.Below(6); i > 0; i--)
        {
            at += dice.Between(100, 1_500);
            faults.Add(new Fault.Handover(at, null));
        }
    }
}
