using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults;

/// <summary>Disks that do not do what their machines think, in a part of the lives: one has forgotten what it had, one is of another cluster, and
/// the master's takes nothing any more while there is something to write.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class DiskFaults(Dice dice, List<Fault> faults)
{
    /// <param name="mayLose">Nobody is gone for good or without its disk; else a disk more may be one too many.</param>
    public void Draw(TimeSpan from, TimeSpan length, bool mayLose)
    {
        if (mayLose && dice.Chance.Chance(1, 8) && !faults.Exists(static fault => fault is Fault.LostMajority))
        {
            faults.Add(
                new Fault.ForgetfulDisk(
                    from + dice.Chance.Below(length),
                    dice.SomeNode(),
                    dice.Between(300, 2_000),
                    1 + (int)dice.Chance.Below(12)
                )
            );
        }

        if (dice.Chance.Chance(1, 8))
        {
            var at = from + dice.Chance.Below(length);
            faults.Add(new Fault.StalledDisk(at, null, dice.Between(2_000, 6_000)));
            faults.Add(new Fault.Local(at + TimeSpan.FromMilliseconds(10), dice.SomeNode(), EventKind.LinkChange, 0));
        }

        // Whose disk is empty belongs to whatever cluster tells it first, and that may be the foreign one.
        if (
            dice.Chance.Chance(1, 7)
            && !faults.Exists(static fault => fault is Fault.MissingAtFirst || MakesEmpty(fault))
        )
        {
            var at = from + dice.Chance.Below(length);
            faults.Add(new Fault.ForeignDisk(at, dice.SomeNode(), dice.Between(1_000, 6_000), dice.Chance.NextBits()));
        }
    }

    private static bool MakesEmpty(Fault fault) =>
        fault is Fault.LostDisk or Fault.BitFlip or Fault.LostMajority or Fault.ForgetfulDisk;
}
