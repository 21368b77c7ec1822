using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults;

/// <summary>In a part of the lives a machine dies that shares the fabric with the cluster and is not of it: its word must end like any other.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class StrangerFaults(Dice dice, List<Fault> faults)
{
    public void Draw(TimeSpan from, TimeSpan length)
    {
        if (dice.Chance.Chance(1, 8))
        {
            var at = from + dice.Chance.Below(length);
            faults.Add(new Fault.StrangersDeath(at, dice.SomeNode(), EventKind.Panic, dice.WindowMs()));
        }
    }
}
