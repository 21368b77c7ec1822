using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A presence message arrives after its boot has ended: one rail delayed it, and the next boot registered over the other.</summary>
public class LatePresenceTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Presence_OfABootThatIsOver_DoesNotBringItBack(int bootsSince)
    {
        const int node = 4;
        var cluster = Joined();
        var master = cluster.Master;
        var before = new Message.Presence(cluster.BootOf(node), cluster.Disks[node].State.Disk, 77, []);
        for (; bootsSince > 0; bootsSince--)
        {
            cluster.Stop(node);
            cluster.Boot[node]++;
            cluster.Start(node);
            cluster.RunUntil(() => Current() == cluster.BootOf(node)).ShouldBeTrue();
        }

        cluster.Give(1, new Input.Raised(cluster.Panic(node, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Status(master).State.Incidents.Count == 1).ShouldBeTrue();

        var rail = new LinkId(new NodeId(node), new Die(1), TransportKind.Grpc);
        cluster.Give(master, new Input.Arrived(rail, new Frame(0, 0, 0, before)));
        cluster.Run(0.2);

        Current().ShouldBe(cluster.BootOf(node));
        cluster.Status(master).State.Incidents.Values.Single().Closed.ShouldBeNull();

        BootIdentity Current() => cluster.Status(master).State.NodeBoots[new NodeId(node)].Current;
    }

    // The master's log begins with a snapshot, it has never heard the node itself, and a peer relays a delayed message.
    [Fact]
    public void Presence_OfABootThatIsOver_CountsNotForAMasterThatWasFilledSince()
    {
        const int node = 4;
        var cluster = new MiniCluster(5, 3, options: new ProtocolOptions { LogEntriesMax = 8 });
        cluster
            .RunUntil(() => cluster.Running.All(one => cluster.Status(one).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        var heir = cluster.Running.First(one => one < 3 && one != cluster.Master);
        cluster.Stop(heir);
        Reboot();
        var over = new Message.Presence(cluster.BootOf(node), cluster.Disks[node].State.Disk, 77, []);
        Reboot();
        for (var nonce = 1ul; nonce <= 12; nonce++)
        {
            cluster.Give(3, new Input.Asked(nonce, new EntryPayload.ChannelDeclared($"people-{nonce}")));
            cluster.Run(0.1);
        }

        cluster.Stop(node);
        cluster.Start(heir);
        cluster.RunUntil(() => cluster.Of<Effect.Restored>(heir).Any()).ShouldBeTrue();
        cluster.Run(1);
        cluster.Give(
            3,
            new Input.Asked(20, new EntryPayload.HandoverAsked(new NodeId(heir), new AuditDetails("anna", "", 7)))
        );
        cluster.RunUntil(() => cluster.Status(heir).IsReady).ShouldBeTrue();

        var relayed = new Message.Relayed(new NodeId(node), new NodeId(heir), 9_999, 0, over);
        var rail = new LinkId(new NodeId(3), new Die(0), TransportKind.Grpc);
        cluster.Give(heir, new Input.Arrived(rail, new Frame(0, 0, 0, relayed)));
        cluster.Run(0.2);

        Current(heir).ShouldBe(cluster.BootOf(node));

        void Reboot()
        {
            cluster.Stop(node);
            cluster.Boot[node]++;
            cluster.Start(node);
            cluster.RunUntil(() => Current(cluster.Master) == cluster.BootOf(node)).ShouldBeTrue();
        }

        BootIdentity Current(int at) => cluster.Status(at).State.NodeBoots[new NodeId(node)].Current;
    }

    [Fact]
    public void Presence_OfABootThatNeverRegistered_DoesNotTakeThePlaceOfTheNext()
    {
        const int node = 4;
        var cluster = Joined();
        var master = cluster.Master;
        cluster.Stop(node);
        cluster.Boot[node]++;
        var brief = new Message.Presence(cluster.BootOf(node), cluster.Disks[node].State.Disk, 77, []);
        cluster.Boot[node]++;
        cluster.Start(node);
        cluster.RunUntil(() => Current() == cluster.BootOf(node)).ShouldBeTrue();

        var rail = new LinkId(new NodeId(node), new Die(1), TransportKind.Grpc);
        cluster.Give(master, new Input.Arrived(rail, new Frame(0, 0, 0, brief)));
        cluster.Run(5);

        Current().ShouldBe(cluster.BootOf(node));

        BootIdentity Current() => cluster.Status(master).State.NodeBoots[new NodeId(node)].Current;
    }

    // There was no master while the node booted. Another program armed its kernel, so its reports have no boot counter.
    [Fact]
    public void Death_InABootThatIsNotRegisteredYet_IsNoNewsOnThePreviousBoot()
    {
        const int node = 4;
        var cluster = Joined();
        cluster.Stop(node);
        cluster.RunUntil(() => Incidents().Length == 1).ShouldBeTrue();
        cluster.Boot[node]++;
        var boot = cluster.BootOf(node);
        cluster.MoreDelay = message =>
            (message is Message.Relayed relayed ? relayed.Inner : message) is Message.Presence there
            && there.Boot == boot
                ? TimeSpan.FromSeconds(5)
                : TimeSpan.Zero;
        cluster.Start(node);
        cluster.Run(0.5);

        cluster.Give(1, new Input.Raised(cluster.Panic(node, 1, bootCounter: 0), new DeviceRef(0, 1)));
        cluster.Stop(node);
        cluster.Run(0.5);

        Incidents().Select(one => (one.Kind, one.Boot)).ShouldContain((EventKind.Panic, boot));

        Incident[] Incidents() => [.. cluster.Status(cluster.Master).State.Incidents.Values];
    }

    // Scenario death-after-a-short-life. The log has boot 2, and the master has had no link to that one.
    [Theory]
    [InlineData(1, -1_000, 2)]
    [InlineData(3, -1_000, 3)]
    [InlineData(1, 1_000, 1)]
    public void Death_WithoutABootCounter_IsNotOfABootThatWasHeardOnlyBeforeTheRegisteredOne(
        int reported,
        int heardMs,
        int ends
    )
    {
        const int node = 2;
        var fixture = new MasterFixture();
        fixture.Joins(node, boot: 2);
        (fixture.Reported, fixture.LivedAt) = (
            MasterFixture.BootOf(node, reported),
            fixture.Now + TimeSpan.FromMilliseconds(heardMs)
        );
        fixture.Does(2_000);

        fixture.Hears(fixture.Report(node));

        fixture.Incident.Boot.ShouldBe(MasterFixture.BootOf(node, ends));
    }

    // The node is heard only through peers, so no hello replaces the one from its old disk.
    [Fact]
    public void Presence_WithALowerBootCounterThanWasReportedLongAgo_Registers()
    {
        const int node = 2;
        var fixture = new MasterFixture();
        fixture.Joins(node, boot: 5);
        (fixture.Reported, fixture.LivedAt) = (MasterFixture.BootOf(node, 5), fixture.Now);
        fixture.Does(60_000);
        fixture.Joins(node, boot: 1);
        fixture.State.NodeBoots[new NodeId(node)].Current.ShouldBe(MasterFixture.BootOf(node, 1));
    }

    [Fact]
    public void Death_WithABootCounterThatAnotherDiskHasGivenAgain_IsOfTheBootThatWasReported()
    {
        const int node = 2;
        var fixture = new MasterFixture();
        fixture.Joins(node, boot: 1);
        var restarted = new BootIdentity(new BootId(77), 1);
        (fixture.Reported, fixture.LivedAt) = (restarted, fixture.Now + TimeSpan.FromSeconds(1));
        fixture.Does(2_000);

        var report = fixture.Report(node);
        fixture.Hears(report with { Event = report.Event with { BootCounter = 1 } });

        fixture.Incident.Boot.ShouldBe(restarted);
    }

    // Both boots are appended but not committed, because the disks are slow.
    [Fact]
    public void Presence_OfABootThatIsOver_DoesNotBringItBack_WhileTheNextOneIsWritten()
    {
        const int node = 2;
        var fixture = new MasterFixture { IsDiskSlow = true };
        fixture.Joins(node, boot: 1);
        fixture.Joins(node, boot: 2);
        fixture.Joins(node, boot: 1);
        fixture.Appended.NodeBoots[new NodeId(node)].Current.ShouldBe(MasterFixture.BootOf(node, 2));
    }

    // The master has no link to the node yet. An earlier report is about the previous boot only if the new boot ran on after it.
    [Theory]
    [InlineData(2_999, 1)]
    [InlineData(3_000, 2)]
    public void Presence_ShowsThatItsBootWentOn_AfterAReportThatNamesNone(double heldMs, int bootThatDied)
    {
        const int node = 2;
        var fixture = new MasterFixture();
        fixture.Joins(node, boot: 1);
        fixture.Does(10_000);
        var report = fixture.Report(node);
        fixture.Does(5_000);
        fixture.ReportedLongAgo(node, boot: 2, heldMs);
        fixture.Hears(report);
        fixture.Incident.Boot.ShouldBe(MasterFixture.BootOf(node, bootThatDied));
    }

    // A relaying peer adds its own delay to the message's age, and so does the last hop.
    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(4_000, 0, false)]
    [InlineData(0, 4_000, false)]
    public void Presence_ThatIsPassedOn_IsAsOldAsAllHopsHaveHeldIt(double beforeMs, double lastMs, bool isOldDeath)
    {
        const int node = 4;
        var cluster = Joined();
        var (master, before) = (cluster.Master, cluster.BootOf(node));
        var report = cluster.Panic(node, 1);
        report = report with { Event = report.Event with { BootCounter = 0, VictimBoot = default } };
        cluster.Stop(node);
        cluster.Run(5);
        cluster.Boot[node]++;
        var presence = new Message.Presence(cluster.BootOf(node), cluster.Disks[node].State.Disk, 77, [])
        {
            Held = TimeSpan.FromMilliseconds(beforeMs),
        };

        var rail = new LinkId(new NodeId(3), new Die(0), TransportKind.Grpc);
        Comes(new Message.LinkAck(), 0);
        Comes(new Message.Relayed(new NodeId(node), new NodeId(master), 9_999, 0, presence), lastMs);
        Comes(new Message.Reporting(report), 0);
        cluster.Run(0.2);

        var state = cluster.Status(master).State;
        state.FindByReport(report.Id).ShouldNotBeNull().Boot.ShouldBe(isOldDeath ? before : cluster.BootOf(node));

        void Comes(Message message, double heldMs) =>
            cluster.Give(
                master,
                new Input.Arrived(
                    rail,
                    new Frame(0, 0, 0, message) { SentAt = cluster.Now - TimeSpan.FromMilliseconds(heldMs) }
                )
            );
    }

    // The node uses another data directory for a while, in which the boot counter restarts.
    [Fact]
    public void Presence_WithTheBootCounterOfBefore_InTheSameBoot_CountsByItsTime()
    {
        const int node = 2;
        var boot = MasterFixture.BootOf(node).Id;
        var (first, second) = (new BootIdentity(boot, 37), new BootIdentity(boot, 1));
        var fixture = new MasterFixture();
        fixture.Joins(node, first);
        fixture.Does(1_000);
        fixture.Joins(node, second);
        fixture.Does(1_000);
        fixture.Joins(node, first, heldMs: 1_001);
        Current().ShouldBe(second);
        fixture.Joins(node, first);
        Current().ShouldBe(first);

        BootIdentity Current() => fixture.Appended.NodeBoots[new NodeId(node)].Current;
    }

    // The next boot is already failing, and would be mistaken for one that a later boot has followed.
    [Fact]
    public void Presence_OfAShortBoot_IsOver_WhenTheNodeHasToldTheNext()
    {
        const int node = 2;
        var fixture = new MasterFixture();
        fixture.Joins(node, boot: 1);
        fixture.Reported = MasterFixture.BootOf(node, 3);
        fixture.Joins(node, boot: 2);
        fixture.Appended.NodeBoots[new NodeId(node)].Current.ShouldBe(MasterFixture.BootOf(node, 1));
    }

    // This master last heard the old boot, over a link that is now cut. Another master has registered the next one.
    [Fact]
    public void Presence_ThatTheNetworkHeld_DoesNotTakeThePlaceOfABootThatWasRegisteredMeanwhile()
    {
        const int node = 2;
        var fixture = new MasterFixture { Reported = MasterFixture.BootOf(node, 1) };
        fixture.Joins(node, boot: 2);
        fixture.Does(5_000);
        fixture.ReportedLongAgo(node, boot: 1, ms: 5_001);
        Current().ShouldBe(MasterFixture.BootOf(node, 2));
        fixture.ReportedLongAgo(node, boot: 3, ms: 10);
        Current().ShouldBe(MasterFixture.BootOf(node, 3));

        BootIdentity Current() => fixture.Appended.NodeBoots[new NodeId(node)].Current;
    }
}
