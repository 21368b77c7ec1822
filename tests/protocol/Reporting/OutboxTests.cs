using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Words that no master answers: how many are kept, how often they are said, and when they are over (protocol.md 4).</summary>
public class OutboxTests
{
    private const int Witness = 3;

    private static MiniCluster Joined(ProtocolOptions? options = null)
    {
        var cluster = new MiniCluster(5, 3, options: options);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        return cluster;
    }

    private static void StopVoters(MiniCluster cluster)
    {
        foreach (var voter in new[] { 0, 1, 2 })
        {
            cluster.Stop(voter);
        }
    }

    private static Report Fault(MiniCluster cluster, ulong msgid)
    {
        var report = cluster.Panic(Witness, Witness, msgid).Event with { Waiter = Waiter.Nobody, WindowMs = null };
        report = report with { Id = report.Id with { Kind = EventKind.MemoryFault } };
        return new Report(report, cluster.Now, null);
    }

    [Fact]
    public void Outbox_ThatIsFull_ShedsLocalEvents_AndNoPanicForOne()
    {
        var cluster = Joined(new ProtocolOptions { OutboxMax = 3 });
        StopVoters(cluster);
        var fault = Fault(cluster, 1);
        Report[] panics =
        [
            .. Enumerable.Range(0, 3).Select(voter => cluster.Panic(voter, Witness, (ulong)(20 + voter))),
        ];
        Say(panics[0], fault, panics[1]);
        Kept().ShouldBe([panics[0].Id, fault.Id, panics[1].Id]);
        Say(panics[2]);
        Kept().ShouldBe([panics[0].Id, panics[1].Id, panics[2].Id]);
        Shed().ShouldBe([fault.Id]);

        Say(fault);
        Kept().ShouldBe([panics[0].Id, panics[1].Id, panics[2].Id]);
        Shed().ShouldBe([fault.Id, fault.Id]);

        void Say(params Report[] reports)
        {
            foreach (var report in reports)
            {
                cluster.Give(Witness, new Input.Raised(report, null));
            }

            cluster.Run(0.01);
        }

        IEnumerable<ReportId> Kept() => cluster.Disks[Witness].State.Outbox.Select(kept => kept.Report.Id);

        IEnumerable<ReportId> Shed() =>
            cluster
                .Of<Effect.Note>(Witness)
                .Select(note => note.Diagnostic)
                .OfType<DiagnosticEvent.OutboxShed>()
                .Select(shed => shed.Report);
    }

    [Fact]
    public void Report_WithoutAnAnswer_IsSaidOftenWithinItsWindowAndSeldomAfterIt()
    {
        var cluster = Joined();
        cluster.Rewrite = (_, message) => message is Message.Answering ? new Message.LinkAck() : message;
        cluster.Give(Witness, new Input.Raised(cluster.Panic(4, Witness, windowMs: 3_000), new DeviceRef(0, 1)));
        cluster.Effects.Clear();
        cluster.Run(2.9);
        Reported().ShouldBe(6);
        cluster.Effects.Clear();
        cluster.Run(20);
        Reported().ShouldBeInRange(4, 5);

        int Reported() =>
            cluster
                .Effects.Where(seen =>
                    seen.Node == Witness
                    && seen.Effect
                        is Effect.Send { Frame.Message: Message.Reporting, Link: { Die.Value: 0, Peer.Value: 0 } }
                )
                .Select(seen => seen.At)
                .Distinct()
                .Count();
    }

    [Fact]
    public void Report_WhoseWindowIsOver_IsSaidToANewMasterAtOnce()
    {
        var cluster = Joined();
        StopVoters(cluster);
        cluster.Give(Witness, new Input.Raised(cluster.Panic(4, Witness, windowMs: 2_000), new DeviceRef(0, 1)));
        cluster.Run(3);
        foreach (var voter in new[] { 0, 1, 2 })
        {
            cluster.Start(voter);
        }

        cluster.RunUntil(() => cluster.Status(Witness).Master is not null, 3).ShouldBeTrue();
        cluster.RunUntil(() => cluster.Of<Effect.Delivered>(Witness).Any(), 0.2).ShouldBeTrue();
    }

    [Fact]
    public void Report_ForWhichNobodyWaits_IsOverWithItsAnswer()
    {
        var cluster = Joined();
        cluster.Give(Witness, new Input.Raised(Fault(cluster, 1), null));
        cluster.RunUntil(() => cluster.Of<Effect.Delivered>(Witness).Any(), 1).ShouldBeTrue();
        cluster.Run(1);
        cluster.Disks[Witness].State.Outbox.ShouldBeEmpty();
        cluster.Disks[cluster.Master].Entries.ShouldNotContain(entry => entry.Payload is EntryPayload.Released);
    }

    // Nobody has the log of a cluster yet: those who will lead it are known by the map.
    [Fact]
    public void Report_BeforeThereIsACluster_GoesToTheControlNodesOfTheTopology()
    {
        var cluster = new MiniCluster(5, 3);
        cluster.Stop(2);
        cluster.Run(1);
        cluster.Status(Witness).Cluster.IsNone.ShouldBeTrue();
        cluster.Give(Witness, new Input.Raised(cluster.Panic(4, Witness), new DeviceRef(0, 1)));
        cluster.Run(0.1);
        cluster
            .Of<Effect.Send>(Witness)
            .Where(send => send.Frame.Message is Message.Reporting)
            .Select(send => send.Link.Peer.Value)
            .Distinct()
            .ShouldBe([0, 1]);
        cluster.Start(2);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(Witness).Any(), 5).ShouldBeTrue();
    }

    // Where a rail flaps, the next cut may be near: a word that waits for its next turn meets it.
    [Fact]
    public void Report_ThatWasCutOff_LeavesAsSoonAsARouteToTheMasterCarries()
    {
        var cluster = new MiniCluster(5, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        cluster.Run(5);
        var witness = (cluster.Master + 1) % 3;
        foreach (var other in cluster.Running.Where(node => node != witness).ToArray())
        {
            cluster.Cut(witness, other);
        }

        var panic = cluster.Panic(4, witness);
        var raisedAt = cluster.Now;
        cluster.Give(witness, new Input.Raised(panic, null));
        cluster.Run(0.15);
        cluster.Heal();
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 2).ShouldBeTrue();
        (cluster.Now - raisedAt).ShouldBeLessThan(cluster.Options.ResendEvery);
    }

    // What is said again may be lost again: the link is suspect once more, and carries again with the next frame.
    [Fact]
    public void Reports_OverLinksThatLoseMuch_DoNotDriveEachOtherOn()
    {
        const int Seconds = 3;
        var cluster = Joined();
        cluster.Run(5);
        var (master, chance) = (cluster.Master, new Prng(1));
        foreach (var voter in new[] { 0, 1, 2 })
        {
            cluster.Stall(voter);
        }

        cluster.MoreDelay = _ => chance.Chance(1, 3) ? TimeSpan.FromHours(1) : TimeSpan.Zero;
        cluster.Effects.Clear();
        var panics = Enumerable.Range(1, 8).Select(msgid => cluster.Panic(4, Witness, (ulong)msgid)).ToArray();
        Array.ForEach(panics, panic => cluster.Give(Witness, new Input.Raised(panic, null)));
        cluster.Run(Seconds);

        var link = new LinkId(new NodeId(master), new Die(0), TransportKind.Grpc);
        var reported = cluster
            .Of<Effect.Send>(Witness)
            .Count(send => send.Link == link && (send.Frame.Message as Message.Reporting)?.Report.Id == panics[0].Id);
        var rounds = TimeSpan.FromSeconds(Seconds) / cluster.Options.LinkAckWithin;
        reported.ShouldBeInRange(Seconds, (int)(2 * rounds), "once in each round, and once for the other rail");
    }
}
