using ClusterRas.Fabric;

namespace ClusterRas.Simulator.Faults;

/// <summary>In a part of the lives all machines lose their power at nearly one moment, or all agents are started anew, as by an upgrade that
/// takes no turns.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class OutageFaults(Dice dice, List<Fault> faults)
{
    public void Draw(TimeSpan from, TimeSpan length)
    {
        if (!dice.Chance.Chance(1, 12))
        {
            return;
        }

        var begins = from + dice.Chance.Below(length);
        var spread = TimeSpan.FromMilliseconds(dice.Chance.Chance(1, 2) ? 5 : 500);
        var isPower = dice.Chance.Chance(1, 2);
        foreach (var node in dice.All.Nodes())
        {
            var at = begins + dice.Chance.Below(spread);
            faults.Add(
                isPower
                    ? new Fault.PowerCut(at, node, dice.Between(200, 6_000))
                    : new Fault.ProcessCrash(at, node, dice.Between(50, 2_000), (int)dice.Chance.Below(3))
            );
        }
    }
}
