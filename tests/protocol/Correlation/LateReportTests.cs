using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Late reports: about a boot that is over, or an incident that has been dropped (protocol.md 2, 4).</summary>
public class LateReportTests
{
    private const int Node = 3;
    private const int Other = 4;

    private static MiniCluster Joined(ProtocolOptions? options = null)
    {
        var cluster = new MiniCluster(5, 3, options: options);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        return cluster;
    }

    // Seed 736000000034315: the dead node's last heartbeats had been queued, and were taken as proof that the report was false. The node
    // has since booted twice on an emptied disk. The log never had the reported boot, whose counter is the highest, and near enough to pass
    // for a later one.
    [Fact]
    public void Report_OnABootThatWasOverLongAgo_IsClosedWhateverTheBootCountersOfTheNextDiskAre()
    {
        var died = new BootIdentity(new BootId(7), 7);
        var fixture = new MasterFixture(
            new EntryPayload.Joined(new NodeId(3), new BootIdentity(new BootId(18), 1), new DiskId(3)),
            new EntryPayload.Joined(new NodeId(3), new BootIdentity(new BootId(19), 2), new DiskId(3)),
            new EntryPayload.Opened(new NodeId(3), died, 0, EventKind.KernelReboot, null, 0, null, [])
        );
        fixture.LivedAt = fixture.Now;
        fixture.Does(300);
        fixture.Incident.IsOpen.ShouldBeTrue("it may have been heard before it died");
        fixture.Does(3_000);
        fixture.LivedAt = fixture.Now;
        fixture.Does(300);
        fixture.Incident.Closed.ShouldBe(CloseReason.Rebooted);
    }

    [Fact]
    public void Death_OfWhichAMasterHearsWhenItHasSlept_IsNotContradictedByWhatCameBeforeIt()
    {
        var cluster = new MiniCluster(3, control: 1) { SaysWhenSent = true };
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var master = cluster.Master;
        var (victim, witness) = ((master + 1) % 3, (master + 2) % 3);
        cluster.Freeze(master);
        cluster.Run(1);
        cluster.Stop(victim);
        var panic = cluster.Panic(victim, witness, windowMs: 1_000);
        cluster.Give(witness, new Input.Raised(panic, new DeviceRef(0, 1)));
        cluster.Run(30);
        cluster.Thaw(master);
        cluster.RunUntil(() => Incident() is not null).ShouldBeTrue();
        cluster.Run(3);
        Incident()!.IsOpen.ShouldBeTrue("it is dead");

        Incident? Incident() => cluster.Status(master).State.FindByReport(panic.Id);
    }

    // The other nodes' disks are enough for the ack, and only the witness knows that it acked.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Ending_OfAReport_IsUnknownWhereItsWitnessIsKilledBeforeItsOwnDiskHadIt(bool hadIt)
    {
        var cluster = Joined();
        var master = cluster.Master;
        var panic = cluster.Panic(Other, master);
        if (!hadIt)
        {
            cluster.Stall(master);
        }

        cluster.Give(master, new Input.Raised(panic, new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(master).Any(), 1).ShouldBeTrue();
        cluster.Stop(master);
        cluster.Start(master);
        cluster.Run(8);
        var incident = cluster.Status(cluster.Master).State.FindByReport(panic.Id).ShouldNotBeNull();
        incident.Releases.Count.ShouldBe(hadIt ? 1 : 0);
    }

    [Fact]
    public void Presence_OfABootThatIsOver_ThatAPeerHeldBack_EndsNothing()
    {
        var cluster = Joined();
        var master = cluster.Master;
        var before = cluster.BootOf(Node);
        cluster.Stop(Node);
        cluster.Boot[Node]++;
        cluster.Start(Node);
        cluster.RunUntil(() => Current() == cluster.BootOf(Node)).ShouldBeTrue();
        cluster.Give(master, new Input.Raised(cluster.Panic(Node, master), null));
        cluster.RunUntil(() => Incident() is not null).ShouldBeTrue();

        var late = new Message.Presence(before, cluster.Disks[Node].State.Disk, 1, []);
        cluster.Give(
            master,
            new Input.Arrived(
                new LinkId(new NodeId(Other), new Die(0), TransportKind.Grpc),
                new Frame(0, 0, 0, new Message.Relayed(new NodeId(Node), new NodeId(master), 77, 0, late))
            )
        );
        cluster.Run(0.2);
        Current().ShouldBe(cluster.BootOf(Node));
        Incident()!.Closed.ShouldBeNull();

        BootIdentity? Current() => cluster.Status(master).State.NodeBoots[new NodeId(Node)].Current;
        Incident? Incident() => cluster.Status(master).State.Incidents.Values.FirstOrDefault();
    }

    // The new master appends the report just before it registers the victim's new boot.
    [Theory]
    [InlineData(null)]
    [InlineData(17)]
    [InlineData(7)]
    public void Report_FromATimeWithoutAMajority_StartsNoHandlerAgainstWhoIsBack(int? onDiskThatIsLost)
    {
        var withNewDisk = onDiskThatIsLost is not null;
        var cluster = new MiniCluster(3, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        var (witness, victim, down) = (cluster.Master, (cluster.Master + 1) % 3, (cluster.Master + 2) % 3);
        if (withNewDisk)
        {
            cluster.Stop(victim);
            cluster.Boot[victim] = onDiskThatIsLost!.Value;
            cluster.Start(victim);
            cluster.Run(1);
        }

        var fence = new HandlerDeclaration("fence", [EventKind.Panic], TimeSpan.FromSeconds(20), false, false, false);
        cluster.Give(witness, new Input.Asked(1, new EntryPayload.HandlerDeclared(fence)));
        cluster.Give(witness, new Input.HandlersPresent(["fence"]));
        cluster.Run(1);
        cluster.Stop(down);
        cluster.Stop(victim);

        // Only the witness's log has this entry, so only the witness can be elected.
        cluster.Give(witness, new Input.Asked(2, new EntryPayload.ChannelDeclared("people")));
        cluster.Run(10);
        var panic = cluster.Panic(victim, witness);
        cluster.Give(witness, new Input.Raised(panic, new DeviceRef(0, 1)));
        cluster.Run(90);
        cluster.MoreDelay = message => TimeSpan.FromMilliseconds(message is Message.Presence ? 10 : 0);
        if (withNewDisk)
        {
            // Its boot counter restarts, and it has no vote.
            cluster.Wipe(victim);
            cluster.Boot[victim] = 2;
            cluster.Boot[down]++;
            cluster.Start(down);
        }
        else
        {
            cluster.Boot[victim]++;
        }

        cluster.Start(victim);
        cluster.RunUntil(() => Incident() is { IsOpen: false }).ShouldBeTrue();
        cluster.Run(1);
        Incident()!.Closed.ShouldBe(CloseReason.Rebooted);
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();

        Incident? Incident() => cluster.Status(witness).State.FindByReport(panic.Id);
    }

    // Seed 1033000000144750. The disk was rolled back, so it has the same id and gives a lower counter.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Incident_ThatAMasterReadsAtItsStart_StartsNoHandlerWhileItsVictimIsHeardWithAnEarlierBootCounter(
        bool livesOn
    )
    {
        const int Victim = 3;
        int[] voters = [0, 1, 2];
        var cluster = new MiniCluster(4, 3);
        cluster.Stop(Victim);
        cluster.Boot[Victim] = 5;
        cluster.Start(Victim);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 4))
            .ShouldBeTrue();
        var fence = new HandlerDeclaration("fence", [EventKind.Panic], TimeSpan.FromSeconds(20), false, true, false);
        cluster.Give(0, new Input.Asked(1, new EntryPayload.HandlerDeclared(fence)));
        cluster.Run(1);
        cluster.Stop(Victim);
        cluster.Give(0, new Input.Raised(cluster.Panic(Victim, 0, bootCounter: 6), new DeviceRef(0, 1)));
        cluster.Run(0.1);
        Array.ForEach(voters, node => cluster.Stop(node));

        cluster.Boot[Victim] = 4;
        var back = cluster.BootOf(Victim);
        cluster.MoreDelay = message =>
            TimeSpan.FromSeconds(
                (message is Message.Relayed relayed ? relayed.Inner : message) is Message.Presence { Boot: var boot }
                && boot == back
                    ? 60
                    : 0
            );
        cluster.Start(Victim);
        Array.ForEach(voters, cluster.Start);
        Array.ForEach(voters, node => cluster.Give(node, new Input.HandlersPresent(["fence"])));
        cluster.RunUntil(() => voters.Any(node => cluster.Status(node).IsReady)).ShouldBeTrue();
        if (!livesOn)
        {
            cluster.Stop(Victim);
        }

        cluster.Run(0.5);
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
        cluster.Run(livesOn ? 10 : (cluster.Options.SilentAfter + cluster.Options.HeartbeatEvery).TotalSeconds);
        cluster.Of<Effect.StartHandler>().Count().ShouldBe(livesOn ? 0 : 1);
    }

    // The victim panics before its new boot is heard. Having heard its previous boot does not mean that it is back.
    [Fact]
    public void Report_OnABootThatNobodyHasHeard_StartsItsHandlersAtOnce()
    {
        var cluster = HandlerCallTests.With(HandlerCallTests.Drain);
        cluster.Stop(4);
        var witness = HandlerCallTests.Witness(cluster);
        var panic = cluster.Panic(4, witness, bootCounter: cluster.Boot[4] + 1);
        cluster.Give(witness, new Input.Raised(panic, new DeviceRef(0, 1)));
        cluster.Run(0.1);
        cluster.Of<Effect.StartHandler>(3).ShouldHaveSingleItem();
    }

    [Fact]
    public void Report_WhoseIncidentIsKeptNoMore_SaidAgain_IsAnsweredAllTheSame()
    {
        var cluster = Joined(new ProtocolOptions { LogEntriesMax = 8, ClosedIncidentsMax = 2 });
        Raise(Node, 1);
        cluster.RunUntil(() => IncidentCount() == 1).ShouldBeTrue();

        // The node has not read the answer, and knows its own report only from its disk.
        cluster.Stop(Node);
        var reportId = cluster.Disks[Node].State.Outbox.ShouldHaveSingleItem().Report.Id;
        for (var other = 2ul; other < 20; other++)
        {
            Raise(other % 2 == 0 ? Other : 0, other);
            cluster.Run(0.1);
        }

        cluster.Status(cluster.Master).State.FindByReport(reportId).ShouldBeNull();
        cluster.Start(Node);
        cluster.RunUntil(() => cluster.Disks[Node].State.Outbox.Count == 0).ShouldBeTrue();

        int IncidentCount() => cluster.Status(cluster.Master).State.Incidents.Count;
        void Raise(int node, ulong msgid)
        {
            var report = cluster.Panic(node, node, msgid).Event with { Waiter = Waiter.Nobody, WindowMs = null };
            report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
            cluster.Give(node, new Input.Raised(new Report(report, cluster.Now, null), null));
        }
    }

    // There is no master for a while, and the pool keeps the first copy, which a slow network delayed.
    [Fact]
    public void Report_WhoseFirstCopyWasHeldOnItsWay_IsInTheLogAsOldAsItIs()
    {
        var fixture = new VoterFixture();
        var report = fixture.Cluster.Panic(fixture.Other, fixture.Other);
        foreach (var heldMs in new[] { 900, 0, 400 })
        {
            var copy = report with { RaisedAt = report.RaisedAt + TimeSpan.FromMilliseconds(heldMs) };
            fixture.Comes(fixture.Other, new Message.Reporting(copy));
        }

        fixture.IsElected();
        var opened = fixture.Disk.Entries.Select(entry => entry.Payload).OfType<EntryPayload.Opened>().Single();
        var ageMs = (fixture.Cluster.Now - report.RaisedAt).TotalMilliseconds;
        ((double)opened.AgeMs).ShouldBe(ageMs, tolerance: 10);
    }

    // Another master answered the report long ago, and this node has dropped it from its pool.
    [Fact]
    public void Report_ThatWasDroppedHere_IsNotAnsweredByWhoBecomesMasterLater()
    {
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        var panic = cluster.Panic(4, 3);
        var nobody = panic with { Event = panic.Event with { VictimEid = null, VictimCna = new Cna(9_999) } };
        cluster.Give(3, new Input.Raised(nobody, new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.Release>(3).Any(), 1).ShouldBeTrue();
        cluster.Run(61);
        cluster.Give(3, new Input.Raised(cluster.Panic(4, 3, msgid: 8), new DeviceRef(0, 1)));
        cluster.Run(0.5);
        cluster.Effects.Clear();
        cluster.Stop(cluster.Master);
        cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 3).ShouldBeTrue();
        cluster.Run(1);
        cluster
            .Of<Effect.Send>()
            .ShouldNotContain(send =>
                send.Frame.Message is Message.Answering && ((Message.Answering)send.Frame.Message).Report == nobody.Id
            );
    }
}
