namespace ClusterRas.Protocol;

/// <summary>What an outage waits for. The log stores the numbers.</summary>
public enum OutageWait
{
    None = 0,

    /// <summary>The node is draining.</summary>
    Jobs = 1,

    Reboot = 2,

    /// <summary>Its checks, and then its release.</summary>
    Test = 3,

    /// <summary>The drain cap or the limit on reboots.</summary>
    Budget = 4,

    Person = 5,
}

/// <summary>Decides what an outage waits for, now and at each moment of its past.</summary>
public static class OutageWaits
{
    /// <summary>A reboot or a test that has taken this long needs a person.</summary>
    public const long PatienceMs = 15 * TimeSpan.MillisecondsPerMinute;

    /// <param name="holds">Those that last at that time.</param>
    /// <param name="scheduler">The node's state in the scheduler then; null: none is recorded.</param>
    public static OutageWait At(long unixMs, List<Hold> holds, SchedulerRecord? scheduler)
    {
        var ofScheduler = scheduler?.State.WaitsFor ?? OutageWait.None;
        var down = holds.Find(static hold => hold.Kind is HoldKind.Failure or HoldKind.Repair);
        if (ofScheduler == OutageWait.Jobs && down is null)
        {
            return OutageWait.Jobs;
        }

        if (ofScheduler == OutageWait.Person || holds.Exists(static hold => hold.Kind == HoldKind.Operator))
        {
            return OutageWait.Person;
        }

        if (down is not null)
        {
            return down.Cause == Hold.PowerOff ? OutageWait.Person : Within(down.Start, OutageWait.Reboot);
        }

        return ofScheduler switch
        {
            OutageWait.Budget => OutageWait.Budget,
            OutageWait.Reboot or OutageWait.Test => Within(scheduler!.At, ofScheduler),
            _ => holds.Count > 0 ? OutageWait.Person : OutageWait.Test,
        };

        OutageWait Within(LogTime since, OutageWait wait) =>
            unixMs - since.UnixMs < PatienceMs ? wait : OutageWait.Person;
    }

    /// <summary>Splits a period of an outage by what it waited for.</summary>
    /// <param name="totalsMs">Indexed by <see cref="OutageWait"/>. The period's parts are added to it.</param>
    public static void Add(Outage outage, long from, long until, Span<long> totalsMs)
    {
        var (holds, active) = (outage.Holds, new List<Hold>());
        List<SchedulerRecord> records = [.. holds.SelectMany(static hold => hold.Scheduler)];
        records.Sort(static (left, right) => left.At.Index.CompareTo(right.At.Index));
        var (begun, recorded) = (0, 0);
        for (var time = from; time < until; )
        {
            for (; begun < holds.Count && holds[begun].Start.UnixMs <= time; begun++)
            {
                active.Add(holds[begun]);
            }

            while (recorded < records.Count && records[recorded].At.UnixMs <= time)
            {
                recorded++;
            }

            active.RemoveAll(hold => hold.End?.UnixMs <= time);
            var scheduler = recorded > 0 ? records[recorded - 1] : null;

            // The answer stays the same until the earliest of these.
            var next = until;
            Consider(begun < holds.Count ? holds[begun].Start.UnixMs : null);
            Consider(recorded < records.Count ? records[recorded].At.UnixMs : null);
            Consider(scheduler?.At.UnixMs + PatienceMs);
            foreach (var hold in active)
            {
                Consider(hold.End?.UnixMs);
                Consider(hold.Start.UnixMs + PatienceMs);
            }

            totalsMs[(int)At(time, active, scheduler)] += next - time;
            time = next;

            void Consider(long? change) => next = change > time && change < next ? change.Value : next;
        }
    }
}
