using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a witness is answered, and when (F4, H4; protocol.md 2, 3).</summary>
public class AnswerTests
{
    private const int Victim = 4;

    private static MiniCluster Joined(params EventKind[] guarded)
    {
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        if (guarded.Length > 0)
        {
            // The handler is connected, and never answers.
            var guard = new HandlerDeclaration("guard", [.. guarded], TimeSpan.FromSeconds(60), true, false, false);
            cluster.Give(3, new Input.HandlersPresent([guard.Name]));
            cluster.Give(3, new Input.Asked(1, new EntryPayload.HandlerDeclared(guard)));
            cluster.RunUntil(() => cluster.Of<Effect.Granted>(3).Any()).ShouldBeTrue();
        }

        cluster.Run(0.5);
        return cluster;
    }

    private static int Witness(MiniCluster cluster) =>
        cluster.Running.First(node => node != cluster.Master && node < 3);

    private static Incident Incident(MiniCluster cluster) =>
        cluster.Status(cluster.Master).State.Incidents.Values.Single();

    private static void Closes(MiniCluster cluster) =>
        cluster.Give(
            3,
            new Input.Asked(9, new EntryPayload.Closed(Incident(cluster).Id, CloseReason.Operator, "anna"))
        );

    [Fact]
    public void Report_ThatComesAfterItsIncidentWasClosed_IsAnsweredClosed()
    {
        var cluster = Joined();
        var witness = Witness(cluster);
        cluster.Give(witness, new Input.Raised(cluster.Panic(Victim, witness), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 1).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Recorded);
        Closes(cluster);
        cluster.RunUntil(() => !Incident(cluster).IsOpen, 1).ShouldBeTrue();
        cluster.Give(3, new Input.Raised(cluster.Panic(Victim, 3), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(3).Any(), 1).ShouldBeTrue();
        cluster.Of<Effect.Release>(3).Single().Verdict.ShouldBe(Verdict.Closed);
        Incident(cluster).Reports.Count.ShouldBe(2);
    }

    [Fact]
    public void Incident_ThatIsNotThere_CannotBeClosed()
    {
        var cluster = Joined();
        var unknown = new IncidentId(new LogIndex(999));
        cluster.Give(3, new Input.Asked(9, new EntryPayload.Closed(unknown, CloseReason.Operator, "anna")));
        cluster.RunUntil(() => cluster.Of<Effect.Granted>(3).Any(), 2).ShouldBeTrue();
        cluster.Of<Effect.Granted>(3).Single().Refusal.ShouldBe($"no incident {unknown}");
    }

    [Fact]
    public void Report_WhoseIncidentIsClosedWhileHandlersWork_WaitsForThemNoLonger()
    {
        var cluster = Joined(EventKind.Panic);
        var witness = Witness(cluster);
        cluster.Give(witness, new Input.Raised(cluster.Panic(Victim, witness), new DeviceRef(0, 1)));
        cluster.Run(1);
        cluster.Of<Effect.Release>(witness).ShouldBeEmpty();
        Closes(cluster);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 1).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Recorded);
    }

    [Fact]
    public void Report_WithoutAWindow_WaitsForNoHandler()
    {
        var cluster = Joined(EventKind.Panic);
        var panic = cluster.Panic(Victim, 3);
        var report = panic.Event with { Waiter = Waiter.Nobody, WindowMs = null };
        cluster.Give(3, new Input.Raised(new Report(report, cluster.Now, null), null));
        cluster.RunUntil(() => cluster.Of<Effect.Delivered>(3).Any(), 1).ShouldBeTrue();
        cluster.Of<Effect.Delivered>(3).Single().Verdict.ShouldBe(Verdict.Recorded);
    }

    // The pool keeps reports for a minute. This one is older when it commits, and its witness still waits.
    [Fact]
    public void Report_ThatIsCommittedLongAfterItWasSaid_IsAnsweredAtOnce()
    {
        var cluster = Joined();
        var followers = cluster.Running.Where(node => node != cluster.Master).ToArray();
        Array.ForEach(followers, cluster.Stall);
        var witness = Witness(cluster);
        var report = cluster.Panic(Victim, witness);
        cluster.Give(witness, new Input.Raised(report, new DeviceRef(0, 1)));
        cluster.Run(65);
        IsAnswered().ShouldBeFalse();
        Array.ForEach(followers, cluster.Unstall);
        cluster
            .RunUntil(() => cluster.Running.Any(node => cluster.Status(node).State.FindByReport(report.Id) is not null))
            .ShouldBeTrue();
        cluster.RunUntil(IsAnswered, 0.2).ShouldBeTrue();

        bool IsAnswered() =>
            cluster
                .Of<Effect.Send>()
                .Any(send => send.Frame.Message is Message.Answering answer && answer.Report == report.Id);
    }

    [Fact]
    public void PowerOff_OnWhichNoHandlerHasSpoken_IsVetoedInTime()
    {
        var cluster = Joined(EventKind.PowerOff);
        var panic = cluster.Panic(3, 3, windowMs: 4_000);
        var report = panic.Event with { Id = panic.Id with { Kind = EventKind.PowerOff }, Waiter = Waiter.StockLocal };
        cluster.Give(3, new Input.Raised(panic with { Event = report }, new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(3).Any(), 3.5).ShouldBeTrue();
        cluster.Of<Effect.Release>(3).Single().Result.ShouldBe(1UL);
    }

    [Fact]
    public void PowerOff_ThatIsClosedWhileHandlersWork_IsVetoed()
    {
        var cluster = Joined(EventKind.PowerOff);
        var panic = cluster.Panic(3, 3);
        var report = panic.Event with { Id = panic.Id with { Kind = EventKind.PowerOff }, Waiter = Waiter.StockLocal };
        cluster.Give(3, new Input.Raised(panic with { Event = report }, new DeviceRef(0, 1)));
        cluster.Run(1);
        cluster.Of<Effect.Release>(3).ShouldBeEmpty();
        Closes(cluster);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(3).Any(), 1).ShouldBeTrue();
        cluster.Of<Effect.Release>(3).Single().Result.ShouldBe(1UL);
    }

    // A copy with a wrong, longer window must not delay the ack past the real one. A shorter window is believed.
    [Theory]
    [InlineData(20_000, 3_500)]
    [InlineData(-2_000, 1_500)]
    public void Window_OfAReportSaidAgain_IsLoweredAndNeverRaised(int longerMs, int answeredAfterMs)
    {
        var cluster = Joined(EventKind.Panic);
        var witness = Witness(cluster);
        var reported = cluster.Now;
        var report = cluster.Panic(Victim, witness, windowMs: 5_000);
        cluster.Give(witness, new Input.Raised(report, new DeviceRef(0, 1)));
        cluster.Run(0.1);
        var again = report with { WindowEnds = report.WindowEnds!.Value + TimeSpan.FromMilliseconds(longerMs) };
        cluster.Give(
            cluster.Master,
            new Input.Arrived(
                new LinkId(new NodeId(witness), new Die(0), TransportKind.Grpc),
                new Frame(0, 0, 0, new Message.Reporting(again))
            )
        );
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 6).ShouldBeTrue();
        (cluster.Now - reported).ShouldBeInRange(
            TimeSpan.FromMilliseconds(answeredAfterMs),
            TimeSpan.FromMilliseconds(answeredAfterMs + 100)
        );
    }

    // While the victim is master, no other node reviews incidents.
    [Fact]
    public void Incident_OnAMasterThatGoesOn_IsContradictedInItsTime()
    {
        var cluster = new MiniCluster(1, 1);
        cluster.RunUntil(() => cluster.Status(0).State.NodeBoots.Count == 1).ShouldBeTrue();
        cluster.Give(0, new Input.Raised(cluster.Panic(0, 0, windowMs: 5_000), new DeviceRef(0, 1)));
        cluster.Run(14);
        Incident(cluster).IsOpen.ShouldBeTrue();
        cluster.Run(2);
        Incident(cluster).Closed.ShouldBe(CloseReason.Contradicted);
    }

    // Heartbeats continue. A panic is contradicted 10 s after its window, and a reboot or granted power-off after two windows and a minute.
    [Theory]
    [InlineData(EventKind.Panic, 15)]
    [InlineData(EventKind.KernelReboot, 70)]
    [InlineData(EventKind.PowerOff, 70)]
    public void Incident_OnABootThatGoesOn_IsContradictedInItsTime(EventKind kind, int seconds)
    {
        var cluster = Joined();
        var reported = cluster.Now;
        var panic = cluster.Panic(Victim, 3, windowMs: 5_000);
        var report = panic.Event with { Id = panic.Id with { Kind = kind } };
        cluster.Give(3, new Input.Raised(panic with { Event = report }, new DeviceRef(0, 1)));
        cluster.Run(1);
        cluster.RunUntil(() => !Incident(cluster).IsOpen, 100).ShouldBeTrue();
        Incident(cluster).Closed.ShouldBe(CloseReason.Contradicted);
        (cluster.Now - reported).ShouldBeInRange(TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(seconds + 1));
    }

    // The log stores only the first 64 reports. The rest once kept counting against their victim.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Voter_OfWhomManyHaveSaidFalselyThatItDies_MayBecomeMaster_OnceThatIsContradicted(bool isWaitedFor)
    {
        var cluster = new MiniCluster(3, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var victim = (cluster.Master + 1) % 3;
        var witness = (cluster.Master + 2) % 3;
        for (var report = 1; report <= Protocol.Incident.EvidenceMax + 6; report++)
        {
            var panic = cluster.Panic(victim, witness, (ulong)report, windowMs: 5_000);
            var device = new DeviceRef(0, 1);
            cluster.Give(
                witness,
                isWaitedFor
                    ? new Input.Raised(panic, device)
                    : new Input.Raised(
                        panic with
                        {
                            Event = panic.Event with { Waiter = Waiter.Nobody, WindowMs = null },
                            WindowEnds = null,
                        },
                        null
                    )
            );
        }

        cluster.Run(60);
        Incident(cluster).Closed.ShouldBe(CloseReason.Contradicted);
        var proposal = new EntryPayload.HandoverAsked(new NodeId(victim), new AuditDetails("anna", "", 7));
        cluster.Give(cluster.Master, new Input.Asked(1, proposal));
        cluster.Run(2);
        cluster.Of<Effect.Granted>().ShouldHaveSingleItem().Refusal.ShouldBeEmpty();
        cluster.Master.ShouldBe(victim);
    }

    // A request without a window gets no grant, but the node may power off anyway.
    [Theory]
    [InlineData(5_000L)]
    [InlineData(null)]
    public void Silence_LongAfterAPowerOffThatDidNotHappen_IsReportedAsWhatItIs(long? windowMs)
    {
        var cluster = Joined();
        var panic = cluster.Panic(Victim, Victim);
        var report = panic.Event with
        {
            Id = panic.Id with { Kind = EventKind.PowerOff },
            Waiter = windowMs is null ? Waiter.Nobody : Waiter.StockLocal,
            WindowMs = windowMs,
        };
        Instant? ends = windowMs is { } ms ? cluster.Now + TimeSpan.FromMilliseconds(ms) : null;
        cluster.Give(Victim, new Input.Raised(new Report(report, cluster.Now, ends), new DeviceRef(0, 1)));
        cluster.Run(300);
        cluster.Stop(Victim);
        cluster.Run(5);
        var incidents = cluster.Status(cluster.Master).State.Incidents.Values;
        incidents.Select(incident => incident.Kind).ShouldBe([EventKind.PowerOff, EventKind.Silent]);
        cluster.Of<Effect.Alarm>().Count().ShouldBe(2);
    }
}
