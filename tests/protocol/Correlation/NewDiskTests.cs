using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>An open incident has only a boot counter, and a boot with that counter announces itself (F2).</summary>
public class NewDiskTests
{
    private const int Node = 2;
    private static readonly NodeId Victim = new(Node);
    private static readonly DiskId NewDisk = new(77);
    private static readonly BootIdentity Next = MasterFixture.BootOf(Node, 2);

    private MasterFixture fixture = new();

    public NewDiskTests()
    {
        fixture.Joins(Node, boot: 1);
        fixture.Hears(Report(msgid: 1));
    }

    [Fact]
    public void Boot_ThatGoesOnAfterTheReport_IsAnother_AndItsDeathIsNews()
    {
        IsThere(Next, NewDisk, afterMs: 2_001);
        fixture.Incident.Closed.ShouldBe(CloseReason.Rebooted);

        fixture.Hears(Report(msgid: 2));
        fixture.State.OpenFatal(Victim).ShouldNotBeNull().Boot.ShouldBe(Next);
    }

    [Theory]
    [InlineData(2_000, 0)]
    [InlineData(9_000, 7_000)]
    public void Boot_ThatWasThereAboutTheTimeOfTheReport_AdoptsTheIncident(double afterMs, double heldMs)
    {
        IsThere(Next, NewDisk, afterMs, heldMs);
        (fixture.Incident.IsOpen, fixture.Incident.Boot).ShouldBe((true, Next));
    }

    [Fact]
    public void Boot_BesideAnIncidentThatWasJustRead_RegistersOnceItHasOutlivedThat()
    {
        ChangeMaster();
        IsThere(Next, NewDisk, afterMs: 2_000);
        (fixture.Incident.IsOpen, fixture.State.NodeBoots[Victim].Current).ShouldBe((true, MasterFixture.BootOf(Node)));

        IsThere(Next, NewDisk, afterMs: 1);
        (fixture.Incident.Closed, fixture.State.NodeBoots[Victim].Current).ShouldBe((CloseReason.Rebooted, Next));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9_000)]
    public void Boot_OnTheSameDisk_AdoptsTheIncident(double afterMs)
    {
        IsThere(Next, fixture.State.NodeBoots[Victim].Disk, afterMs);
        (fixture.Incident.IsOpen, fixture.Incident.Boot).ShouldBe((true, Next));
    }

    [Fact]
    public void Boot_BesideAReportOfUnknownAge_AdoptsNothing()
    {
        fixture = new MasterFixture();
        fixture.Joins(Node, boot: 1);
        fixture.Hears(Report(msgid: 1) with { AgeIsAtLeast = true });
        IsThere(Next, NewDisk, afterMs: 2_000);
        IsThere(Next, NewDisk, afterMs: 1);
        fixture.Incident.Closed.ShouldBe(CloseReason.Rebooted);
    }

    [Fact]
    public void Boot_WithAnotherBootCounter_RegistersAtOnce()
    {
        ChangeMaster();
        var first = Next with { Counter = 1 };
        IsThere(first, NewDisk, afterMs: 0);
        fixture.State.NodeBoots[Victim].Current.ShouldBe(first);
    }

    [Fact]
    public void Boot_ThatGoesOnAfterADrill_IsTheOneThatWasMeant()
    {
        fixture = new MasterFixture();
        fixture.Joins(Node, boot: 1);
        var report = Report(msgid: 1);
        fixture.Hears(
            report with
            {
                Event = report.Event with { Id = report.Id with { Origin = ReportOrigin.Drill } },
            }
        );
        IsThere(Next, NewDisk, afterMs: 2_001);
        (fixture.Incident.IsOpen, fixture.Incident.Boot).ShouldBe((true, Next));
    }

    private void ChangeMaster() =>
        fixture = new MasterFixture(
            new EntryPayload.Joined(Victim, MasterFixture.BootOf(Node), fixture.State.NodeBoots[Victim].Disk),
            new EntryPayload.Opened(
                Victim,
                fixture.Incident.Boot,
                0,
                EventKind.Panic,
                Report(msgid: 1).Event,
                0,
                10_000,
                []
            )
        );

    private Report Report(ulong msgid)
    {
        var report = fixture.Report(Node, msgid: msgid);
        return report with { Event = report.Event with { BootCounter = Next.Counter } };
    }

    private void IsThere(BootIdentity boot, DiskId disk, double afterMs, double heldMs = 0) =>
        fixture.Does(afterMs, () =>
            fixture.Master.OnPresence(
                Victim,
                new Message.Presence(boot, disk, 1, []),
                fixture.Now - TimeSpan.FromMilliseconds(heldMs)
            )
        );
}
