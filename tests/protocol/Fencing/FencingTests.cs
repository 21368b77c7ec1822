using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class FencingTests
{
    [Theory]
    [InlineData(ReportOrigin.KernelModule, EventKind.Panic, "")]
    [InlineData(ReportOrigin.CrashKernel, EventKind.Panic, "")]
    [InlineData(ReportOrigin.KernelModule, EventKind.KernelReboot, "no signed panic")]
    [InlineData(ReportOrigin.Device, EventKind.Panic, "no signed panic")]
    [InlineData(ReportOrigin.Said, EventKind.Panic, "no signed panic")]
    [InlineData(ReportOrigin.Drill, EventKind.Panic, "no open failure")]
    public void OnlyASignedPanic_IsProof(ReportOrigin origin, EventKind kind, string objection)
    {
        var scenario = new FencingScenario();
        scenario.Panic(origin, kind);

        scenario.Others.Select(node => scenario.Ask(node)).ShouldAllBe(answer => Matches(answer, objection));
    }

    [Fact]
    public void TheMastersOwnPanic_IsProvenByItsSuccessor_UntilMaxAge()
    {
        var scenario = new FencingScenario(victimIsMaster: true);
        scenario.Panic();

        scenario.Ask().ShouldBe("");
        scenario.Ask(maxAgeMs: 3000).ShouldContain("max_age");
    }

    [Fact]
    public void HeartbeatsAfterTheReport_WithdrawIt()
    {
        var scenario = new FencingScenario();
        scenario.Report(ReportOrigin.KernelModule);
        scenario.Cluster.Run(1.5);
        scenario.Cluster.Stop(scenario.Victim);
        scenario.Cluster.Run(4);

        scenario.Ask().ShouldContain("heartbeats after its panic report");
    }

    [Fact]
    public void AReportThatWaitedInTheMastersQueue_KeepsItsDate()
    {
        var scenario = new FencingScenario();
        var cluster = scenario.Cluster;
        cluster.SaysWhenSent = true;
        cluster.Run(1);
        cluster.Rewrite = (_, message) =>
            message is Message.Reporting report ? report with { ReadAt = cluster.Now } : message;
        cluster.MoreDelay = message => TimeSpan.FromSeconds(message is Message.Reporting ? 1.5 : 0);

        cluster.Stop(scenario.Victim);
        scenario.Report(ReportOrigin.KernelModule, witness: scenario.Others.First(node => node != cluster.Master));
        cluster.Run(6);

        scenario.Ask().ShouldBe("");
    }

    [Fact]
    public void AKernelThatOneNodeSawAfterThePanic_IsRememberedAfterThatNodeAndTheMasterAreGone()
    {
        var scenario = new FencingScenario();
        scenario.Panic();
        scenario.Address(LinkLoss.Refused, 3);
        scenario.Cluster.Run(1);
        scenario.Ask().ShouldContain("no crash kernel has reported");

        scenario.Restart(3);
        scenario.Restart(scenario.Cluster.Master);
        scenario.Cluster.Run(6);

        scenario.Ask().ShouldContain("a kernel has answered");
    }

    [Theory]
    [InlineData(LinkLoss.Unreachable)]
    [InlineData(LinkLoss.Rejected)]
    public void ACrashKernel_IsProofOnlyWhileItRuns(LinkLoss next)
    {
        var scenario = new FencingScenario();
        scenario.Panic();
        scenario.Address(LinkLoss.Refused, scenario.Others);
        scenario.Cluster.Run(2);
        scenario.Report(ReportOrigin.CrashKernel);
        scenario.Cluster.Run(20);
        scenario.Ask().ShouldBe("");

        scenario.Address(next, 3);
        scenario.Address(LinkLoss.Refused, 3);

        scenario.Ask().ShouldContain("withdrawn");
    }

    [Fact]
    public void ALateCrashKernelReport_DoesNotExplainANewKernel()
    {
        var scenario = new FencingScenario();
        scenario.Panic();
        scenario.Cluster.Run(20);
        scenario.Address(LinkLoss.Refused, scenario.Others);
        scenario.Cluster.Run(1);
        scenario.Report(ReportOrigin.CrashKernel, ageSeconds: 20);
        scenario.Cluster.Run(1);

        scenario.Ask().ShouldContain("long after its crash kernel");
    }

    [Theory]
    [InlineData("dump", "kdump", "", "incomplete", "")]
    [InlineData("hypervisor", "qmp", "GUEST_PANICKED", "", "")]
    [InlineData("dump", "kdump", "", "complete", "dump has ended")]
    [InlineData("dump", "kdump", "", "failed", "dump has ended")]
    [InlineData("action", "policy", "power-cycle", "", "power cycled")]
    [InlineData("hypervisor", "qmp", "RESET", "", "hypervisor")]
    [InlineData("watchdog", "ipmi", "", "", "watchdog")]
    [InlineData("stack-trace", "pstore", "", "", "booted again")]
    public void EvidenceOfAReboot_WithdrawsTheProof(
        string type,
        string source,
        string name,
        string state,
        string objection
    )
    {
        var scenario = new FencingScenario();
        scenario.Panic();
        var evidence = new Attachment(type, source, 1, "") { Name = name, State = state };
        scenario.Cluster.Give(
            3,
            new Input.Asked(999, new EntryPayload.Attached(scenario.Incident(3)!.Id, evidence, default))
        );
        scenario.Cluster.Run(0.5);

        Matches(scenario.Ask(), objection).ShouldBeTrue();
    }

    [Fact]
    public void ANodeWithAStaleLedger_GetsTheMastersAnswer()
    {
        var scenario = new FencingScenario();
        var cluster = scenario.Cluster;
        scenario.Panic();
        cluster.IsLost = (_, node, message) => node == 3 && CarriesEntries(message);
        cluster.Boot[scenario.Victim]++;
        cluster.Start(scenario.Victim);
        cluster.Run(2);
        cluster.Stop(scenario.Victim);
        cluster.Run(4);

        scenario.Incident(3)!.IsOpen.ShouldBeTrue();
        scenario.Ask().ShouldContain("no open failure");
    }

    [Fact]
    public void AMasterThatIsCutOff_ConfirmsNothing()
    {
        var scenario = new FencingScenario();
        scenario.Panic();
        var master = scenario.Cluster.Master;
        scenario.Isolate(master);

        scenario.Ask(master).ShouldContain("master");
    }

    [Fact]
    public void WhenEveryObserverHasRestarted_ThereIsNoProof()
    {
        var scenario = new FencingScenario();
        scenario.Panic();
        Array.ForEach(scenario.Others, scenario.Restart);
        scenario.Cluster.Run(6);

        scenario.Ask().ShouldContain("no running rasd has watched it");
    }

    [Fact]
    public void ANodeThatRejectsConnections_IsNotSilent_UntilItStopsAnswering()
    {
        var scenario = new FencingScenario();
        scenario.Cluster.Stop(scenario.Victim, LinkLoss.Rejected);
        scenario.Cluster.Run(20);
        scenario.Incident(3).ShouldBeNull();

        scenario.Address(LinkLoss.Unreachable, scenario.Others);
        scenario.Cluster.Run(10);

        scenario.Incident(3)!.Kind.ShouldBe(EventKind.Silent);
    }

    [Fact]
    public void ANodeWhoseHelloIsRefused_IsNotSilent()
    {
        var scenario = new FencingScenario();
        var cluster = scenario.Cluster;
        cluster.Rewrite = (_, message) =>
            message is Message.Hello hello && hello.Node == new NodeId(scenario.Victim)
                ? hello with
                {
                    Cluster = ClusterId.New(7, isOrdered: false),
                }
                : message;
        for (var attempt = 0; attempt < 20; attempt++)
        {
            Array.ForEach(scenario.Others, node => cluster.Reconnect(node, scenario.Victim));
            cluster.Run(0.5);
        }

        cluster.Status(3).Links.ShouldContain(link => link.Refusal.Contains("cluster id mismatch"));
        scenario.Incident(3).ShouldBeNull();
    }

    internal static bool CarriesEntries(Message message) =>
        ((message as Message.Relayed)?.Inner ?? message) is Message.AppendEntries { Entries.Count: > 0 };

    private static bool Matches(string answer, string objection) =>
        objection.Length == 0 ? answer.Length == 0 : answer.Contains(objection, StringComparison.Ordinal);
}
