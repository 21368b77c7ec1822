using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a node said of its life comes when that life is over: one rail held it, and the next boot was let in over the other.</summary>
public class LatePresenceTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Presence_OfALifeThatIsOver_DoesNotBringItBack(int bootsSince)
    {
        const int node = 4;
        var cluster = Joined();
        var master = cluster.Master;
        var before = new Message.Presence(cluster.LifeOf(node), cluster.Disks[node].State.Disk, 77, []);
        for (; bootsSince > 0; bootsSince--)
        {
            cluster.Stop(node);
            cluster.Boot[node]++;
            cluster.Start(node);
            cluster.RunUntil(() => Current() == cluster.LifeOf(node)).ShouldBeTrue();
        }

        cluster.Give(1, new Input.Raised(cluster.Panic(node, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Status(master).Book.Incidents.Count == 1).ShouldBeTrue();

        var rail = new LinkId(new NodeId(node), new Die(1), TransportKind.Grpc);
        cluster.Give(master, new Input.Arrived(rail, new Frame(0, 0, 0, before)));
        cluster.Run(0.2);

        Current().ShouldBe(cluster.LifeOf(node));
        cluster.Status(master).Book.Incidents.Values.Single().Closed.ShouldBeNull();

        Life Current() => cluster.Status(master).Book.Lives[new NodeId(node)].Current;
    }

    // Its log begins with a snapshot, it has never heard the node itself, and a peer passes on what it had held.
    [Fact]
    public void Presence_OfALifeThatIsOver_CountsNotForAMasterThatWasFilledSince()
    {
        const int node = 4;
        var cluster = new MiniCluster(5, 3, options: new ProtocolOptions { LogEntriesMax = 8 });
        cluster.RunUntil(() => cluster.Running.All(one => cluster.Status(one).Book.Lives.Count == 5)).ShouldBeTrue();
        var heir = cluster.Running.First(one => one < 3 && one != cluster.Master);
        cluster.Stop(heir);
        Reboot();
        var over = new Message.Presence(cluster.LifeOf(node), cluster.Disks[node].State.Disk, 77, []);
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
            new Input.Asked(20, new EntryPayload.HandoverAsked(new NodeId(heir), new Warrant("anna", "", 7)))
        );
        cluster.RunUntil(() => cluster.Status(heir).IsReady).ShouldBeTrue();

        var relayed = new Message.Relayed(new NodeId(node), new NodeId(heir), 9_999, 0, over);
        var rail = new LinkId(new NodeId(3), new Die(0), TransportKind.Grpc);
        cluster.Give(heir, new Input.Arrived(rail, new Frame(0, 0, 0, relayed)));
        cluster.Run(0.2);

        Current(heir).ShouldBe(cluster.LifeOf(node));

        void Reboot()
        {
            cluster.Stop(node);
            cluster.Boot[node]++;
            cluster.Start(node);
            cluster.RunUntil(() => Current(cluster.Master) == cluster.LifeOf(node)).ShouldBeTrue();
        }

        Life Current(int at) => cluster.Status(at).Book.Lives[new NodeId(node)].Current;
    }

    [Fact]
    public void Presence_OfALifeThatNeverRegistered_DoesNotTakeThePlaceOfTheNext()
    {
        const int node = 4;
        var cluster = Joined();
        var master = cluster.Master;
        cluster.Stop(node);
        cluster.Boot[node]++;
        var brief = new Message.Presence(cluster.LifeOf(node), cluster.Disks[node].State.Disk, 77, []);
        cluster.Boot[node]++;
        cluster.Start(node);
        cluster.RunUntil(() => Current() == cluster.LifeOf(node)).ShouldBeTrue();

        var rail = new LinkId(new NodeId(node), new Die(1), TransportKind.Grpc);
        cluster.Give(master, new Input.Arrived(rail, new Frame(0, 0, 0, brief)));
        cluster.Run(5);

        Current().ShouldBe(cluster.LifeOf(node));

        Life Current() => cluster.Status(master).Book.Lives[new NodeId(node)].Current;
    }

    // There was no master while it booted, and its kernel was armed by somebody else, so that its words do not say which life ends.
    [Fact]
    public void Death_InALifeThatIsNotRegisteredYet_IsNoNewsOnTheLifeBefore()
    {
        const int node = 4;
        var cluster = Joined();
        cluster.Stop(node);
        cluster.RunUntil(() => Incidents().Length == 1).ShouldBeTrue();
        cluster.Boot[node]++;
        var life = cluster.LifeOf(node);
        cluster.MoreDelay = said =>
            (said is Message.Relayed relayed ? relayed.Inner : said) is Message.Presence there && there.Life == life
                ? TimeSpan.FromSeconds(5)
                : TimeSpan.Zero;
        cluster.Start(node);
        cluster.Run(0.5);

        cluster.Give(1, new Input.Raised(cluster.Panic(node, 1, tag: 0), new DeviceRef(0, 1)));
        cluster.Stop(node);
        cluster.Run(0.5);

        Incidents().Select(one => (one.Kind, one.Life)).ShouldContain((EventKind.Panic, life));

        Incident[] Incidents() => [.. cluster.Status(cluster.Master).Book.Incidents.Values];
    }

    // Scenario death-after-a-short-life. The log has boot 2, and the master has had no link to that one.
    [Theory]
    [InlineData(1, -1_000, 2)]
    [InlineData(3, -1_000, 3)]
    [InlineData(1, 1_000, 1)]
    public void Death_WithoutATag_IsNotOfALifeThatWasHeardOnlyBeforeTheRegisteredOne(int told, int heardMs, int ends)
    {
        const int node = 2;
        var bed = new MasterBed();
        bed.Joins(node, boot: 2);
        (bed.Told, bed.LivedAt) = (MasterBed.LifeOf(node, told), bed.Now + TimeSpan.FromMilliseconds(heardMs));
        bed.Does(2_000);

        bed.Hears(bed.Word(node));

        bed.Incident.Life.ShouldBe(MasterBed.LifeOf(node, ends));
    }

    // It is heard through peers alone, so no hello replaces the one of its old disk.
    [Fact]
    public void Presence_WithALowerTagThanWasToldLongAgo_Registers()
    {
        const int node = 2;
        var bed = new MasterBed();
        bed.Joins(node, boot: 5);
        (bed.Told, bed.LivedAt) = (MasterBed.LifeOf(node, 5), bed.Now);
        bed.Does(60_000);
        bed.Joins(node, boot: 1);
        bed.Book.Lives[new NodeId(node)].Current.ShouldBe(MasterBed.LifeOf(node, 1));
    }

    [Fact]
    public void Death_WithATagThatAnotherDiskHasGivenAgain_IsOfTheLifeThatWasTold()
    {
        const int node = 2;
        var bed = new MasterBed();
        bed.Joins(node, boot: 1);
        var anew = new Life(new BootId(77), 1);
        (bed.Told, bed.LivedAt) = (anew, bed.Now + TimeSpan.FromSeconds(1));
        bed.Does(2_000);

        var word = bed.Word(node);
        bed.Hears(word with { Words = word.Words with { Tag = 1 } });

        bed.Incident.Life.ShouldBe(anew);
    }

    // Both are in the master's log and not committed yet, as the disks are slow.
    [Fact]
    public void Presence_OfALifeThatIsOver_DoesNotBringItBack_WhileTheNextOneIsWritten()
    {
        const int node = 2;
        var bed = new MasterBed { IsDiskSlow = true };
        bed.Joins(node, boot: 1);
        bed.Joins(node, boot: 2);
        bed.Joins(node, boot: 1);
        bed.Appended.Lives[new NodeId(node)].Current.ShouldBe(MasterBed.LifeOf(node, 2));
    }

    // The master has no link to the node yet. A word of before is an old death if the new life went on after it, and else may be that one's.
    [Theory]
    [InlineData(2_999, 1)]
    [InlineData(3_000, 2)]
    public void Presence_ShowsThatItsLifeWentOn_AfterAWordThatNamesNone(double heldMs, int bootThatDied)
    {
        const int node = 2;
        var bed = new MasterBed();
        bed.Joins(node, boot: 1);
        bed.Does(10_000);
        var word = bed.Word(node);
        bed.Does(5_000);
        bed.SaidLongAgo(node, boot: 2, heldMs);
        bed.Hears(word);
        bed.Incident.Life.ShouldBe(MasterBed.LifeOf(node, bootThatDied));
    }

    // A peer has held it for some of the time and says so, and the last hop for the rest.
    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(4_000, 0, false)]
    [InlineData(0, 4_000, false)]
    public void Presence_ThatIsPassedOn_IsAsOldAsAllHopsHaveHeldIt(double beforeMs, double lastMs, bool isOldDeath)
    {
        const int node = 4;
        var cluster = Joined();
        var (master, before) = (cluster.Master, cluster.LifeOf(node));
        var word = cluster.Panic(node, 1);
        word = word with { Words = word.Words with { Tag = 0, VictimBoot = default } };
        cluster.Stop(node);
        cluster.Run(5);
        cluster.Boot[node]++;
        var presence = new Message.Presence(cluster.LifeOf(node), cluster.Disks[node].State.Disk, 77, [])
        {
            Held = TimeSpan.FromMilliseconds(beforeMs),
        };

        var rail = new LinkId(new NodeId(3), new Die(0), TransportKind.Grpc);
        Comes(new Message.LinkAck(), 0);
        Comes(new Message.Relayed(new NodeId(node), new NodeId(master), 9_999, 0, presence), lastMs);
        Comes(new Message.Reporting(word), 0);
        cluster.Run(0.2);

        var book = cluster.Status(master).Book;
        book.FindByReport(word.Id).ShouldNotBeNull().Life.ShouldBe(isOldDeath ? before : cluster.LifeOf(node));

        void Comes(Message message, double heldMs) =>
            cluster.Give(
                master,
                new Input.Arrived(
                    rail,
                    new Frame(0, 0, 0, message) { SentAt = cluster.Now - TimeSpan.FromMilliseconds(heldMs) }
                )
            );
    }

    // Its data folder is another for a while, in which tags begin anew.
    [Fact]
    public void Presence_WithTheTagOfBefore_InTheSameBoot_CountsByItsTime()
    {
        const int node = 2;
        var boot = MasterBed.LifeOf(node).Boot;
        var (first, second) = (new Life(boot, 37), new Life(boot, 1));
        var bed = new MasterBed();
        bed.Joins(node, first);
        bed.Does(1_000);
        bed.Joins(node, second);
        bed.Does(1_000);
        bed.Joins(node, first, heldMs: 1_001);
        Current().ShouldBe(second);
        bed.Joins(node, first);
        Current().ShouldBe(first);

        Life Current() => bed.Appended.Lives[new NodeId(node)].Current;
    }

    // The next life is there and dies already, and would pass for one that was followed by another.
    [Fact]
    public void Presence_OfAShortLife_IsOver_WhenTheNodeHasToldTheNext()
    {
        const int node = 2;
        var bed = new MasterBed();
        bed.Joins(node, boot: 1);
        bed.Told = MasterBed.LifeOf(node, 3);
        bed.Joins(node, boot: 2);
        bed.Appended.Lives[new NodeId(node)].Current.ShouldBe(MasterBed.LifeOf(node, 1));
    }

    // The master has heard that life last, over a link that is cut now, and another master has registered the next one.
    [Fact]
    public void Presence_ThatTheNetworkHeld_DoesNotTakeThePlaceOfALifeThatWasRegisteredMeanwhile()
    {
        const int node = 2;
        var bed = new MasterBed { Told = MasterBed.LifeOf(node, 1) };
        bed.Joins(node, boot: 2);
        bed.Does(5_000);
        bed.SaidLongAgo(node, boot: 1, ms: 5_001);
        Current().ShouldBe(MasterBed.LifeOf(node, 2));
        bed.SaidLongAgo(node, boot: 3, ms: 10);
        Current().ShouldBe(MasterBed.LifeOf(node, 3));

        Life Current() => bed.Appended.Lives[new NodeId(node)].Current;
    }
}
