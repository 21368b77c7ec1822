namespace ClusterRas.Simulator.Faults;

/// <summary>What befalls an answer on its last steps, in a part of the lives: handlers of one node answer one after the other, who lets a
/// waiter go stands still at that very moment, the programs that are to answer are started anew, and a program asks again that has not read its answer.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class AnswerFaults(Dice dice, List<Fault> faults)
{
    public void Draw(TimeSpan from, TimeSpan length)
    {
        var at = from + dice.Chance.Below(length);
        var isHeld = dice.Chance.Chance(1, 5);
        if (isHeld)
        {
            faults.Add(new Fault.HeldRelease(at, dice.Between(10, 1_500)));
        }

        if (dice.Chance.Chance(1, isHeld ? 2 : 8))
        {
            faults.Add(new Fault.WaitingTask(at + TimeSpan.FromMilliseconds(1), 4_000));
            if (!isHeld && dice.Chance.Chance(1, 2))
            {
                faults.Add(new Fault.SleepAfterRelease(at, dice.Between(1_000, 2_500)));
            }
        }

        if (dice.Chance.Chance(1, 4))
        {
            var restart = from + dice.Chance.Below(length);
            faults.Add(new Fault.HandlersRestart(restart, dice.SomeNode(), dice.Between(1, 3_000)));
        }

        if (dice.Chance.Chance(1, 4))
        {
            faults.Add(new Fault.HeldStart(from + dice.Chance.Below(length), dice.Between(505, 700)));
        }

        if (dice.Chance.Chance(1, 6))
        {
            var asked = from + dice.Chance.Below(length);
            faults.Add(
                new Fault.AskedAgain(asked, dice.SomeNode(), dice.Chance.Chance(1, 2), dice.Between(505, 1_500))
            );
        }
    }
}
