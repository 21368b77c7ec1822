using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Of closed incidents only the newest are kept; who is master for long must forget them as the others do.</summary>
public class ForgottenIncidentTests
{
    [Fact]
    public void Report_OnAnIncidentThatIsNotKeptAnyMore_IsAnswered()
    {
        const int victim = 4;
        const int late = 3;
        var cluster = new MiniCluster(5, 3, options: new ProtocolOptions { LogEntriesMax = 8, ClosedIncidentsMax = 0 });
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        var reported = cluster.Panic(victim, late);
        cluster.Give(1, new Input.Raised(cluster.Panic(victim, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(1).Any()).ShouldBeTrue();
        var incident = cluster.Of<Effect.Release>(1).Single().Incident!.Value;
        cluster.Stop(victim);
        cluster.Boot[victim]++;
        cluster.Start(victim);
        for (ulong msgid = 20; cluster.Status(cluster.Master).State.Incidents.ContainsKey(incident); msgid++)
        {
            msgid.ShouldBeLessThan(60ul);
            cluster.Give(1, new Input.Raised(Fault(cluster, msgid), null));
            cluster.Run(0.5);
        }

        cluster.Give(late, new Input.Raised(reported, new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(late).Any(), 2).ShouldBeTrue();
    }

    // Its word is held for a minute, and its incident may be gone before that: a new master must not make another of it.
    [Fact]
    public void Report_WhoseIncidentIsNotKeptAnyMore_OpensNoneAtTheNextMaster()
    {
        var cluster = new MiniCluster(5, 3, options: new ProtocolOptions { LogEntriesMax = 8, ClosedIncidentsMax = 2 });
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        for (ulong msgid = 1; msgid <= 30; msgid++)
        {
            cluster.Give(1, new Input.Raised(Fault(cluster, msgid), null));
            cluster.Run(0.1);
        }

        cluster.Stop(cluster.Master);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 3).ShouldBeTrue();
        cluster.Run(0.5);
        var opened = Opened(cluster, cluster.Master);
        opened.Length.ShouldBeGreaterThanOrEqualTo(30);
        opened.ShouldBeUnique();
    }

    // What is said of a full incident is answered and stands in no book: the next master still holds it when the incident is gone.
    [Fact]
    public void Report_BeyondThoseThatAreStored_OpensNoneAtTheNextMaster()
    {
        const int victim = 4;
        var cluster = new MiniCluster(5, 3, options: new ProtocolOptions { LogEntriesMax = 8, ClosedIncidentsMax = 0 });
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        for (ulong msgid = 1; msgid <= Incident.EvidenceMax + 3; msgid++)
        {
            var report = cluster.Panic(victim, 1, msgid).Event with { Waiter = Waiter.Nobody, WindowMs = null };
            cluster.Give(1, new Input.Raised(new Report(report, cluster.Now, null), null));
        }

        cluster.RunUntil(() => cluster.Status(cluster.Master).State.OpenFatal(new NodeId(victim)) is { IsFull: true });
        cluster.Stop(victim);
        cluster.Boot[victim]++;
        cluster.Start(victim);
        for (ulong msgid = 100; cluster.Status(cluster.Master).State.Incidents.Values.Any(one => one.IsFull); msgid++)
        {
            msgid.ShouldBeLessThan(140ul);
            cluster.Give(1, new Input.Raised(Fault(cluster, msgid), null));
            cluster.Run(0.3);
        }

        var old = cluster.Master;
        var next = cluster.Running.First(node => node != old && node is 0 or 2);
        cluster.Give(
            old,
            new Input.Asked(1, new EntryPayload.HandoverAsked(new NodeId(next), new AuditDetails("", "", 0)))
        );
        cluster.RunUntil(() => cluster.Status(next).IsReady, 3).ShouldBeTrue();
        cluster.Run(0.5);
        Opened(cluster, next).Count(reportId => reportId.Kind == EventKind.Panic).ShouldBe(1);
    }

    // A voter that was cut off for a while takes the master's snapshot, and the words that it heard before are in it no more.
    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void Report_WhoseIncidentIsNotInTheSnapshotThatAVoterTakes_OpensNoneWhenItIsMaster(double readsForSeconds)
    {
        var cluster = new MiniCluster(5, 3, options: new ProtocolOptions { LogEntriesMax = 8, ClosedIncidentsMax = 2 });
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        var old = cluster.Master;
        var away = cluster.Running.First(node => node != old && node < 3);
        var first = Fault(cluster, 1, node: 4);
        cluster.Give(4, new Input.Raised(first, null));
        cluster.RunUntil(() => cluster.Status(old).State.ByReport.ContainsKey(first.Id)).ShouldBeTrue();
        cluster.Run(readsForSeconds);
        cluster.Status(away).State.ByReport.ContainsKey(first.Id).ShouldBe(readsForSeconds > 0);
        foreach (var other in cluster.Running.Where(node => node != away))
        {
            cluster.Cut(away, other);
        }

        for (ulong msgid = 2; msgid <= 30; msgid++)
        {
            cluster.Give(4, new Input.Raised(Fault(cluster, msgid, node: 4), null));
            cluster.Run(0.1);
        }

        cluster.Heal();
        cluster.Run(5);
        cluster.Give(
            old,
            new Input.Asked(1, new EntryPayload.HandoverAsked(new NodeId(away), new AuditDetails("", "", 0)))
        );
        cluster.RunUntil(() => cluster.Status(away).IsReady, 3).ShouldBeTrue();
        cluster.Run(0.5);
        Opened(cluster, away)
            .Count(reportId => reportId == first.Id)
            .ShouldBe(readsForSeconds > 0 ? 1 : 0, "it is long over");
    }

    /// <summary>The words that this node has seen incidents opened by, one entry after the other.</summary>
    private static ReportId[] Opened(MiniCluster cluster, int node) =>
        [
            .. cluster
                .Of<Effect.Note>(node)
                .Select(note => note.Diagnostic)
                .OfType<DiagnosticEvent.EntryCommitted>()
                .Select(committed => committed.Entry.Payload)
                .OfType<EntryPayload.Opened>()
                .Where(one => one.Report is not null)
                .Select(one => one.Report!.Id),
        ];

    // A follower's copy of what was appended may still have it open when the committed book forgets it.
    [Fact]
    public void State_WithoutAnIncidentThatIsOpenInIt_KnowsNoIncidentOnItsVictim()
    {
        var victim = new NodeId(4);
        var report = new MiniCluster(5, 3).Panic(victim.Value, 1).Event;
        var opened = new EntryPayload.Opened(victim, default, 0, EventKind.Panic, report, 0, 9, []);
        var state = ClusterState.Empty.Apply(new Entry(new LogIndex(1), new Term(1), opened), Instant.Zero);
        state.OpenFatal(victim).ShouldNotBeNull();
        state.Without([new IncidentId(new LogIndex(1))]).OpenFatal(victim).ShouldBeNull();
    }

    private static Report Fault(MiniCluster cluster, ulong msgid, int node = 1)
    {
        var report = cluster.Panic(node, node, msgid).Event with { Waiter = Waiter.Nobody, WindowMs = null };
        report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
        return new Report(report, cluster.Now, null);
    }
}
