namespace ClusterRas.Simulator.Faults;

/// <summary>In a part of the lives copies of frames come terms later. Masters change meanwhile, and one node misses some of that.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class LateCopyStory(Dice dice, List<Fault> faults)
{
    public void Draw(TimeSpan from, TimeSpan length)
    {
        if (!dice.Chance.Chance(1, 4))
        {
            return;
        }

        var at = from + dice.Chance.Below(length / 2);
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
