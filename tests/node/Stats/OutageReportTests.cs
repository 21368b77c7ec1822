using ClusterRas.Fabric;
using ClusterRas.Harness.History;
using ClusterRas.Node.Stats;
using ClusterRas.Protocol;
using ClusterRas.Views;
using StatsReport = ClusterRas.Wire.V1.StatsReport;

namespace ClusterRas.Node.Tests;

/// <summary>Synthetic logs of two nodes that boot at hour 0. Reports end at hour 1,000.</summary>
public sealed class OutageReportTests : IDisposable
{
    private const long Hour = 3_600_000;
    private const long Zero = 1_700_000_000_000;

    private static readonly NodeId Node = KnownSite.Agent(1);
    private static readonly NodeId Other = KnownSite.Agent(2);
    private static readonly Condition Gpu = new(
        "gpu-failed",
        "gpu0",
        ConditionSeverity.Critical,
        "Xid 79",
        ConditionClearing.Reboot
    );
    private static readonly Condition Quarantine = Condition.OfQuarantine("by ana: GPU");
    private static readonly SchedulerState Drained = new(SchedulerHold.Ours, "drained");

    private readonly SyntheticLog log = new();
    private readonly ArchivedLedger server = new(closedMax: 1);
    private readonly KnownSite site = new(2);

    public OutageReportTests()
    {
        At(0).Boot(Node, "6.1");
        log.Boot(Other, "6.1");
    }

    public void Dispose() => server.Dispose();

    [Fact]
    public void TwoWeekRepair_WithASnapshotAndARestart_IsOneOutage_SplitByWhatItWaitedFor()
    {
        var fault = Set(100, Gpu);
        log.Add(new EntryPayload.SchedulerSeen(Node, fault, Drained with { WaitsFor = OutageWait.Jobs }));
        At(106).Add(new EntryPayload.SchedulerSeen(Node, fault, Drained));
        var hold = Set(110, Quarantine);
        At(120).Open(Node, EventKind.Silent);
        Report();
        server.Compact(log.Entries);
        server.Reopen();
        At(430).Boot(Node, "6.1");
        Clear(430, fault, Gpu);
        Clear(434, hold, Quarantine);
        At(436).Add(new EntryPayload.SchedulerSeen(Node, fault, SchedulerState.InService));

        var report = Report();
        var row = report.Outages.ShouldHaveSingleItem();

        (row.Name, row.Outages, row.RepairMedianMs).ShouldBe(("gpu-failed", 1, 336 * Hour));
        (row.JobsMs, row.PersonMs, row.TestMs, row.RebootMs).ShouldBe((6 * Hour, 328 * Hour, 2 * Hour, 0));
        StatsTables.InService(report.OutageTotal).ShouldBe(1 - (336.0 / 2000));
    }

    [Fact]
    public void Period_CutsAnOutage_ButNotItsTimeToRepair()
    {
        var fault = Set(100, Gpu);
        var hold = Set(150, Quarantine);
        Clear(160, fault, Gpu);
        Clear(300, hold, Quarantine);
        Set(900, Gpu, Other);

        Rows(Report(since: 200)).ShouldBe([("gpu-failed", 2, 200)]);
        Report(since: 200).OutageTotal.RepairMedianMs.ShouldBe(200 * Hour);
        Report(until: 200).OutageTotal.Repaired.ShouldBe(0);
        Rows(Report(since: 400, until: 800)).ShouldBeEmpty();
    }

    [Fact]
    public void Crash_WaitsForItsRebootAtFirst_AndLastsUntilTheBoot_AlsoIfItIsClosedBefore()
    {
        var panic = At(10).Open(Node, EventKind.Panic);
        At(11).Close(panic, CloseReason.Operator);
        At(20).Boot(Node, "6.1");
        At(30).Open(Other, EventKind.Panic, isDrill: true);

        var row = Report().Outages.ShouldHaveSingleItem();

        (row.Name, row.RebootMs, StatsTables.LostMs(row)).ShouldBe(("panic", OutageWaits.PatienceMs, 10 * Hour));
    }

    [Fact]
    public void Rows_AreNodesOrLabels()
    {
        site.Known.Log(new EntryPayload.NodesLabelled([Node], [new("rack", "r7")], new("ana", "", 1)));
        Clear(20, Set(10, Gpu), Gpu);
        Clear(50, Set(30, Quarantine), Quarantine);

        Rows(Report()).ShouldBe([("quarantine", 1, 20), ("gpu-failed", 1, 10)]);
        Rows(Report(by: "node")).ShouldBe([("cn1", 2, 30)]);
        Rows(Report(by: "rack")).ShouldBe([("r7", 2, 30), ("", 0, 0)]);
        Report(by: "rack").Outages.Select(StatsTables.InService).ShouldBe([0.97, 1]);
    }

    [Fact]
    public void ArchiveOfTheLastRelease_CountsItsConditionsAndQuarantines()
    {
        Clear(20, Set(10, Gpu), Gpu);
        Clear(50, Set(30, Quarantine), Quarantine);
        var before = Report();

        server.Execute("DROP TABLE holds");
        server.Reopen();

        Report().ShouldBe(before);
        before.OutageTotal.Outages.ShouldBe(2);
    }

    private static IEnumerable<(string, int, int)> Rows(StatsReport report) =>
        report.Outages.Select(row => (row.Name, (int)row.Outages, (int)(StatsTables.LostMs(row) / Hour)));

    private IncidentId Set(int hour, Condition condition, NodeId? node = null) =>
        At(hour)
            .Add(
                new EntryPayload.Opened(
                    node ?? Node,
                    log.BootOf(node ?? Node),
                    0,
                    EventKind.Condition,
                    null,
                    0,
                    null,
                    []
                )
                {
                    Condition = condition,
                }
            );

    private void Clear(int hour, IncidentId incident, Condition condition) =>
        At(hour).Add(new EntryPayload.ConditionChanged(incident, condition, IsCleared: true, ""));

    private SyntheticLog At(int hour)
    {
        log.UnixMs = Zero + (hour * Hour);
        return log;
    }

    private StatsReport Report(int since = 0, int until = 1000, string by = OutageReport.ByCause)
    {
        server.Commit(log.Entries);
        server.CatchUp();
        using var reader = server.Read();
        var status = site.Status();
        return StatsBuilder.Build(
            reader.History,
            Zero + (since * Hour),
            Zero + (until * Hour),
            10,
            _ => true,
            status.Nodes.NameOf,
            new(status, reader, by)
        );
    }
}
