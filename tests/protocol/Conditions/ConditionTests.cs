using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class ConditionTests
{
    private const long StartMs = 1_800_000_000_000;
    private const long HourMs = 3_600_000;

    private static readonly AuditDetails Anna = new("anna", "", 1);
    private static readonly Condition Hung = new(
        "hung-task",
        "writer",
        ConditionSeverity.Warning,
        "blocked",
        ConditionClearing.QuietTime
    );

    private static readonly Condition LostGpu = new(
        "gpu-failed",
        "0000:5e:00",
        ConditionSeverity.Critical,
        "Xid 79",
        ConditionClearing.Reboot
    );

    private readonly AgentSite site = new(
        new() { LogEntriesMax = 16, ClosedIncidentsMax = 12 },
        quarantineFailures: 3,
        quarantineBoots: 3
    );
    private NodeId node;
    private string name = "cn1";
    private string address = "10.0.0.1";
    private int boot = 1;

    public ConditionTests()
    {
        SetClocks(0);
        node = site.Join("cn1", "10.0.0.1");
    }

    private ConditionIndex Conditions => site.State.Conditions;

    private LogIndex Commit => site.Cluster.Status(site.Cluster.Master).CommitIndex;

    [Fact]
    public void OnlyChangesEnterTheLog_AndASnapshotKeepsTheActiveOneThroughAFlood()
    {
        var late = site.Follower;
        site.Cluster.Stop(late, LinkLoss.Refused);
        Set(Hung).ShouldBe("");
        var (first, before) = (Conditions.Active.Single(), Commit);
        Set(Hung).ShouldBe("");
        Commit.ShouldBe(before);

        Set(Hung with { Count = 1_000_000 }).ShouldBe("");
        Flood();
        site.Cluster.Start(late);
        site.Run(4);

        site.Cluster.Of<Effect.Restored>(late).ShouldNotBeEmpty();
        var restored = site.Cluster.Status(late).State.Conditions.Active.ShouldHaveSingleItem();
        (restored.Incident, restored.SinceUnixMs, restored.Condition.Count).ShouldBe(
            (first.Incident, first.SinceUnixMs.ShouldNotBeNull(), 1_000_000)
        );
        Conditions.HistoryOf(node).Count().ShouldBeLessThan(30);
    }

    [Fact]
    public void AnotherSeverity_IsAnotherIncident()
    {
        Set(Hung);
        Set(Hung with { Severity = ConditionSeverity.Critical }).ShouldBe("");

        Conditions.HistoryOf(node).Select(one => one.IsActive).ShouldBe([false, true]);
        Conditions.SeverityOf(node).ShouldBe(ConditionSeverity.Critical);
        site.Cluster.Of<Effect.Alarm>().ShouldBeEmpty();
    }

    [Fact]
    public void ADelayedRequest_DoesNotReviveAClearedCondition()
    {
        var request = new EntryPayload.ConditionRequested(node, Hung, false, Commit);
        site.Ask(request).ShouldBe("");
        Clear(Hung).ShouldBe("");

        site.Ask(request).ShouldBe(MasterReply.Outdated.Refusal);
        Conditions.Active.ShouldBeEmpty();
    }

    [Fact]
    public void ANode_CannotLiftWhatOnlyAnOperatorMay()
    {
        var held = Hung with { Clearing = ConditionClearing.Operator };
        Set(held).ShouldBe("");

        Clear(held).ShouldContain("only an operator");
        Set(Hung).ShouldContain("only an operator");
        Set(held with { Severity = ConditionSeverity.Info }).ShouldContain("only an operator");
        Set(Condition.OfQuarantine("")).ShouldContain("its own quarantine");
        site.Decide(new Order.Clear("", "", new("anna", "", 1)) { Nodes = [node] }).Order.Nodes.ShouldBe([node]);
        Conditions.HistoryOf(node).ShouldHaveSingleItem().ClearedBy.ShouldBe("anna");
    }

    [Fact]
    public void AtTheLimit_OnlyAWorseConditionIsTaken_AndRemovalClearsAll()
    {
        for (var subject = 0; subject < Condition.PerNodeMax; subject++)
        {
            Set(Hung with { Subject = $"{subject}" }).ShouldBe("");
        }

        Set(Hung).ShouldBe("a node has at most 32 conditions");
        Set(Hung with { Severity = ConditionSeverity.Critical }).ShouldBe("");

        site.Remove(node);
        site.Run(1);
        Conditions.ActiveCount.ShouldBe(0);
    }

    [Fact]
    public void ACrash_IsPrecededByTheConditionsOfItsBoot()
    {
        Condition InThisBoot(string subject) =>
            Hung with
            {
                Subject = subject,
                Boot = site.State.NodeBoots[node].Current.Id,
            };

        Set(InThisBoot("earlier boot"));
        Clear(InThisBoot("earlier boot"));
        Fail(EventKind.KernelReboot);
        Set(InThisBoot("cleared"));
        Clear(InThisBoot("cleared"));
        Set(InThisBoot("active"));
        Fail();
        Clear(InThisBoot("active"));
        Set(InThisBoot("later"));

        Conditions
            .Preceding(site.State.FatalIncidentsOf(node).Last())
            .Select(one => one.Condition.Subject)
            .ShouldBe(["cleared", "active"]);
    }

    [Theory]
    [InlineData(1, 5000, true)]
    [InlineData(2, 5000, false)]
    [InlineData(3, 500, true)]
    public void AnEndFoundAtBoot_IsNotPrecededByConditionsOfTheNextBoot(int boot, long setAt, bool precedes)
    {
        var set = new EntryPayload.Opened(node, default, 0, EventKind.Condition, null, 0, null, [])
        {
            Condition = Hung with { Boot = new((UInt128)boot) },
        };
        var state = ReplayableIncident.Replay([
            new(new(1), new(1), set) { UnixMs = setAt },
            new(new(2), new(1), UncleanEnd.Request(node, new(new(1), 1), ageMs: 5000)) { UnixMs = 6000 },
        ]);

        state.Conditions.Preceding(state.FatalIncidentsOf(node).Single()).Any().ShouldBe(precedes);
    }

    [Fact]
    public void TheThirdFailure_Quarantines_AndAReleaseOutlastsFloodsAndFailovers()
    {
        Fail();
        Fail();
        Conditions.IsQuarantined(node).ShouldBeFalse();
        Silence();
        Reboot();
        Conditions.Active.ShouldHaveSingleItem().Condition.Reason.ShouldStartWith("3 failures in 24 h");

        site.Release(node);
        Flood();
        site.Cluster.Stop(site.Cluster.Master, LinkLoss.Refused);
        site.Run(4);
        Fail();
        Fail();
        Conditions.IsQuarantined(node).ShouldBeFalse();
        Fail();
        Conditions.IsQuarantined(node).ShouldBeTrue();
    }

    [Fact]
    public void OldFailures_Reboots_Drills_Outages_AndMaintenance_DoNotCount()
    {
        Fail();
        SetClocks(25 * HourMs);
        Fail();
        Fail();
        Fail(EventKind.KernelReboot);
        Fail(origin: ReportOrigin.Drill);
        Silence();
        site.Run(3);
        site.State.FatalIncidentsOf(node).Last().Closed.ShouldBe(CloseReason.HeardAgain);
        site.Ask(new EntryPayload.Muted(node, [], StartMs + (27 * HourMs), true, Anna)).ShouldBe("");
        Fail();
        site.Ask(new EntryPayload.Unmuted(site.State.NotificationRules.Mutes.Keys.Single(), Anna)).ShouldBe("");
        Fail(EventKind.KernelReboot);
        Conditions.IsQuarantined(node).ShouldBeFalse();

        Fail();
        Conditions.IsQuarantined(node).ShouldBeTrue();
    }

    [Fact]
    public void TheSameCriticalFault_InThreeSuccessiveBoots_Quarantines_AndAReleaseStartsAgain()
    {
        BootWith(LostGpu);
        BootWith(LostGpu);
        Set(LostGpu).ShouldBe("");
        Clear(LostGpu).ShouldBe("");
        Conditions.IsQuarantined(node).ShouldBeFalse();
        BootWith(LostGpu);
        Conditions.Active.Single().Condition.Reason.ShouldStartWith("gpu-failed in 3 successive boots");

        site.Release(node);
        BootWith(LostGpu);
        Conditions.IsQuarantined(node).ShouldBeFalse();
    }

    [Fact]
    public void RepeatedFaults_StopAtTheCapToo()
    {
        var first = node;
        FailInThreeBoots();
        (node, name, address) = (site.Join("cn2", "10.0.0.2", ++boot), "cn2", "10.0.0.2");
        FailInThreeBoots();

        Conditions.Active.Single().Node.ShouldBe(first);
        QuarantineCap
            .Spared(site.State, site.Cluster.Status(site.Cluster.Master).TopologyStatus.Topology, StartMs)
            .ShouldBe([node]);

        void FailInThreeBoots()
        {
            BootWith(LostGpu);
            BootWith(LostGpu);
            BootWith(LostGpu);
        }
    }

    [Fact]
    public void ACleanBoot_AnotherDevice_Warnings_Checks_AndOldFaults_DoNotAddUp()
    {
        var check = LostGpu with { Type = "check", Clearing = ConditionClearing.Check };
        BootWith(LostGpu, Hung, check);
        BootWith(LostGpu, Hung, check);
        BootWith(LostGpu with { Subject = "0000:6f:00" }, Hung, check);
        BootWith(LostGpu);
        SetClocks(25 * HourMs);
        BootWith(LostGpu);
        BootWith(LostGpu);

        Conditions.IsQuarantined(node).ShouldBeFalse();
    }

    [Fact]
    public void AHang_AndTheDumpThatEndedItsBoot_AreOneCrash()
    {
        BootWith(Hung);
        BootWith(Hung);
        Fail();

        var crashes = CrashGroup.OnePerCrash(site.State.Incidents.Values);

        crashes.Select(one => one.Kind).ShouldBe([EventKind.Condition, EventKind.Panic]);
        crashes[0].Boot.ShouldNotBe(crashes[1].Boot);
    }

    [Fact]
    public void AutomaticQuarantine_StopsAtItsCap_WhichOperatorsNeitherFillNorMeet()
    {
        var (first, manual) = (node, site.Join("cn3", "10.0.0.3"));
        Quarantine(manual);
        FailThreeTimes();
        (node, name, address) = (site.Join("cn2", "10.0.0.2", ++boot), "cn2", "10.0.0.2");
        FailThreeTimes();

        Quarantined().ShouldBe([first, manual]);
        QuarantineCap
            .Spared(site.State, site.Cluster.Status(site.Cluster.Master).TopologyStatus.Topology, StartMs)
            .ShouldBe([node]);
        Quarantine(new(0));

        site.Release(first);
        site.Run(1);
        Quarantined().ShouldBe([new(0), manual, node]);

        IEnumerable<NodeId> Quarantined() => Conditions.Active.Select(record => record.Node);

        void Quarantine(NodeId one) => site.Quarantine(one, "by anna");

        void FailThreeTimes()
        {
            Fail();
            Fail();
            Fail();
        }
    }

    private string Set(Condition condition) =>
        site.Ask(new EntryPayload.ConditionRequested(node, condition, false, Commit));

    private string Clear(Condition condition) =>
        site.Ask(new EntryPayload.ConditionRequested(node, condition, true, Commit));

    private void BootWith(params Condition[] faults)
    {
        Reboot();
        foreach (var fault in faults)
        {
            Set(fault).ShouldBe("");
            Clear(fault).ShouldBe("");
        }
    }

    private void Flood()
    {
        for (var round = 0; round < 40; round++)
        {
            Set(Hung with { Subject = "flood" }).ShouldBe("");
            Clear(Hung with { Subject = "flood" }).ShouldBe("");
        }
    }

    private void SetClocks(long laterMs)
    {
        foreach (var server in site.Cluster.Running)
        {
            site.Cluster.Give(server, new Input.WallClockSet(StartMs + laterMs));
        }
    }

    private void Fail(EventKind kind = EventKind.Panic, ReportOrigin origin = ReportOrigin.KernelModule)
    {
        site.Cluster.Give(site.Follower, new Input.Raised(site.Report(node, new(site.Follower), kind, origin), null));
        site.Run(1);
        Reboot();
    }

    private void Silence()
    {
        site.See(node, AgentState.Unreachable);
        site.Run(8);
        site.State.OpenFatal(node).ShouldNotBeNull();
        site.See(node, null);
    }

    private void Reboot()
    {
        site.Cluster.Give(site.Cluster.Master, new Input.Asked(ulong.MaxValue, site.Request(name, address, ++boot)));
        site.Run(2);
    }
}
