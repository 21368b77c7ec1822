using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A process that has just replayed an old log dates every entry to its own start.</summary>
public class RestartedMasterTests
{
    private static readonly NodeId Node = new(2);

    private static EntryPayload.Joined Joins(int boot) => new(Node, MasterFixture.BootOf(2, boot), new DiskId(2));

    private static EntryPayload.Opened Opens(EventKind kind, EventReport? report = null) =>
        new(Node, MasterFixture.BootOf(2), 0, kind, report, 0, null, []);

    // The fixture's entries follow those of the bootstrap.
    private static EntryPayload.Closed Closes(int opened, CloseReason reason) =>
        new(new IncidentId(new LogIndex(opened)), reason, "anna");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Silence_ThatAnOperatorClosed_IsNewsInEveryLaterBoot(bool hasComeBack)
    {
        EntryPayload[] log = [Joins(1), Opens(EventKind.Silent), Closes(3, CloseReason.Operator), Joins(2)];
        var fixture = new MasterFixture(hasComeBack ? log : log[..3]);
        fixture.Silent.Add(Node.Value);
        fixture.Does(300);
        fixture.State.Incidents.Count.ShouldBe(hasComeBack ? 2 : 1);
    }

    // The node was cut off, and an operator closed that incident. Much later the power fails, and only this node stays down.
    [Fact]
    public void Silence_OfWhoHasLivedOnSinceAnOperatorClosedOne_IsReportedByAMasterThatHasJustStarted()
    {
        const int victim = 4;
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        foreach (var other in cluster.Running.Where(node => node != victim))
        {
            cluster.Cut(victim, other);
        }

        cluster.RunUntil(() => Silences().Length == 1).ShouldBeTrue();
        var proposal = new EntryPayload.Closed(Silences()[0].Id, CloseReason.Operator, "anna");
        cluster.Give(cluster.Master, new Input.Asked(1, proposal));
        cluster.RunUntil(() => !Silences()[0].IsOpen).ShouldBeTrue();
        cluster.Heal();
        cluster.Run(10);
        Silences().ShouldHaveSingleItem().Closed.ShouldBe(CloseReason.Operator);

        var all = cluster.Running.ToArray();
        Array.ForEach(all, node => cluster.Stop(node));
        Array.ForEach(all[..victim], cluster.Start);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady)).ShouldBeTrue();
        cluster.RunUntil(() => Silences().Length == 2).ShouldBeTrue("nobody has closed this one");
        cluster
            .Disks[cluster.Master]
            .Entries.Count(entry => entry.Payload is EntryPayload.Closed { Reason: CloseReason.HeardAgain })
            .ShouldBe(1, "it is said once");

        Incident[] Silences() =>
            [
                .. cluster
                    .Status(cluster.Master)
                    .State.Incidents.Values.Where(one => one.Victim.Value == victim && one.Kind == EventKind.Silent),
            ];
    }

    // A process that has just started dates an old closing to its own start.
    [Fact]
    public void Report_OfWhoHasLivedOnSinceAnOperatorClosedAnother_OpensAnIncidentAtOnce()
    {
        var old = new MasterFixture().Report(Node.Value, msgid: 3).Event;
        var fixture = new MasterFixture(
            Joins(1),
            Opens(EventKind.Panic, old),
            Closes(3, CloseReason.Operator),
            Closes(3, CloseReason.HeardAgain)
        );
        fixture.LivedAt = fixture.Now;
        fixture.Hears(fixture.Report(Node.Value));
        fixture.State.OpenFatal(Node).ShouldNotBeNull().SurvivedIncidents.ShouldBe(1);
    }

    [Theory]
    [InlineData(CloseReason.Contradicted)]
    [InlineData(CloseReason.Operator)]
    public void Report_OfWhoHasSurvivedAnother_OpensAnIncident(CloseReason reason)
    {
        var old = new MasterFixture().Report(Node.Value, msgid: 3).Event;
        var fixture = new MasterFixture(Joins(1), Opens(EventKind.Panic, old), Closes(3, reason));
        fixture.LivedAt = fixture.Now + TimeSpan.FromSeconds(20);
        fixture.Does(20_000);
        fixture.Hears(fixture.Report(Node.Value));
        fixture.State.OpenFatal(Node).ShouldNotBeNull().SurvivedIncidents.ShouldBe(1);
        fixture.Done<Effect.Alarm>().ShouldHaveSingleItem();
    }

    // The second boot could not register, and its report arrives after the third has.
    [Theory]
    [InlineData(3, 2, CloseReason.Rebooted)]
    [InlineData(3, 0, CloseReason.Rebooted)]
    [InlineData(1, 2, null)]
    public void Report_OfABootThatNeverRegistered_IsOverWhereALaterOneIsHeard(
        int boot,
        int bootCounter,
        CloseReason? closed
    )
    {
        var fixture = new MasterFixture(Joins(boot)) { Reported = MasterFixture.BootOf(2, boot) };
        var report = fixture.Report(Node.Value, kind: EventKind.KernelReboot);
        fixture.Hears(
            report with
            {
                Event = report.Event with { VictimBoot = MasterFixture.BootOf(2, 2).Id, BootCounter = bootCounter },
            }
        );
        fixture.Does(300);
        fixture.Incident.IsOpen.ShouldBeTrue("nobody has heard of it since");
        fixture.LivedAt = fixture.Now;
        fixture.Does(300);
        fixture.Incident.Closed.ShouldBe(closed);
    }

    [Fact]
    public void Snapshot_LeavesNoReportOfAForgottenIncident_ToBeTakenForNews()
    {
        var cluster = new MiniCluster(5, 3, options: new ProtocolOptions { LogEntriesMax = 8, ClosedIncidentsMax = 2 });
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        var away = (cluster.Master + 1) % 3;
        Faults(1, 2);
        foreach (var other in cluster.Running.Where(node => node != away).ToArray())
        {
            cluster.Cut(away, other);
        }

        Faults(3, 30);
        cluster.Heal();
        cluster.Run(2);
        cluster.Of<Effect.Restored>(away).ShouldNotBeEmpty();
        var proposal = new EntryPayload.HandoverAsked(new NodeId(away), new AuditDetails("anna", "", 0));
        cluster.Give(cluster.Master, new Input.Asked(1, proposal));
        cluster
            .RunUntil(() => cluster.Running.Any(node => node == away && cluster.Status(node).IsReady))
            .ShouldBeTrue();
        cluster.Run(0.5);
        cluster
            .Disks[away]
            .Entries.Select(entry => entry.Payload)
            .OfType<EntryPayload.Opened>()
            .ShouldNotContain(one => one.Report != null && one.Report.Id.High <= 2);

        void Faults(ulong from, ulong to)
        {
            for (var msgid = from; msgid <= to; msgid++)
            {
                var report = cluster.Panic(4, 4, msgid).Event with { Waiter = Waiter.Nobody, WindowMs = null };
                report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
                cluster.Give(4, new Input.Raised(new Report(report, cluster.Now, null), null));
                cluster.Run(0.1);
            }
        }
    }
}
