using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a full table may cost, and what not (S12).</summary>
public class FullTableTests
{
    private const int Witness = 3;
    private const int Victim = 4;
    private static readonly DeviceRef Kernel = new(0, 1) { KeepsCopies = true };

    private static MiniCluster Joined(ProtocolOptions options)
    {
        var cluster = new MiniCluster(5, 3, options: options);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        return cluster;
    }

    private static Report Fault(MiniCluster cluster, int node, ulong msgid)
    {
        var report = cluster.Panic(node, node, msgid).Event with { Waiter = Waiter.Nobody, WindowMs = null };
        report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
        return new Report(report, cluster.Now, null);
    }

    // The copy that the kernel leaves behind an ack would be taken for a new word, and its ack let a later event go (D3).
    [Fact]
    public void Report_ThatWasAckedAndShed_IsKnownWhenItsCopyIsRead()
    {
        var cluster = Joined(new ProtocolOptions { OutboxMax = 1 });
        var panic = cluster.Panic(Victim, Witness);
        cluster.Give(Witness, new Input.Raised(panic, Kernel));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(Witness).Any(), 1).ShouldBeTrue();
        cluster.Give(Witness, new Input.Released(panic.Id, ReleaseOutcome.Acked));
        cluster.Give(Witness, new Input.Raised(Fault(cluster, Witness, 20), null));
        cluster.Run(0.01);
        cluster.Give(Witness, new Input.Raised(panic, Kernel));
        cluster.Run(0.3);
        cluster.Of<Effect.Release>(Witness).ShouldHaveSingleItem();
    }

    [Fact]
    public void Outbox_ThatIsFull_ShedsWhatHasEndedBeforeWhatWaits()
    {
        var cluster = Joined(new ProtocolOptions { OutboxMax = 2 });
        foreach (var voter in new[] { 0, 1, 2 })
        {
            cluster.CutOneWay(Witness, voter);
        }

        Report[] panics = [.. Enumerable.Range(0, 3).Select(at => cluster.Panic(at, Witness, (ulong)(20 + at)))];
        Raise(panics[0]);
        Raise(panics[1]);
        var answer = new Message.Answering(
            panics[1].Id,
            new IncidentId(new LogIndex(999)),
            Verdict.Recorded,
            0,
            new Term(1),
            cluster.Now
        );
        cluster.Give(
            Witness,
            new Input.Arrived(
                new LinkId(new NodeId(Victim), new Die(0), TransportKind.Grpc),
                new Frame(0, 0, 0, new Message.Relayed(new NodeId(0), new NodeId(Witness), 77, 0, answer))
            )
        );
        cluster.Run(0.01);
        cluster.Give(Witness, new Input.Released(panics[1].Id, ReleaseOutcome.Acked));
        Raise(panics[2]);
        cluster.Disks[Witness].State.Outbox.Select(kept => kept.Report.Id).ShouldBe([panics[0].Id, panics[2].Id]);

        void Raise(Report report)
        {
            cluster.Give(Witness, new Input.Raised(report, Kernel));
            cluster.Run(0.01);
        }
    }

    // It would be told each second for ever, and its place in the outbox be lost for good.
    [Fact]
    public void Ending_OfAnIncidentThatIsKeptNoMore_IsReportedNoMore()
    {
        var cluster = Joined(new ProtocolOptions { LogEntriesMax = 8, ClosedIncidentsMax = 0 });
        var panic = cluster.Panic(Victim, Witness);
        cluster.Rewrite = (_, message) => message is Message.Releasing ? new Message.LinkAck() : message;
        cluster.Give(Witness, new Input.Raised(panic, Kernel));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(Witness).Any(), 1).ShouldBeTrue();
        cluster.Give(Witness, new Input.Released(panic.Id, ReleaseOutcome.Acked));
        cluster.Stop(Victim);
        cluster.Boot[Victim]++;
        cluster.Start(Victim);
        for (ulong msgid = 20; cluster.Status(cluster.Master).State.FindByReport(panic.Id) is not null; msgid++)
        {
            msgid.ShouldBeLessThan(60ul);
            cluster.Give(1, new Input.Raised(Fault(cluster, 1, msgid), null));
            cluster.Run(0.3);
        }

        cluster.Rewrite = (_, message) => message;
        cluster.RunUntil(() => cluster.Disks[Witness].State.Outbox.Count == 0, 5).ShouldBeTrue();
    }

    // Its witness may be dead by then, and say it never again.
    [Fact]
    public void Report_ThatTheLogHadNoRoomFor_IsAppendedOnceTheDiskHasWritten()
    {
        var cluster = Joined(new ProtocolOptions { UnpersistedMax = 1 });
        var master = cluster.Master;
        Report[] faults = [.. Enumerable.Range(0, 6).Select(at => Fault(cluster, Witness, (ulong)(20 + at)))];
        cluster.Stall(master);
        foreach (var fault in faults)
        {
            cluster.Give(Witness, new Input.Raised(fault, null));
        }

        cluster.Run(0.05);
        cluster.Stop(Witness);
        cluster.Unstall(master);
        cluster
            .RunUntil(
                () => faults.All(fault => cluster.Status(cluster.Master).State.FindByReport(fault.Id) is not null),
                0.5
            )
            .ShouldBeTrue("its window may be short, and each entry that is written makes room for the next");
    }

    // One node has made its snapshot before a word is said again, the next one after it.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Report_ReportedAgainAfterItsIncidentWasForgotten_IsInTheSameStateEverywhere(bool asEvidence)
    {
        var report = new MiniCluster(5, 3).Panic(Victim, Witness).Event;
        var other = report with { Id = report.Id with { High = 99 } };
        var first = Opened(1, report);
        var closed = new Entry(
            new LogIndex(2),
            new Term(1),
            new EntryPayload.Closed(new IncidentId(first.Index), CloseReason.Operator, "")
        );
        Entry[] later = asEvidence
            ?
            [
                Opened(3, other),
                new Entry(
                    new LogIndex(4),
                    new Term(1),
                    new EntryPayload.Reported(new IncidentId(new LogIndex(3)), report, 0, 9)
                ),
            ]
            : [Opened(3, report)];
        var before = Of(ClusterState.Empty, first, closed);
        var early = Of(before.Retain(0).State, later).FindByReport(report.Id);
        early.ShouldNotBeNull().Id.ShouldBe(new IncidentId(new LogIndex(3)));
        Of(before, later)
            .Retain(0)
            .State.FindByReport(report.Id)
            .ShouldNotBeNull()
            .Reports.Count.ShouldBe(early.Reports.Count);

        static ClusterState Of(ClusterState state, params Entry[] entries) =>
            entries.Aggregate(state, static (known, entry) => known.Apply(entry, Instant.Zero));

        static Entry Opened(long index, EventReport eventReport) =>
            new(
                new LogIndex(index),
                new Term(1),
                new EntryPayload.Opened(new NodeId(Victim), default, 0, EventKind.Panic, eventReport, 0, 9, [])
            );
    }

    [Fact]
    public void Incident_AfterOneThatIsForgotten_HasANumberOfItsOwn()
    {
        var cluster = Joined(new ProtocolOptions { LogEntriesMax = 8, ClosedIncidentsMax = 1 });
        for (var survivedIncidents = 0; survivedIncidents < 4; survivedIncidents++)
        {
            cluster.Freeze(Victim);
            cluster.RunUntil(() => Newest()?.IsOpen == true, 5).ShouldBeTrue();
            Newest()!.SurvivedIncidents.ShouldBe(survivedIncidents);
            cluster.Thaw(Victim);
            cluster.RunUntil(() => Newest()!.Closed == CloseReason.HeardAgain, 5).ShouldBeTrue();
        }

        Incident? Newest() => cluster.Status(cluster.Master).State.Incidents.Values.LastOrDefault();
    }
}
