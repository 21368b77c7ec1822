namespace ClusterRas.Simulator.Faults;

/// <summary>A log that grew alone meets the others': in a part of the lives, since faults that come one by one seldom make one.</summary>
/// <param name="dice">Of its own, so that the rest of a plan does not hang on it.</param>
/// <param name="faults">Of the plan so far.</param>
internal sealed class MinorityFaults(Dice dice, List<Fault> faults)
{
    private const int ReportsMax = 12;

    /// <returns>The limits of this life; null: as in the product.</returns>
    public TableLimits? Draw(TimeSpan from, TimeSpan length)
    {
        var isLonely = dice.Chance.Chance(1, 4);
        if (faults.OfType<Fault.LostMajority>().FirstOrDefault() is { } lost)
        {
            DrawBefore(lost, from);
            return null;
        }

        if (isLonely)
        {
            DrawLonely(from, length);
            return null;
        }

        return dice.Chance.Chance(1, 5) ? DrawElectedAgain(from, length) : null;
    }

    // Where it survives it has the longest log, and not the newest.
    private void DrawBefore(Fault.LostMajority lost, TimeSpan from)
    {
        var alone = dice.Between(1_500, 3_000);
        if (dice.Shape.NodeCount > 3 && lost.At - alone >= from && dice.Chance.Chance(2, 3))
        {
            var reports = ReportsMax + (int)dice.Chance.Below(ReportsMax);
            faults.Add(new Fault.LonelyMaster(lost.At - alone, null, alone, reports, dice.Chance.NextBits()));
        }
    }

    private TableLimits? DrawElectedAgain(TimeSpan from, TimeSpan length)
    {
        var deaf = dice.Chance.Chance(1, 2) ? dice.Between(100, 400) : TimeSpan.Zero;
        var entries = ReportsMax + (int)dice.Chance.Below(ReportsMax);
        var at = from + dice.Chance.Below(length - TimeSpan.FromSeconds(5));
        faults.Add(new Fault.ElectedAgain(at, null, deaf, dice.Between(1_200, 2_500), entries, dice.Chance.NextBits()));

        // Then a batch may end where two logs are still equal, and what differs stands behind it.
        return deaf > TimeSpan.Zero ? TableLimits.OfBatches(1 + (int)dice.Chance.Below(3)) : null;
    }

    private void DrawLonely(TimeSpan from, TimeSpan length)
    {
        for (var i = 1 + dice.Chance.Below(2); i > 0; i--)
        {
            var at = from + dice.Chance.Below(length);
            var reports = 1 + (int)dice.Chance.Below(ReportsMax);
            var alone = dice.Between(800, 4_000);
            faults.Add(new Fault.LonelyMaster(at, null, alone, reports, dice.Chance.NextBits()));
            if (dice.Chance.Chance(1, 3))
            {
                // What must give way is still being written when it is back.
                var latency = (alone * 0.2) + dice.Chance.Below(alone * 0.8);
                faults.Add(new Fault.SlowDisk(at, null, alone + dice.Between(0, 2_000), latency));
            }
        }
    }
}
