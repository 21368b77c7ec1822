using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults.Kinds;

namespace ClusterRas.Simulator.Faults;

/// <summary>What operators do in a part of the lives: they move the master, change the map, try a handler, hold drills, mute what they work on, and in some a majority is destroyed
/// and they recover.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class OperatorFaults(Dice dice, List<Fault> faults)
{
    private static readonly TimeSpan StaysFor = TimeSpan.FromSeconds(1.5);

    /// <param name="mayLose">Nobody is gone for good or without its disk: what a recovery may break is not judged here, so
    /// what was committed must be on a disk that is left.</param>
    public void Draw(TimeSpan from, TimeSpan length, bool mayLose)
    {
        if (dice.Chance.Chance(1, 3))
        {
            for (var i = 1 + dice.Chance.Below(3); i > 0; i--)
            {
                faults.Add(new Fault.Handover(Some(), dice.AnyNode()));
            }
        }

        var isLost = mayLose && dice.Chance.Chance(1, 6);
        if (isLost)
        {
            // One disk more may be the last that has all.
            faults.RemoveAll(static fault => fault is Fault.LostDisk or Fault.BitFlip);
            faults.Add(new Fault.LostMajority(Some(), dice.Chance.NextBits()));
        }

        if (dice.Chance.Chance(1, 3))
        {
            for (var i = 1 + dice.Chance.Below(3); i > 0; i--)
            {
                faults.Add(OperatorKinds.DrawApply(dice, Some()));
            }
        }

        if (dice.Chance.Chance(1, 6))
        {
            // Nobody takes over, and soon after the master is needed.
            var at = Some();
            faults.Add(new Fault.UnluckyHeir(at, dice.Between(3_000, 8_000)));
            faults.Add(new Fault.Handover(at + TimeSpan.FromMilliseconds(1), null));
            faults.Add(new Fault.Local(at + dice.Between(600, 3_000), dice.SomeNode(), EventKind.LinkChange, 0));
        }

        if (!isLost && dice.Chance.Chance(1, 10))
        {
            faults.Add(new Fault.HastyRecovery(Some(), dice.Chance.Chance(1, 2), dice.Chance.NextBits()));
        }

        if (dice.Chance.Chance(1, 6))
        {
            faults.Add(new Fault.Maintenance(Some(), dice.SomeNode(), dice.Between(500, 6_000)));
        }

        if (dice.Chance.Chance(1, 10))
        {
            // There and back, and so again: who has handed over before must do so another time.
            var (at, group) = (Some(), dice.Shape.Topology.ControlGroup);
            for (var turn = 0; turn < 4; turn++)
            {
                faults.Add(new Fault.Handover(at + (turn * StaysFor), group[turn % 2]));
            }
        }

        if (dice.Chance.Chance(1, 8))
        {
            // And its victim dies in earnest meanwhile, with a word or without.
            var (at, victim) = (Some(), dice.SomeNode());
            faults.Add(
                ReportKinds.Vary(
                    new Fault.Said(at, dice.SomeNode(), victim, EventKind.Panic, dice.WindowMs()) { IsDrill = true }
                )
            );
            var (dies, back) = (at + dice.Between(100, 2_000), dice.Between(1_000, 15_000));
            faults.Add(
                dice.Chance.Chance(1, 2)
                    ? new Fault.Panic(dies, victim, dice.WindowMs(), back)
                    : new Fault.PowerCut(dies, victim, back)
            );
        }

        if (dice.Chance.Chance(1, 16))
        {
            // He closes what is said of a machine that is off, mends it, and it fails again: for long enough to outlast what else is wrong.
            var (at, machine) = (from + dice.Chance.Below(length - TimeSpan.FromSeconds(6)), dice.SomeNode());
            faults.Add(new Fault.PowerCut(at, machine, TimeSpan.FromSeconds(2.5)));
            faults.Add(new Fault.Maintenance(at, machine, dice.Between(1_500, 2_500)));
            faults.Add(new Fault.PowerCut(at + dice.Between(5_000, 6_000), machine, dice.Between(10_000, 20_000)));
        }

        if (dice.Chance.Chance(1, 6))
        {
            faults.Add(new Fault.TrialHandler(Some(), dice.Between(100, 5_000)));
        }

        if (dice.Chance.Chance(1, 6))
        {
            for (var i = 1 + dice.Chance.Below(3); i > 0; i--)
            {
                EventKind? kind = dice.Chance.Chance(1, 2) ? null : EventKind.Panic;
                faults.Add(new Fault.Muting(Some(), dice.AnyNode(), kind, dice.Between(1, 60_000)));
            }
        }

        if (dice.Chance.Chance(1, 12))
        {
            // For long enough to be let go; and in half of these its machine is off by then.
            var (at, node, away) = (from + dice.Between(0, 2_000), dice.SomeNode(), dice.Between(10_000, 14_000));
            faults.Add(new Fault.Apply(at, node, TopologyEditKind.Remove, away) { RunsOn = dice.Chance.Chance(1, 2) });
            if (dice.Chance.Chance(1, 2))
            {
                faults.Add(new Fault.PowerCut(at + dice.Between(0, 1_500), node, away));
            }
        }

        if (dice.Chance.Chance(1, 12))
        {
            faults.Add(new Fault.CrossedMap(Some(), null, dice.Chance.NextBits()));
        }

        TimeSpan Some() => from + dice.Chance.Below(length);
    }
}
