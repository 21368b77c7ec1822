using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class FencingTests
{
    [Theory]
    [InlineData(ReportDoor.KernelModule, EventKind.Panic, "")]
    [InlineData(ReportDoor.CrashKernel, EventKind.Panic, "")]
    [InlineData(ReportDoor.KernelModule, EventKind.KernelReboot, "no signed panic")]
    [InlineData(ReportDoor.Device, EventKind.Panic, "no signed panic")]
    [InlineData(ReportDoor.Said, EventKind.Panic, "no signed panic")]
    [InlineData(ReportDoor.Drill, EventKind.Panic, "no open failure")]
    public void OnlyASignedPanic_IsProof(ReportDoor origin, EventKind kind, string objection)
    {
        var story = new FencingStory();
        story.Panic(origin, kind);

        story.Others.Select(node => story.Ask(node)).ShouldAllBe(answer => Matches(answer, objection));
    }

    [Fact]
    public void TheMastersOwnPanic_IsProvenByItsSuccessor_UntilMaxAge()
    {
        var story = new FencingStory(victimIsMaster: true);
        story.Panic();

        story.Ask().ShouldBe("");
        story.Ask(maxAgeMs: 3000).ShouldContain("max_age");
    }

    [Fact]
    public void HeartbeatsAfterTheReport_WithdrawIt()
    {
        var story = new FencingStory();
        story.Report(ReportDoor.KernelModule);
        story.Cluster.Run(1.5);
        story.Cluster.Stop(story.Victim);
        story.Cluster.Run(4);

        story.Ask().ShouldContain("heartbeats after its panic report");
    }

    [Fact]
    public void AReportThatWaitedInTheMastersQueue_KeepsItsDate()
    {
        var story = new FencingStory();
        var cluster = story.Cluster;
        cluster.SaysWhenSent = true;
        cluster.Run(1);
        cluster.Rewrite = (_, message) =>
            message is Message.Reporting report ? report with { ReadAt = cluster.Now } : message;
        cluster.MoreDelay = message => TimeSpan.FromSeconds(message is Message.Reporting ? 1.5 : 0);

        cluster.Stop(story.Victim);
        story.Report(ReportDoor.KernelModule, witness: story.Others.First(node => node != cluster.Master));
        cluster.Run(6);

        story.Ask().ShouldBe("");
    }

    [Fact]
    public void AKernelThatOneNodeSawAfterThePanic_IsRememberedAfterThatNodeAndTheMasterAreGone()
    {
        var story = new FencingStory();
        story.Panic();
        story.Address(LinkLoss.Refused, 3);
        story.Cluster.Run(1);
        story.Ask().ShouldContain("no crash kernel has reported");

        story.Restart(3);
        story.Restart(story.Cluster.Master);
        story.Cluster.Run(6);

        story.Ask().ShouldContain("a kernel has answered");
    }

    [Theory]
    [InlineData(LinkLoss.Unreachable)]
    [InlineData(LinkLoss.Rejected)]
    public void ACrashKernel_IsProofOnlyWhileItRuns(LinkLoss next)
    {
        var story = new FencingStory();
        story.Panic();
        story.Address(LinkLoss.Refused, story.Others);
        story.Cluster.Run(2);
        story.Report(ReportDoor.CrashKernel);
        story.Cluster.Run(20);
        story.Ask().ShouldBe("");

        story.Address(next, 3);
        story.Address(LinkLoss.Refused, 3);

        story.Ask().ShouldContain("withdrawn");
    }

    [Fact]
    public void ALateCrashKernelReport_DoesNotExplainANewKernel()
    {
        var story = new FencingStory();
        story.Panic();
        story.Cluster.Run(20);
        story.Address(LinkLoss.Refused, story.Others);
        story.Cluster.Run(1);
        story.Report(ReportDoor.CrashKernel, ageSeconds: 20);
        story.Cluster.Run(1);

        story.Ask().ShouldContain("long after its crash kernel");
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
        var story = new FencingStory();
        story.Panic();
        var evidence = new Attachment(type, source, 1, "") { Name = name, State = state };
        story.Cluster.Give(
            3,
            new Input.Asked(999, new EntryPayload.Attached(story.Incident(3)!.Id, evidence, default))
        );
        story.Cluster.Run(0.5);

        Matches(story.Ask(), objection).ShouldBeTrue();
    }

    [Fact]
    public void ANodeWithAStaleLedger_GetsTheMastersAnswer()
    {
        var story = new FencingStory();
        var cluster = story.Cluster;
        story.Panic();
        cluster.IsLost = (_, node, message) => node == 3 && CarriesEntries(message);
        cluster.Boot[story.Victim]++;
        cluster.Start(story.Victim);
        cluster.Run(2);
        cluster.Stop(story.Victim);
        cluster.Run(4);

        story.Incident(3)!.IsOpen.ShouldBeTrue();
        story.Ask().ShouldContain("no open failure");
    }

    [Fact]
    public void AMasterThatIsCutOff_ConfirmsNothing()
    {
        var story = new FencingStory();
        story.Panic();
        var master = story.Cluster.Master;
        story.Isolate(master);

        story.Ask(master).ShouldContain("master");
    }

    [Fact]
    public void WhenEveryObserverHasRestarted_ThereIsNoProof()
    {
        var story = new FencingStory();
        story.Panic();
        Array.ForEach(story.Others, story.Restart);
        story.Cluster.Run(6);

        story.Ask().ShouldContain("no running rasd has watched it");
    }

    [Fact]
    public void ANodeThatRejectsConnections_IsNotSilent_UntilItStopsAnswering()
    {
        var story = new FencingStory();
        story.Cluster.Stop(story.Victim, LinkLoss.Rejected);
        story.Cluster.Run(20);
        story.Incident(3).ShouldBeNull();

        story.Address(LinkLoss.Unreachable, story.Others);
        story.Cluster.Run(10);

        story.Incident(3)!.Kind.ShouldBe(EventKind.Silent);
    }

    [Fact]
    public void ANodeWhoseHelloIsRefused_IsNotSilent()
    {
        var story = new FencingStory();
        var cluster = story.Cluster;
        cluster.Rewrite = (_, message) =>
            message is Message.Hello hello && hello.Node == new NodeId(story.Victim)
                ? hello with
                {
                    Cluster = ClusterId.New(7, isOrdered: false),
                }
                : message;
        for (var attempt = 0; attempt < 20; attempt++)
        {
            Array.ForEach(story.Others, node => cluster.Reconnect(node, story.Victim));
            cluster.Run(0.5);
        }

        cluster.Status(3).Links.ShouldContain(link => link.Refusal.Contains("cluster id mismatch"));
        story.Incident(3).ShouldBeNull();
    }

    internal static bool CarriesEntries(Message message) =>
        ((message as Message.Relayed)?.Inner ?? message) is Message.AppendEntries { Entries.Count: > 0 };

    private static bool Matches(string answer, string objection) =>
        objection.Length == 0 ? answer.Length == 0 : answer.Contains(objection, StringComparison.Ordinal);
}
