using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>A master whose wires carry less than it says: its beats come, but long after it said them.</summary>
public class HeldBeatTests
{
    private static readonly TimeSpan Held = TimeSpan.FromSeconds(2);

    private static MiniCluster Settled()
    {
        var cluster = new MiniCluster(5, 3) { SaysWhenSent = true };
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 5))
            .ShouldBeTrue();
        cluster.Run(5);
        return cluster;
    }

    /// <summary>Queues fill: each frame waits a little longer than the one before, and none stays out.</summary>
    private static void FillQueues(MiniCluster cluster, (int From, int To)[] ways)
    {
        for (var wait = TimeSpan.Zero; wait < Held; wait += TimeSpan.FromMilliseconds(20))
        {
            foreach (var way in ways)
            {
                cluster.Distance[way] = wait;
            }

            cluster.Run(0.1);
        }
    }

    private static (int From, int To)[] Ways(MiniCluster cluster) =>
        [.. from one in cluster.Running from other in cluster.Running where one != other select (one, other)];

    private static VoterFixture AskingBecauseOfHeldBeats()
    {
        var fixture = new VoterFixture();
        for (var beat = 0; fixture.Now.Role == RaftRole.Follower; beat++)
        {
            beat.ShouldBeLessThan(300);
            fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, Held);
            fixture.Comes(fixture.Other, new Message.LinkAck(), sentAgo: TimeSpan.Zero);
        }

        fixture.Now.Role.ShouldBe(RaftRole.PreCandidate);
        return fixture;
    }

    [Fact]
    public void Master_WhoseBeatsAreHeld_IsFollowedByOneWhoIsHeardInTime()
    {
        var cluster = Settled();
        var narrow = cluster.Master;
        FillQueues(cluster, [.. Ways(cluster).Where(way => way.From == narrow || way.To == narrow)]);

        var other = cluster
            .Running.Where(node => node != narrow && cluster.Status(node).IsReady)
            .ShouldHaveSingleItem();
        var panic = cluster.Panic(victim: 4, witness: 3);
        cluster.Give(3, new Input.Raised(panic, new DeviceRef(0, 1)));
        cluster
            .RunUntil(() => cluster.Of<Effect.Release>(3).Any(release => release.Report == panic.Id), seconds: 1)
            .ShouldBeTrue("the word waits for nobody who is slow");
        cluster.Run(10);
        cluster.Status(other).IsReady.ShouldBeTrue();
        cluster.Status(narrow).Master.ShouldBe(new NodeId(other), "late as it hears, it follows");
        cluster.Status(narrow).State.Incidents.Count.ShouldBe(1);
    }

    [Fact]
    public void Master_WhereAllIsHeld_Stays()
    {
        var cluster = Settled();
        var (master, term) = (cluster.Master, cluster.Status(0).Term);
        FillQueues(cluster, Ways(cluster));
        cluster.Run(10);
        cluster.Master.ShouldBe(master);
        cluster.Status(master).Term.ShouldBe(term);
    }

    // It hears everybody late, its master among them: that is its own wire, and no reason to disturb anybody.
    [Fact]
    public void Follower_WhoseOwnWiresAreNarrow_StandsNot()
    {
        var cluster = Settled();
        var master = cluster.Master;
        var narrow = (master + 1) % 3;
        FillQueues(cluster, [.. Ways(cluster).Where(way => way.From == narrow || way.To == narrow)]);
        cluster.Effects.Clear();
        cluster.Run(10);
        cluster.Of<Effect.Send>(narrow).ShouldNotContain(send => send.Frame.Message is Message.PreVote);
        cluster.Status(narrow).Master.ShouldBe(new NodeId(master));
    }

    [Fact]
    public void HeldBeats_AreNoBeats_ButTheirEntriesAreTaken()
    {
        var fixture = AskingBecauseOfHeldBeats();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Beyond(1), Held, fixture.More(1, fixture.Term));
        fixture.Now.Role.ShouldBe(RaftRole.PreCandidate);
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(1));
        fixture.Leads(fixture.Master, fixture.Term, fixture.Beyond(1), Held);
        fixture
            .Sent<Message.AppendEntriesReply>()
            .ShouldContain(reply => reply.Accepted && reply.Matched == fixture.Beyond(1));

        fixture.Leads(fixture.Master, fixture.Term, fixture.Beyond(1));
        fixture.Now.Role.ShouldBe(RaftRole.Follower, "one that comes in time is a beat");
    }

    // With its own vote, which is none, half of a group would elect it: and of three, the two others somebody else in the same term (S1).
    [Fact]
    public void HeldBeat_ThatTakesTheVoteOfOneWhoAsks_EndsItsCandidacy()
    {
        var fixture = AskingBecauseOfHeldBeats();
        var self = new Voter(new NodeId(fixture.Self), fixture.DiskOf(fixture.Self));
        var removal = new EntryPayload.GroupChanged(
            [.. fixture.Now.Voters.Where(voter => voter != self)],
            self,
            GroupCause.Stopped,
            null
        );
        fixture.Leads(
            fixture.Master,
            fixture.Term,
            fixture.Beyond(1),
            Held,
            new Entry(fixture.Beyond(1), fixture.Term, removal)
        );
        fixture.Now.Voters.ShouldNotContain(self);

        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true));
        fixture.Comes(fixture.Master, new Message.PreVoteReply(fixture.Later(), fixture.DiskOf(fixture.Master), true));
        fixture.Now.Term.ShouldBe(fixture.Term);
    }

    // It has more of the last master than anybody, stands and loses: what it calls committed is what the next one has sent.
    [Fact]
    public void HeldBeats_OfTheOneWhoWon_CommitNothingOfTheLastOnes()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, fixture.More(5, fixture.Term));
        fixture.MissesItsLeader();
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true));
        fixture.Now.Role.ShouldBe(RaftRole.Candidate);
        fixture.Cluster.RunUntil(() => fixture.Now.Role == RaftRole.PreCandidate, 3).ShouldBeTrue();
        fixture.Comes(fixture.Master, new Message.LinkAck(), sentAgo: TimeSpan.Zero);

        fixture.Leads(fixture.Other, fixture.Later(), fixture.Last.Index, Held, fixture.More(1, fixture.Later()));
        fixture.Now.Role.ShouldBe(RaftRole.PreCandidate);
        fixture.Leads(fixture.Other, fixture.Later(), fixture.Beyond(3), Held);
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(1));
    }

    [Fact]
    public void HeldBeats_WhereNobodyElseIsHeard_AreBeats()
    {
        var fixture = new VoterFixture();
        for (var beat = 0; beat < 600; beat++)
        {
            fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index, Held);
        }

        fixture.Now.Role.ShouldBe(RaftRole.Follower);
    }

    [Fact]
    public void Beat_ThatIsPassedOn_SaysHowLongItWasHeldOnTheWay()
    {
        var fixture = new VoterFixture();
        var beat = new Message.AppendEntries(
            fixture.Term,
            fixture.DiskOf(fixture.Master),
            fixture.Last.Index,
            fixture.Last.Term,
            fixture.Last.Index,
            1,
            []
        )
        {
            Held = Held,
        };
        fixture.Comes(fixture.Master, new Message.LinkAck(), sentAgo: TimeSpan.Zero);
        fixture.Comes(
            fixture.Master,
            new Message.Relayed(new NodeId(fixture.Master), new NodeId(fixture.Other), 77, 1, beat),
            sentAgo: TimeSpan.FromMilliseconds(300)
        );
        fixture
            .Sent<Message.Relayed>()
            .ShouldHaveSingleItem()
            .Inner.ShouldBeOfType<Message.AppendEntries>()
            .Held.ShouldBe(Held + TimeSpan.FromMilliseconds(300));
    }
}
