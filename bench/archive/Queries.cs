using System.Diagnostics;
using ClusterRas.Wire.V1;

namespace ClusterRas.ArchiveBench;

/// <summary>Times the calls that read the archive.</summary>
internal sealed class Queries(Server server, int agents, int runs, Table table)
{
    private readonly long now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public async Task RunAsync()
    {
        foreach (var (name, request) in Filters())
        {
            await TimeAsync($"List: {name}", async () =>
            {
                var page = await server.Cluster.ListIncidentsAsync(request, server.Call);
                return (page.Incidents.Count, page.Warnings);
            });
        }

        await ShowAsync("rare", SiteHistory.RareSignature);
        await ShowAsync("common", SiteHistory.CommonSignature);
        await TimeAsync("Audit", async () =>
        {
            var page = await server.Cluster.ListActsAsync(new() { Count = 1000 }, server.Call);
            return (page.Acts.Count, page.Warnings);
        });
        foreach (var days in (int[])[30, 365, SiteHistory.Days])
        {
            await TimeAsync($"Crashes: all pages, {days} days", () => CrashesAsync(days));
            await TimeAsync($"Stats: {days} days", async () =>
            {
                var request = new GetStatsRequest { SinceUnixMs = (long)Ago(days) };
                var report = await server.Statistics.GetStatsAsync(request, server.Call);
                return (report.Failures, report.Warnings);
            });
        }
    }

    private ulong Ago(int days) => (ulong)(now - (days * TimeSpan.MillisecondsPerDay));

    private IEnumerable<(string Name, ListIncidentsRequest Request)> Filters()
    {
        var (common, rare, flood) = (SiteHistory.CommonSignature, SiteHistory.RareSignature, SiteHistory.FloodNode);
        var (rack, half) = ($"synth[1-{Math.Min(agents, 40)}]", $"synth[1-{agents / 2}]");
        const EventKind Oom = EventKind.OutOfMemory;
        return
        [
            ("no filter", new()),
            ("closed", new() { State = IncidentState.Closed }),
            ("one node", new() { VictimNodeName = "synth2" }),
            ("the flooding node", new() { VictimNodeName = flood }),
            ("a rack with that node", new() { VictimNodeName = rack }),
            ("half the nodes", new() { VictimNodeName = half }),
            .. Enum.GetValues<EventKind>()
                .Where(static kind => kind != EventKind.Unspecified)
                .Select(static kind => ($"kind {kind}", new ListIncidentsRequest { Kinds = { kind } })),
            ("two kinds", new() { Kinds = { EventKind.PowerOff, EventKind.Silent } }),
            ("rare signature", new() { Signature = rare }),
            ("common signature", new() { Signature = common }),
            ("prefix of several rare ones", new() { Signature = rare[..2] }),
            ("prefix of the common and a rare", new() { Signature = common[..3] }),
            ("a job", new() { Job = SiteHistory.OldestJob }),
            ("a unit in a tenth of all", new() { Job = SiteHistory.CommonUnit }),
            ("last week", new() { SinceUnixMs = Ago(7) }),
            ("an old week", new() { SinceUnixMs = Ago(607), UntilUnixMs = Ago(600) }),
            ("two years", new() { SinceUnixMs = Ago(SiteHistory.Days) }),
            ("until last week", new() { UntilUnixMs = Ago(7) }),
            ("flooding node, power-offs", new() { VictimNodeName = flood, Kinds = { EventKind.PowerOff } }),
            ("flooding node, rare signature", new() { VictimNodeName = flood, Signature = rare }),
            (
                "half the nodes, panics, a year",
                new()
                {
                    VictimNodeName = half,
                    Kinds = { EventKind.Panic },
                    SinceUnixMs = Ago(365),
                }
            ),
            (
                "one node, common signature, old",
                new()
                {
                    VictimNodeName = "synth2",
                    Signature = common,
                    UntilUnixMs = Ago(365),
                }
            ),
            ("no match: signature", new() { Signature = "0000000000000000" }),
            ("no match: job", new() { Job = "7" }),
            ("no match: period", new() { UntilUnixMs = Ago(3000) }),
            ("no match: common signature and kind", new() { Signature = common, Kinds = { Oom } }),
            ("no match: common unit and kind", new() { Job = SiteHistory.CommonUnit, Kinds = { Oom } }),
        ];
    }

    private async Task ShowAsync(string name, string signature)
    {
        var listed = await server.Cluster.ListIncidentsAsync(new() { Signature = signature }, server.Call);
        var request = new GetIncidentRequest { Id = listed.Incidents[^1].Id };
        await TimeAsync($"Show: {name} signature", async () =>
            ((await server.Cluster.GetIncidentAsync(request, server.Call)).SameCrash?.Count ?? 1, [])
        );
    }

    private async Task<(long, IEnumerable<string>)> CrashesAsync(int days)
    {
        var (request, count) = (new ListCrashesRequest { SinceUnixMs = Ago(days) }, 0);
        while (true)
        {
            var page = await server.Cluster.ListCrashesAsync(request, server.Call);
            count += page.Crashes.Count;
            if (!page.More)
            {
                return (count, page.Warnings);
            }

            request.AfterSignature = page.Crashes[^1].Signature;
        }
    }

    /// <summary>The first call is not counted. A warning can mean that the server gave up on its archive.</summary>
    private async Task TimeAsync(string name, Func<Task<(long Count, IEnumerable<string> Warnings)>> call)
    {
        var (wall, cpu) = (new List<double>(), new List<double>());
        var (count, warnings) = await call();
        for (var run = 0; run < runs; run++)
        {
            var (before, watch) = (server.Usage.CpuMs, Stopwatch.StartNew());
            warnings = warnings.Union((await call()).Warnings);
            wall.Add(watch.Elapsed.TotalMilliseconds);
            cpu.Add(server.Usage.CpuMs - before);
        }

        table.Add(
            name,
            $"{Trial.Median(wall):0} / {Trial.Median(cpu):0} ({count}) {string.Join(' ', warnings)}".Trim()
        );
    }
}
