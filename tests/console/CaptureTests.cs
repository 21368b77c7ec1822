using ClusterRas.Console.View;
using ClusterRas.Protocol;
using ClusterRas.Views;
using static ClusterRas.Protocol.CapturePaths;
using static ClusterRas.Protocol.PanicReportingState;

namespace ClusterRas.Console.Tests;

/// <summary>A node's capture method in coverage, health, the node list and metrics.</summary>
public sealed class CaptureTests
{
    private const CapturePaths Notifier = NotifierSetUp | NotifierReady;
    private const CapturePaths Netconsole = NetconsoleSetUp | NetconsoleReady;

    private readonly KnownSite site = new(1);

    [Theory]
    [InlineData(Armed, Notifier | Netconsole, "module", null, null)]
    [InlineData(Armed, NotifierSetUp, "module", null, null)]
    [InlineData(Disabled, Notifier | Netconsole, "notifier", null, null)]
    [InlineData(ModuleMissing, Notifier, "notifier", null, null)]
    [InlineData(ModuleMissing, NotifierSetUp | Netconsole, "netconsole", null, null)]
    [InlineData(SelfTestFailed, Notifier, "notifier", "fallback", "failed on every rail; meanwhile the crash kernel")]
    [InlineData(Disabled, None, "none", null, null)]
    [InlineData(Disabled, NotifierSetUp, "none", "panic_reporting", "installed, but would not report")]
    [InlineData(Disabled, NetconsoleSetUp, "none", "panic_reporting", "no server has received")]
    [InlineData(ModuleMissing, None, "none", "panic_reporting", "not loaded")]
    public void Node_HasTheBestMethodThatWorks(
        PanicReportingState module,
        CapturePaths paths,
        string method,
        string? problem,
        string? warning
    )
    {
        (site.Reporting[1], site.Paths[1]) = (module, paths);
        var status = site.Status();
        var isCovered = method != "none";

        var row = AgentOf(status);
        (EnumNames.Word(row.Capture), row.CaptureImpaired).ShouldBe((method, warning is not null));
        new NodeQuery { IsAgent = true, Capture = [CaptureMethod.None] }
            .Run(status)
            .Nodes.Count.ShouldBe(isCovered ? 0 : 1);
        Coverage.Line(Coverage.Of(status)).ShouldContain(isCovered ? $"1 covered (1 {method})," : "0 covered,");
        var warnings = HealthViewBuilder.Of(status);
        warnings.Count.ShouldBe(warning is null ? 0 : 1);
        warnings.ForEach(one => one.Message.ShouldContain(warning!));

        // The three servers have none.
        var metrics = MetricsText.Of(status, "1").Split('\n');
        metrics.ShouldContain(
            $"clusterras_capture_nodes{{maintenance=\"false\",method=\"{method}\"}} {(isCovered ? 1 : 4)}"
        );
        var series = metrics
            .Where(line => line.StartsWith("clusterras_node_problem{", StringComparison.Ordinal))
            .ToList();
        series.Count.ShouldBe(problem is null ? 0 : 1);
        series.ForEach(line => line.ShouldContain($"problem=\"{problem}\""));
    }

    [Fact]
    public void Health_AndThePicture_AgreeOnEveryCombination()
    {
        foreach (var module in Enum.GetValues<PanicReportingState>())
        {
            foreach (var paths in new[] { None, NotifierSetUp, Notifier, NetconsoleSetUp, Netconsole })
            {
                var capture = new NodeCapture(module, paths);
                var view = PanicReportingViewBuilder.OfAgents(capture);
                (view.Level is Level.Weak or Level.Bad).ShouldBe(capture.IsImpaired, $"{capture}");
            }
        }
    }

    [Fact]
    public void PanicOnNetconsole_IsShownAsOne_AndMarked()
    {
        var agent = KnownSite.Agent(1);
        var id = new IncidentId(new(site.Known.Open(agent.Value + 1, EventKind.Silent, null)));
        site.Known.Log(
            new EntryPayload.Attached(id, new(AttachmentTypes.Panic, AttachmentSources.Netconsole, 0, ""), default)
        );
        var status = site.Status();

        IncidentAccount.Of(status, status.State.Incidents[id]).Title.ShouldBe("cn1 panicked (unauthenticated)");
        var row = AgentOf(status);
        (row.State, row.UnauthenticatedPanic).ShouldBe((Wire.V1.NodeState.Silent, true));
    }

    private static Wire.V1.NodeView AgentOf(NodeStatus status) =>
        NodeMessages.Of(status, status.Nodes.Listed(KnownSite.Agent(1))!, "1");
}
