using System.Runtime.InteropServices;
using ClusterRas.Fabric;
using ClusterRas.Storage.Archive;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>Computes the statistics of one period. docs/guides/trends.md defines them.</summary>
internal sealed class StatsBuilder
{
    private const int IntervalsMax = 100;
    private const int ChartedKernels = 4;

    private readonly long from;
    private readonly long until;
    private readonly V1.StatsReport report;
    private readonly RateTable kernels = new();
    private readonly RateTable models = new();
    private readonly List<(NodeId Id, Tally Tally, long LastFailure)> nodes = [];
    private readonly Dictionary<string, (V1.SignatureStats Row, NodeId? LastNode)> signatures = [];
    private readonly Dictionary<(string Kernel, int Interval), int> charted = [];
    private readonly List<long> recoveries = [];
    private readonly Tally[] intervals;

    private StatsBuilder(long from, long until)
    {
        (this.from, this.until) = (from, until);
        const long week = 7 * Tally.DayMs;
        long[] steps =
        [
            Tally.DayMs / 24,
            Tally.DayMs / 4,
            Tally.DayMs,
            week * (1 + ((until - from) / week / IntervalsMax)),
        ];
        report = new()
        {
            FromUnixMs = from,
            UntilUnixMs = until,
            IntervalMs = steps.First(step => (until - from) / step < IntervalsMax),
        };
        intervals = new Tally[until > from ? IntervalOf(until - 1) + 1 : 0];
    }

    /// <param name="since">The period begins here, or with the history if that is later.</param>
    /// <param name="top">The most rows of each ranking.</param>
    /// <param name="outages">Null leaves them out.</param>
    public static V1.StatsReport Build(
        HistoryReader history,
        long since,
        long until,
        int top,
        Func<NodeId, bool> includes,
        Func<NodeId, string> nameOf,
        OutageReport? outages = null
    )
    {
        var start = history.Start();
        var builder = new StatsBuilder(Math.Min(until, Math.Max(since, start ?? until)), until);
        builder.report.HistoryFromUnixMs = start ?? 0;
        foreach (var (id, node) in history.Since(builder.from).Where(node => includes(node.Node)))
        {
            builder.Add(id, node);
            outages?.Add(id, node, builder.from, until);
        }

        builder.Summarize();
        builder.Rank(top, nameOf);
        outages?.WriteTo(builder.report, top);

        // Also before the period, or an old crash would look new.
        foreach (var row in builder.report.Signatures)
        {
            row.FirstSeenUnixMs = history.FirstSeen(row.Signature, includes) ?? row.LastSeenUnixMs;
        }

        return builder.report;
    }

    private int IntervalOf(long time) => (int)((time / report.IntervalMs) - (from / report.IntervalMs));

    private long StartOf(int interval) => ((from / report.IntervalMs) + interval) * report.IntervalMs;

    private void Add(NodeId id, NodeHistory node)
    {
        var (total, lastFailure) = (default(Tally), 0L);
        var model = node.Boots.FindLast(static boot => boot.Details is not null).Details?.Model ?? "";
        foreach (var span in node.Spans())
        {
            // A boot that was too short to be described still ran on the same machine.
            model = span.Boot.Details?.Model ?? model;
            var kernel = span.Boot.Details?.Kernel ?? "";
            var time = AddTime(span.Start, span.UpUntil, isUp: true);
            time += span.Ending is { IsFailure: true } ? AddTime(span.UpUntil, span.End, isUp: false) : default;
            if (time != default)
            {
                Count(kernel, time, Math.Max(from, span.Start));
            }

            foreach (var outage in CollectionsMarshal.AsSpan(node.Outages)[span.Outages])
            {
                if (outage.StartUnixMs < from || outage.StartUnixMs >= until)
                {
                    continue;
                }

                AddSignature(outage);
                report.Panics += outage.Kind == OutageKind.Panic ? 1 : 0;
                report.Interruptions += outage.Kind == OutageKind.Interruption ? 1 : 0;

                // A power-off request and the shutdown that follows it are two incidents.
                report.Planned += outage.Kind == OutageKind.Planned && outage.Id == span.Ending?.Id ? 1 : 0;
                if (outage.IsFailure)
                {
                    var (failed, interval) = (outage.IsOtherBoot ? "" : kernel, IntervalOf(outage.StartUnixMs));
                    Count(failed, new(1, 0, 0), outage.StartUnixMs);
                    intervals[interval].Failures++;
                    report.LostJobs += outage.LostJobs;
                    CollectionsMarshal.GetValueRefOrAddDefault(charted, (failed, interval), out _)++;
                    lastFailure = Math.Max(lastFailure, outage.StartUnixMs);
                    if (span.End <= until && span.RecoveryMs(outage) is { } recovery)
                    {
                        recoveries.Add(recovery);
                    }
                }
            }
        }

        if (total != default)
        {
            nodes.Add((id, total, lastFailure));
        }

        void Count(string kernel, Tally tally, long seen)
        {
            total += tally;
            kernels.Add(kernel, id, tally, seen);
            models.Add(model, id, tally, seen);
        }
    }

    /// <returns>The part that lies in the period.</returns>
    private Tally AddTime(long start, long end, bool isUp)
    {
        (start, end) = (Math.Max(start, from), Math.Min(end, until));
        var sum = default(Tally);
        while (start < end)
        {
            var interval = IntervalOf(start);
            var length = Math.Min(end, StartOf(interval + 1)) - start;
            var part = isUp ? new Tally(0, length, 0) : new Tally(0, 0, length);
            intervals[interval] += part;
            sum += part;
            start += length;
        }

        return sum;
    }

    private void AddSignature(OutageRow outage)
    {
        if (!outage.IsFailure || outage.Signature.Length == 0)
        {
            return;
        }

        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(signatures, outage.Signature, out _);
        var row = known.Row ??= new() { Signature = outage.Signature };
        row.Failures++;
        row.LostJobs += outage.LostJobs;
        row.Nodes += known.LastNode == outage.Node ? 0 : 1;
        known.LastNode = outage.Node;
        if (outage.StartUnixMs >= row.LastSeenUnixMs)
        {
            (row.LastSeenUnixMs, row.LastIncident, row.Cause) = (outage.StartUnixMs, outage.Id, outage.Cause);
        }
    }

    private void Summarize()
    {
        var total = Tally.Sum(intervals);
        (report.Failures, report.NodeDays, report.DowntimeMs) = (total.Failures, total.NodeDays, total.DownMs);
        (report.NodeCount, report.FailedNodes) = (nodes.Count, nodes.Count(static node => node.Tally.Failures > 0));
        report.Intervals.Add(
            intervals.Select(
                (tally, at) =>
                    new V1.IntervalStats
                    {
                        StartUnixMs = StartOf(at),
                        Failures = tally.Failures,
                        NodeDays = tally.NodeDays,
                        DowntimeMs = tally.DownMs,
                    }
            )
        );
        report.Recovered = recoveries.Count;
        if (recoveries.Count > 0)
        {
            recoveries.Sort();
            report.RecoveryMeanMs = recoveries.Sum() / recoveries.Count;
            (report.RecoveryMedianMs, report.RecoveryP90Ms) = (NearestRank(50), NearestRank(90));
        }

        long NearestRank(int percent) => recoveries[(((recoveries.Count * percent) + 99) / 100) - 1];
    }

    private void Rank(int top, Func<NodeId, string> nameOf)
    {
        var badNodes = kernels.OutlierNodes();
        report.Kernels.Add(kernels.Rows(badNodes, nameOf).Take(top));
        report.Models.Add(models.Rows(badNodes, nameOf).Take(top));
        foreach (var kernel in report.Kernels.Where(static row => row.Failures > 0).Take(ChartedKernels))
        {
            kernel.IntervalFailures.Add(intervals.Select((_, at) => charted.GetValueOrDefault((kernel.Name, at))));
        }

        report.Nodes.Add(
            nodes
                .Where(static node => node.Tally.Failures > 0)
                .OrderByDescending(node =>
                    (badNodes.Contains(node.Id), node.Tally.Failures, node.Tally.DownMs, -node.Id.Value)
                )
                .Take(top)
                .Select(node => new V1.NodeStats
                {
                    Name = nameOf(node.Id),
                    Failures = node.Tally.Failures,
                    NodeDays = node.Tally.NodeDays,
                    DowntimeMs = node.Tally.DownMs,
                    LastFailureUnixMs = node.LastFailure,
                    Outlier = badNodes.Contains(node.Id),
                })
        );
        report.Signatures.Add(
            signatures
                .Values.Select(static known => known.Row)
                .OrderByDescending(static row => (row.Failures, row.LastIncident))
                .Take(top)
        );
    }
}
