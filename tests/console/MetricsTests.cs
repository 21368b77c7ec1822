using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterRas.Console.View;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

public sealed class MetricsTests
{
    /// <summary>Where build/install-test-tools puts it.</summary>
    private static readonly string Unpacked = Path.GetFullPath(
        Path.Combine(AppContext.BaseDirectory, "..", "..", "..", "promtool", "usr", "bin", "promtool")
    );

    [Fact]
    public void Metrics_TellWhatTheStatusTells()
    {
        var known = new Known { Storage = "disk full" };
        known.Join(2);
        known.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic));

        var lines = MetricsText.Of(known.Status(), "1.2").Split('\n');

        lines.ShouldContain("clusterras_build_info{version=\"1.2\"} 1");
        lines.ShouldContain("clusterras_is_master{} 1");
        lines.ShouldContain("clusterras_master_heard_age_seconds{} 0.04");
        lines.ShouldContain("clusterras_quorum_spare{} 1");
        lines.ShouldContain("clusterras_storage_stalled{} 1");
        lines.ShouldContain("clusterras_incidents_open{kind=\"panic\"} 1");
        lines.ShouldContain("clusterras_incidents_open{kind=\"out of memory\"} 0");
        lines.ShouldContain("clusterras_node_state{node=\"n02\",state=\"told\"} 1");
    }

    [Fact]
    public void Metrics_ShowMaintenance_ButNoOtherMute_AndNoneThatHasEnded()
    {
        var known = new Known();
        var audit = new AuditDetails("ann", "", 0);
        known.Log(new EntryPayload.Muted(Known.Node(1), [], long.MaxValue, true, audit));
        known.Log(new EntryPayload.Muted(Known.Node(2), [], 1000, true, audit));
        known.Log(new EntryPayload.Muted(Known.Node(3), [EventKind.LinkChange], long.MaxValue, false, audit));

        var lines = MetricsText.Of(known.Status(), "1.2").Split('\n');

        lines.ShouldContain("clusterras_in_maintenance{} 1");
        lines.ShouldContain("clusterras_node_maintenance{node=\"n01\"} 1");
        lines.ShouldContain("clusterras_node_maintenance{node=\"n02\"} 0");
        lines.ShouldContain("clusterras_node_maintenance{node=\"n03\"} 0");
    }

    [Theory]
    [InlineData(PanicReportingState.Armed, "armed", 1)]
    [InlineData(PanicReportingState.Degraded, "degraded", 1)]
    [InlineData(PanicReportingState.SendOnly, "send_only", 1)]
    [InlineData(PanicReportingState.Unverified, "unverified", 1)]
    [InlineData(PanicReportingState.Disabled, "disabled", 0)]
    [InlineData(PanicReportingState.ModuleMissing, "module_missing", 0)]
    [InlineData(PanicReportingState.NoNetpoll, "no_netpoll", 0)]
    [InlineData(PanicReportingState.NoPeers, "no_peers", 0)]
    [InlineData(PanicReportingState.CrashKernelFirst, "crash_kernel_first", 0)]
    [InlineData(PanicReportingState.SelfTestFailed, "self_test_failed", 0)]
    [InlineData(PanicReportingState.Failed, "failed", 0)]
    [InlineData(PanicReportingState.Unknown, "unknown", 0)]
    public void Metrics_ShowPanicReporting(PanicReportingState state, string name, int armed)
    {
        var none = PanicReportingStatus.None;
        var status = new Known().Status() with
        {
            PanicReporting = new(none.Nodes.Add(Known.Node(2), state), "eth1 is down", none.Datagrams.Add("forged", 3)),
        };

        var lines = MetricsText.Of(status, "1.2").Split('\n');

        lines.ShouldContain($"clusterras_panic_reporting_armed{{node=\"n02\"}} {armed}");
        lines.ShouldContain($"clusterras_panic_reporting_state{{node=\"n02\",state=\"{name}\"}} 1");
        lines.ShouldContain("# TYPE clusterras_kernel_datagrams_total counter");
        lines.ShouldContain("clusterras_kernel_datagrams_total{result=\"forged\"} 3");
        PanicReportingViewBuilder.Of(status, Known.Node(1)).Reason.ShouldContain("eth1");
        PanicReportingViewBuilder.Of(status, Known.Node(2)).Reason.ShouldNotContain("eth1");
    }

    [Fact]
    public void Metrics_OfNobodyKnown_LeaveOutWhatIsNotKnown()
    {
        var text = MetricsText.Of(new Known { Master = null }.Status(), "a\"b\\c\nd");

        text.ShouldNotContain("clusterras_master_heard_age_seconds");
        text.ShouldContain("clusterras_master_known{} 0\n");
        text.ShouldContain("version=\"a\\\"b\\\\c\\nd\"");
    }

    [Fact]
    public async Task EachScrape_HasExactlyTheCurrentSeries()
    {
        using var endpoint = new PrometheusEndpoint("1.2");
        var panicked = new Known { Master = null };
        panicked.Join(2);
        panicked.Open(2, EventKind.Panic, Known.Report(3, 2, EventKind.Panic));

        foreach (var status in new[] { new Known().Status(), panicked.Status(), new Known().Status() })
        {
            var expected =
                from measure in Measure.All
                from sample in measure.Take(status, "1.2")
                select Series(measure.PrometheusName, sample.Labels.Select(label => $"{label.Name}=\"{label.Value}\""));
            var scraped =
                from line in (await endpoint.TextAsync(status)).Split('\n')
                where line is [not '#', ..]
                let parts = line[..line.LastIndexOf(' ')].TrimEnd('}').Split('{', ',')
                select Series(parts[0], parts.Skip(1));
            scraped.ShouldBe(expected, ignoreOrder: true);
        }

        static string Series(string name, IEnumerable<string> labels) =>
            $"{name} {string.Join(',', labels.Order(StringComparer.Ordinal))}";
    }

    [Fact]
    public async Task Metrics_AreAcceptedByPromtool()
    {
        var (exitCode, text) = await PromtoolAsync(
            MetricsText.Of(new Known().Status(), "1.2\n\"x\""),
            "check",
            "metrics"
        );
        text.ShouldBe("");
        exitCode.ShouldBe(0);
    }

    [Fact]
    public async Task Alerts_FireWhenTheyShould_ByPromtool()
    {
        var (exitCode, text) = await PromtoolAsync(
            "",
            "test",
            "rules",
            Path.Combine(AppContext.BaseDirectory, "prometheus", "alerts.test.yml")
        );
        text.ShouldBe("");
        exitCode.ShouldBe(0);
    }

    [Fact]
    public async Task Alerts_NameMetricsThatThereAre()
    {
        var rules = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "prometheus", "alerts.yml"));
        var there = Measure.All.Select(measure => measure.PrometheusName);
        var named = Regex.Matches(rules, "clusterras_[a-z_]+").Select(match => match.Value).Distinct();
        named.Except(there).ShouldBeEmpty();
    }

    [Fact]
    public async Task Dashboard_AsksForMetricsThatThereAre_InWordsThatPrometheusTakes_AndLeavesNoneOut()
    {
        var file = Path.Combine(AppContext.BaseDirectory, "grafana", "clusterras.json");
        using var dashboard = JsonDocument.Parse(await File.ReadAllTextAsync(file));
        var panels = dashboard.RootElement.GetProperty("panels").EnumerateArray().ToList();
        var queries = panels
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray())
            .Select(target => target.GetProperty("expr").GetString()!)
            .ToList();
        var named = queries
            .SelectMany(query => Regex.Matches(query, "clusterras_[a-z_]+").Select(match => match.Value))
            .ToHashSet();

        var there = Measure.All.Select(measure => measure.PrometheusName).ToList();
        named.Except(there).ShouldBeEmpty("asked for, and told by nobody");
        there
            .Except(named)
            .Except([
                "clusterras_voters",
                "clusterras_voters_live",
                "clusterras_quorum_spare_planned",
                "clusterras_incidents_held",
                "clusterras_server_info",
            ])
            .ShouldBeEmpty("told, and not shown");
        panels.Select(panel => panel.GetProperty("id").GetInt32()).ShouldBeUnique();

        // As rules, so that promtool reads them.
        var rules = queries.Select((query, at) => $"  - {{ record: q{at}, expr: {JsonSerializer.Serialize(query)} }}");
        var (exitCode, text) = await PromtoolAsync(
            $"groups:\n- name: dashboard\n  rules:\n{string.Join('\n', rules)}\n",
            "check",
            "rules",
            "/dev/stdin"
        );
        text.ShouldBe("");
        exitCode.ShouldBe(0);
    }

    /// <summary>What it complains about; its success is said elsewhere.</summary>
    private static async Task<(int ExitCode, string Said)> PromtoolAsync(string input, params string[] args)
    {
        var start = new ProcessStartInfo(File.Exists(Unpacked) ? Unpacked : "promtool", args)
        {
            RedirectStandardInput = true,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        };
        Process? process = null;
        try
        {
            process = Process.Start(start);
        }
        catch (System.ComponentModel.Win32Exception)
        {
            // It is said below.
        }

        Assert.SkipWhen(process is null, "promtool is not there; build/install-test-tools unpacks it as root");
        using (process)
        {
            await process!.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
            var output = process.StandardOutput.ReadToEndAsync();
            var text = await process.StandardError.ReadToEndAsync();
            await output;
            await process.WaitForExitAsync();
            return (process.ExitCode, text);
        }
    }
}
