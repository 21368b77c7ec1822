using System.Diagnostics;
using System.Globalization;
using System.Runtime;
using ClusterRas.Fabric;
using ClusterRas.Simulator.Coverage;
using ClusterRas.Simulator.Detection;
using ClusterRas.Simulator.Oracles;

namespace ClusterRas.Simulator;

/// <summary>What a sweep prints: the broken lives and how far it is, then its numbers, and last of all one line that sums up.</summary>
internal sealed class SweepReport(TextWriter output, Arguments arguments)
{
    // Some minutes on two cores: a sweep of a night is not taken for a hung one, and one that is killed has left its count.
    private const int ProgressEveryRuns = 10_000;

    private readonly Stopwatch watch = new();
    private TimeSpan processorBefore;
    private int playedCount;
    private int brokenCount;
    private ulong nextSeed;

    public void Begin(ulong first)
    {
        var what = arguments.For is { } time ? Say($"for {time}") : Say($"{arguments.Count} lives");
        var only = string.Concat(arguments.With.Select(kind => $", only with {kind}"));
        var more =
            arguments.KindRunsMin > 0 ? Say($", then rare faults until each has had {arguments.KindRunsMin}") : "";
        output.WriteLine(Say($"sweeping {what} from seed {first}{only}{more}"));
        nextSeed = first;
        processorBefore = Environment.CpuUsage.TotalTime;
        watch.Start();
    }

    public void OnPlayed(SimulationRun run)
    {
        nextSeed = Math.Max(nextSeed, run.Plan.Seed + 1);
        if (run.Violation is not null)
        {
            brokenCount++;
            output.WriteLine(arguments.ReportOf(run));
        }

        if (++playedCount % ProgressEveryRuns == 0)
        {
            output.WriteLine(
                Say($"so far {playedCount} lives in {watch.Elapsed.TotalMinutes:0} min; {brokenCount} broken")
            );
        }
    }

    /// <returns>True: all promises were kept and, where that was asked, the faults have been everywhere.</returns>
    public bool End(Sweep sweep)
    {
        var missed = arguments.Coverage ? Cover(sweep) : [];
        Count(sweep);
        Succeed(sweep);
        if (sweep.Tally.Failovers.WhyTooSlow is { } slow)
        {
            output.WriteLine($"all seeds: L4 broken {slow}");
        }

        Alarm(sweep);
        if (arguments.Report)
        {
            Rate(sweep, Environment.CpuUsage.TotalTime - processorBefore);
        }

        output.WriteLine(Say($"to go on with new lives: --from {nextSeed}"));
        var seconds = watch.Elapsed.TotalSeconds;
        var (runs, simulated) = (sweep.RunCount / seconds, sweep.Simulated.TotalSeconds / seconds);
        output.WriteLine(
            Say(
                $"{sweep.RunCount} lives in {seconds:0.0} s: {runs:0.0} lives and {simulated:0} simulated seconds per second; {sweep.Broken.Count} broken"
            )
        );
        return sweep.Broken.Count == 0 && sweep.Tally.Failovers.WhyTooSlow is null && missed.Count == 0;
    }

    private IReadOnlyList<string> Cover(Sweep sweep)
    {
        var table = new CoverageTable(sweep.Tally, sweep.RunCount, arguments.NodeCount);
        output.Write(table);
        foreach (var pair in table.Missed)
        {
            output.WriteLine("too seldom: " + pair);
        }

        return table.Missed;
    }

    private void Count(Sweep sweep)
    {
        var kinds = sweep.Tally.Kinds;
        output.WriteLine(
            Say(
                $"{sweep.RunCount} lives, {sweep.Simulated.TotalHours:0.0} simulated hours, {kinds.Values.Sum()} faults:"
            )
        );
        output.WriteLine("  " + string.Join(", ", kinds.Select(kind => Say($"{kind.Key} {kind.Value}"))));
        var moments = sweep.Tally.Moments.Select(pair => Say($"{pair.Key} {pair.Value.Came} of {pair.Value.Waited}"));
        output.WriteLine("moments that came: " + string.Join(", ", moments));
    }

    private void Succeed(Sweep sweep)
    {
        foreach (var isReported in (bool[])[true, false])
        {
            var these = sweep.Tally.Failovers.All.Where(one => one.IsReported == isReported).ToArray();
            Succeed(isReported ? "masters whose death was told" : "masters who died without a word", these);
            var alone = these.Where(one => !one.IsStruckAgain).ToArray();
            Succeed("  of them, with no other voter struck meanwhile", alone);
            if (alone.Any(one => one.IsReportedBehindCuts))
            {
                Succeed("    of those, told within reach of a majority", alone.Where(one => !one.IsReportedBehindCuts));
            }
        }
    }

    private void Succeed(string who, IEnumerable<FailoverTime> these)
    {
        var ordered = these.OrderBy(one => (one.Took, one.Seed)).ToArray();
        var all = Array.ConvertAll(ordered, one => one.Took.TotalSeconds);
        output.WriteLine(
            all.Length == 0
                ? $"{who}: none"
                : Say($"{who}: {all.Length}; from the last beat to their successor's first commit ")
                    + Say($"p50 {At(all, 0.5):0.000}, p99 {At(all, 0.99):0.000}, ")
                    + Say($"p99.9 {At(all, 0.999):0.000}, worst {all[^1]:0.000} s (seed {ordered[^1].Seed})")
        );
    }

    private void Alarm(Sweep sweep)
    {
        foreach (var profile in TimingProfile.All.Where(sweep.NodeHours.ContainsKey))
        {
            var alarms = sweep.Broken.Count(run =>
                run.Plan.Profile == profile && run.Violation?.SeenBy == typeof(FalseSilence)
            );
            output.WriteLine(
                $"nodes called silent that were heard, profile {profile}: "
                    + DetectionReport.Bound(alarms, sweep.NodeHours[profile])
            );
        }
    }

    private static double At(double[] sorted, double part) =>
        sorted[(int)Math.Min(sorted.Length * part, sorted.Length - 1)];

    // The program is compiled while lives are played, some of it beside them, which says nothing about how fast they are.
    private void Rate(Sweep sweep, TimeSpan processor)
    {
        var compiling = JitInfo.GetCompilationTime();
        output.WriteLine(
            Say(
                $"on one core: {sweep.RunCount / sweep.Played.TotalSeconds:0.0} lives a second, {sweep.Simulated / sweep.Played:0} times as fast as the clock"
            )
        );
        output.WriteLine(
            Say(
                $"with {compiling.TotalSeconds:0.0} s in which the program was compiled, by processor time: {sweep.Simulated / processor:0} times"
            )
        );
    }

    private static string Say(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
