using System.Runtime.InteropServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>Sums up the outages of one period. docs/guides/trends.md defines the figures.</summary>
/// <param name="by">"cause", "node" or the key of a label.</param>
internal sealed class OutageReport(NodeStatus status, ArchiveReader archive, string by)
{
    public const string ByCause = "cause";
    public const string ByNode = "node";

    private readonly Row total = new();
    private readonly Dictionary<string, Row> rows = [];
    private readonly bool nodesMaySleep = new OutageFinder(status).NodesMaySleep;

    /// <summary>Adds a node's outages, as far as they lie both in the period and in its time as a part of the cluster.</summary>
    public void Add(NodeId node, NodeHistory history, long from, long until)
    {
        var spans = Membership(history, from, until);
        if (spans.Count == 0)
        {
            return;
        }

        var ofNode = by == ByCause ? null : RowOf(by == ByNode ? status.Nodes.NameOf(node) : LabelOf(node));
        var memberMs = spans.Sum(static span => span.End - span.Start);
        total.MemberMs += memberMs;
        ofNode?.MemberMs += memberMs;

        Span<long> waits = stackalloc long[Row.WaitCount];
        var countedUntil = 0L;
        foreach (
            var outage in Outage.AllOf(node, archive.HoldsSince(node, from).Select(Ended), nodesMaySleep, static _ =>
                null
            )
        )
        {
            var (start, end) = (Math.Max(outage.SinceUnixMs, countedUntil), outage.End?.UnixMs ?? long.MaxValue);
            countedUntil = Math.Max(countedUntil, end);
            waits.Clear();
            var isInPeriod = false;
            foreach (var span in spans)
            {
                isInPeriod |= outage.SinceUnixMs < span.End && end >= span.Start;
                OutageWaits.Add(outage, Math.Max(start, span.Start), Math.Min(end, span.End), waits);
            }

            if (isInPeriod)
            {
                long? repairMs = end <= until ? end - outage.SinceUnixMs : null;
                total.Add(waits, repairMs);
                (ofNode ?? RowOf(outage.Cause)).Add(waits, repairMs);
            }
        }
    }

    public void WriteTo(V1.StatsReport report, int top)
    {
        (report.OutageTotal, report.OutagesBy) = (total.Of(""), by);
        report.Outages.Add(
            rows.Where(row => row.Value.Count > 0 || by != ByNode)
                .Select(static row => row.Value.Of(row.Key))
                .OrderByDescending(StatsTables.LostMs)
                .ThenBy(static row => row.Name, Comparer<string>.Create(NodeQuery.Compare))
                .Take(top)
        );
    }

    /// <summary>From a node's first boot until its removal, within the period.</summary>
    private static List<(long Start, long End)> Membership(NodeHistory history, long from, long until)
    {
        List<(long Start, long End)> spans = [];
        foreach (var boot in history.Spans())
        {
            var (start, end) = (Math.Max(boot.Start, from), Math.Min(boot.End, until));
            if (start < end && spans.Count > 0 && spans[^1].Start == end)
            {
                spans[^1] = (start, spans[^1].End);
            }
            else if (start < end)
            {
                spans.Add((start, end));
            }
        }

        return spans;
    }

    // An archive that has missed part of the log may lack the release. The working set has every incident that still waits for one.
    private Hold Ended(Hold hold) =>
        hold.Scheduler is [.., { State.IsOut: true } last] && !status.State.Incidents.ContainsKey(hold.Incident)
            ? hold with
            {
                Scheduler = [.. hold.Scheduler, last with { State = SchedulerState.InService }],
            }
            : hold;

    private string LabelOf(NodeId node) =>
        status.Nodes.LabelsOf(node).FirstOrDefault(label => label.Key == by).Value ?? "";

    private Row RowOf(string name) => CollectionsMarshal.GetValueRefOrAddDefault(rows, name, out _) ??= new();

    private sealed class Row
    {
        public const int WaitCount = (int)OutageWait.Person + 1;

        private readonly long[] waitedMs = new long[WaitCount];
        private readonly List<long> repairsMs = [];

        public int Count { get; private set; }

        public long MemberMs { get; set; }

        /// <param name="repairMs">Null: it had not ended within the period.</param>
        public void Add(ReadOnlySpan<long> waits, long? repairMs)
        {
            Count++;
            for (var at = 0; at < WaitCount; at++)
            {
                waitedMs[at] += waits[at];
            }

            if (repairMs is { } length)
            {
                repairsMs.Add(length);
            }
        }

        public V1.OutageStats Of(string name)
        {
            repairsMs.Sort();
            return new()
            {
                Name = name,
                Outages = Count,
                MemberMs = MemberMs,
                JobsMs = waitedMs[(int)OutageWait.Jobs],
                RebootMs = waitedMs[(int)OutageWait.Reboot],
                TestMs = waitedMs[(int)OutageWait.Test],
                BudgetMs = waitedMs[(int)OutageWait.Budget],
                PersonMs = waitedMs[(int)OutageWait.Person],
                Repaired = repairsMs.Count,
                RepairMedianMs =
                    repairsMs.Count == 0
                        ? 0
                        : (repairsMs[(repairsMs.Count - 1) / 2] + repairsMs[repairsMs.Count / 2]) / 2,
            };
        }
    }
}
