using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Whom a voter votes for, and whose votes a candidate counts (S1; protocol.md 5).</summary>
public class VoteTests
{
    private static Message.RequestVote Campaigns(
        VoterFixture fixture,
        int node,
        Term term,
        int indexLess = 0,
        int termLess = 0
    ) =>
        new(
            term,
            fixture.DiskOf(node),
            new LogIndex(fixture.Last.Index.Value - indexLess),
            new Term(fixture.Last.Term.Value - termLess),
            null,
            Transfer: true
        );

    private static Message.PreVote Asks(VoterFixture fixture, Term term, int indexLess = 0, int termLess = 0) =>
        new(
            term,
            fixture.DiskOf(fixture.Other),
            new LogIndex(fixture.Last.Index.Value - indexLess),
            new Term(fixture.Last.Term.Value - termLess),
            null
        );

    // An older term is older, however long its log is.
    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(-5, 0, true)]
    [InlineData(5, -1, true)]
    [InlineData(1, 0, false)]
    [InlineData(-5, 1, false)]
    public void Vote_ForALog_IsGivenIfThatIsNotTheOlderOne(int indexLess, int termLess, bool isGiven)
    {
        var fixture = new VoterFixture();
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later(), indexLess, termLess));
        fixture
            .Sent<Message.RequestVoteReply>()
            .ShouldHaveSingleItem()
            .ShouldBe(new Message.RequestVoteReply(fixture.Later(), fixture.DiskOf(fixture.Self), isGiven));
    }

    [Fact]
    public void Vote_InOneTerm_GoesToOneOnly()
    {
        var fixture = new VoterFixture();
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later()));
        IsGiven().ShouldBeTrue();
        fixture.Comes(fixture.Master, Campaigns(fixture, fixture.Master, fixture.Later()));
        IsGiven().ShouldBeFalse();
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later()) with { Disk = new DiskId(77) });
        IsGiven().ShouldBeFalse("another disk is another voter");
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later()));
        IsGiven().ShouldBeTrue("its first answer may have been lost");
        fixture.Comes(fixture.Master, Campaigns(fixture, fixture.Master, fixture.Later(2)));
        IsGiven().ShouldBeTrue("another term is another vote");

        bool IsGiven() => fixture.Sent<Message.RequestVoteReply>().ShouldHaveSingleItem().Granted;
    }

    [Fact]
    public void Vote_InATermThatIsOver_IsNotGiven()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Other, fixture.Later(2), fixture.Last.Index);
        fixture.Now.Term.ShouldBe(fixture.Later(2));
        fixture.Comes(fixture.Master, Campaigns(fixture, fixture.Master, fixture.Later()));
        fixture
            .Sent<Message.RequestVoteReply>()
            .ShouldHaveSingleItem()
            .ShouldBe(new Message.RequestVoteReply(fixture.Later(2), fixture.DiskOf(fixture.Self), false));
        fixture.Disk.State.HardState.Vote.ShouldBeNull();
    }

    [Fact]
    public void Vote_IsOnTheDiskBeforeItIsSaid()
    {
        var fixture = new VoterFixture();
        fixture.Cluster.Stall(fixture.Self);
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later()));
        fixture.Sent<Message.RequestVoteReply>().ShouldBeEmpty();
        fixture.Cluster.Unstall(fixture.Self);
        fixture.Cluster.Run(0.01);
        fixture.Sent<Message.RequestVoteReply>().ShouldHaveSingleItem().Granted.ShouldBeTrue();
        fixture.Disk.State.HardState.Vote.ShouldBe(new Voter(new NodeId(fixture.Other), fixture.DiskOf(fixture.Other)));
    }

    [Fact]
    public void Vote_ThatWaitsForTheDisk_IsSaidThoughAnOlderRequestComesMeanwhile()
    {
        var fixture = new VoterFixture();
        fixture.Cluster.Stall(fixture.Self);
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later(2)));
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later()));
        fixture.Cluster.Unstall(fixture.Self);
        fixture.Cluster.Run(0.01);
        fixture
            .Sent<Message.RequestVoteReply>()
            .ShouldHaveSingleItem()
            .ShouldBe(new Message.RequestVoteReply(fixture.Later(2), fixture.DiskOf(fixture.Self), true));
    }

    [Fact]
    public void Vote_AskedForWhileTheLeaderIsHeard_IsNotEvenAnswered()
    {
        var fixture = new VoterFixture();
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later()) with { Transfer = false });
        fixture.Sent<Message.RequestVoteReply>().ShouldBeEmpty();
        fixture.Now.Term.ShouldBe(fixture.Term, "who was away must not end the term of those who were not");
    }

    // Its own time stood still with everybody's: there is nothing to vote about.
    [Fact]
    public void Cluster_ThatStoodStillAsAWhole_AsksForNoVote()
    {
        var cluster = new MiniCluster(3, 3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3))
            .ShouldBeTrue();
        cluster.Run(5);
        var since = cluster.Now;
        foreach (var node in cluster.Running)
        {
            cluster.Freeze(node);
        }

        cluster.Run(30);
        foreach (var node in cluster.Running)
        {
            cluster.Thaw(node);
        }

        cluster.Run(5);
        cluster
            .Effects.Where(seen => seen.At > since && seen.Effect is Effect.Send { Frame.Message: Message.PreVote })
            .ShouldBeEmpty();
    }

    [Fact]
    public void PreVote_WhileTheLeaderIsHeard_IsRefused()
    {
        var fixture = new VoterFixture();
        fixture.Comes(fixture.Other, Asks(fixture, fixture.Later()));
        fixture.Sent<Message.PreVoteReply>().ShouldHaveSingleItem().Granted.ShouldBeFalse();
    }

    [Theory]
    [InlineData(1, 0, 0, true)]
    [InlineData(0, 0, 0, false)]
    [InlineData(1, 1, 0, false)]
    [InlineData(1, -5, 1, false)]
    public void PreVote_WithoutALeader_IsGivenForALaterTermAndALogThatIsNotOlder(
        int later,
        int indexLess,
        int termLess,
        bool isGiven
    )
    {
        var fixture = new VoterFixture();
        fixture.MissesItsLeader();
        fixture.Comes(fixture.Other, Asks(fixture, fixture.Later(later), indexLess, termLess));
        fixture.Sent<Message.PreVoteReply>().ShouldHaveSingleItem().Granted.ShouldBe(isGiven);
        fixture.Now.Term.ShouldBe(fixture.Term, "nothing is decided by it");
    }

    [Fact]
    public void PreVotes_OfAnotherDiskOrTerm_CountNot()
    {
        var fixture = new VoterFixture();
        fixture.MissesItsLeader();
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(), new DiskId(77), true));
        fixture.Now.Role.ShouldBe(RaftRole.PreCandidate);
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Term, fixture.DiskOf(fixture.Other), true));
        fixture.Now.Role.ShouldBe(RaftRole.PreCandidate);
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true));
        fixture.Now.Role.ShouldBe(RaftRole.Candidate);
        fixture.Now.Term.ShouldBe(fixture.Later());
    }

    [Fact]
    public void Votes_OfAnotherDiskOrTerm_CountNot()
    {
        var fixture = new VoterFixture();
        fixture.MissesItsLeader();
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true));
        fixture.Comes(fixture.Other, new Message.RequestVoteReply(fixture.Later(), new DiskId(77), true));
        fixture.Now.Role.ShouldBe(RaftRole.Candidate);
        fixture.Comes(fixture.Other, new Message.RequestVoteReply(fixture.Term, fixture.DiskOf(fixture.Other), true));
        fixture.Now.Role.ShouldBe(RaftRole.Candidate);
        fixture.Comes(
            fixture.Other,
            new Message.RequestVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), false)
        );
        fixture.Now.Role.ShouldBe(RaftRole.Candidate);
        fixture.Comes(
            fixture.Other,
            new Message.RequestVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true)
        );
        fixture.Now.Role.ShouldBe(RaftRole.Leader);
    }

    [Fact]
    public void Votes_ThatComeAfterAnotherIsFollowed_ElectNobody()
    {
        var fixture = new VoterFixture();
        fixture.MissesItsLeader();
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true));
        fixture.Leads(fixture.Master, fixture.Later(), fixture.Last.Index);
        fixture.Now.Role.ShouldBe(RaftRole.Follower);
        fixture.Comes(
            fixture.Other,
            new Message.RequestVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true)
        );
        fixture.Now.Role.ShouldBe(RaftRole.Follower);
        fixture.Now.Master.ShouldBe(new NodeId(fixture.Master));
    }

    // Its vote of the first term is written, that of the second is not: until it is, it has not voted for itself.
    [Fact]
    public void OwnVote_OfACandidacyThatIsOver_CountsNotForTheNext()
    {
        var fixture = new VoterFixture();
        fixture.MissesItsLeader();
        fixture.Cluster.Stall(fixture.Self);
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true));
        var first = fixture.Writes()[^1];
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(2), fixture.DiskOf(fixture.Other), false));
        fixture.Cluster.RunUntil(() => fixture.Now.Role == RaftRole.PreCandidate, 5).ShouldBeTrue();
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(3), fixture.DiskOf(fixture.Other), true));
        fixture.Now.Term.ShouldBe(fixture.Later(3));
        fixture.Comes(
            fixture.Other,
            new Message.RequestVoteReply(fixture.Later(3), fixture.DiskOf(fixture.Other), true)
        );
        fixture.Wrote(first);
        fixture.Now.Role.ShouldBe(RaftRole.Candidate);
        fixture.Cluster.Unstall(fixture.Self);
        fixture.Cluster.Run(0.01);
        fixture.Now.Role.ShouldBe(RaftRole.Leader);
    }

    [Fact]
    public void TimeoutNow_OfAnotherTermOrOfWhoIsNotTheLeader_MovesNobody()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index);
        fixture.Comes(fixture.Master, new Message.TimeoutNow(new Term(fixture.Term.Value - 1), default));
        fixture.Now.Role.ShouldBe(RaftRole.Follower);
        fixture.Comes(fixture.Other, new Message.TimeoutNow(fixture.Term, default));
        fixture.Now.Role.ShouldBe(RaftRole.Follower);
        fixture.Now.Term.ShouldBe(fixture.Term);
        fixture.Comes(fixture.Master, new Message.TimeoutNow(fixture.Term, default));
        fixture.Now.Term.ShouldBe(fixture.Later());
    }

    [Fact]
    public void TimeoutNow_ForWhoHasNoVote_MovesNobody()
    {
        var cluster = GroupTests.Joined(6);
        var (master, term) = (cluster.Master, cluster.Status(cluster.Master).Term);
        cluster.Give(
            5,
            new Input.Arrived(
                new LinkId(new NodeId(master), new Die(0), TransportKind.Grpc),
                new Frame(0, 0, 0, new Message.TimeoutNow(term, default))
            )
        );
        cluster.Run(0.01);
        cluster.Status(5).Role.ShouldBe(RaftRole.Follower);
        cluster.Status(5).Term.ShouldBe(term);
    }

    // Others may elect another one because of that word. Whoever is named knows better whether it is there.
    [Fact]
    public void Leader_AskedForItsVoteBecauseOfItsOwnDeath_LeadsOn()
    {
        var cluster = GroupTests.Joined(3, 3);
        var (master, other) = (cluster.Master, (cluster.Master + 1) % 3);
        var (term, last) = (cluster.Status(master).Term, cluster.Disks[master].Entries[^1]);
        var ask = new Message.RequestVote(
            new Term(term.Value + 1),
            cluster.Disks[other].State.Disk,
            last.Index,
            last.Term,
            cluster.Panic(master, other),
            false
        );
        cluster.Give(
            master,
            new Input.Arrived(new LinkId(new NodeId(other), new Die(0), TransportKind.Grpc), new Frame(0, 0, 0, ask))
        );
        cluster.Run(0.01);
        cluster.Status(master).IsReady.ShouldBeTrue();
        cluster.Status(master).Term.ShouldBe(term);
    }

    // Its word on the leader is what the others may have heard; but as long as the leader beats, that is nothing to vote by.
    [Theory]
    [InlineData(0.2, true, true)]
    [InlineData(0.2, false, false)]
    [InlineData(0.05, true, false)]
    public void Vote_BecauseOfTheLeadersDeath_IsGivenOnceItsBeatsAreMissed(double silent, bool isOnLeader, bool isGiven)
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index);
        fixture.Cluster.Run(silent);
        var because = fixture.Cluster.Panic(isOnLeader ? fixture.Master : fixture.Self, fixture.Other);
        fixture.Comes(fixture.Other, Asks(fixture, fixture.Later()) with { Because = because });
        fixture.Sent<Message.PreVoteReply>().ShouldHaveSingleItem().Granted.ShouldBe(isGiven);
        fixture.Comes(
            fixture.Other,
            Campaigns(fixture, fixture.Other, fixture.Later()) with
            {
                Because = because,
                Transfer = false,
            }
        );
        fixture.Sent<Message.RequestVoteReply>().Any(reply => reply.Granted).ShouldBe(isGiven);
    }

    [Fact]
    public void Vote_OnceTheLeaderIsMissedForTheLeastElectionTimeout_IsGiven()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index);
        fixture.Cluster.RunUntil(() => false, fixture.Cluster.Options.ElectionTimeoutMin.TotalSeconds);
        fixture.Now.Role.ShouldBe(RaftRole.Follower);
        fixture.Comes(fixture.Other, Asks(fixture, fixture.Later()));
        fixture.Sent<Message.PreVoteReply>().ShouldHaveSingleItem().Granted.ShouldBeTrue();
    }

    // B5: what it forgot once it may forget again, its vote among it.
    [Fact]
    public void Vote_OfADiskThatIsLostByTheLog_IsNotGiven()
    {
        var fixture = new VoterFixture();
        var disk = fixture.DiskOf(fixture.Self);
        var lost = new EntryPayload.DiskLost(new NodeId(fixture.Self), disk, disk);
        fixture.Leads(
            fixture.Master,
            fixture.Term,
            fixture.Beyond(1),
            new Entry(fixture.Beyond(1), fixture.Term, lost)
        );
        fixture.Now.CommitIndex.ShouldBe(fixture.Beyond(1));
        fixture.Comes(fixture.Other, Campaigns(fixture, fixture.Other, fixture.Later(), indexLess: -1));
        fixture.Sent<Message.RequestVoteReply>().ShouldHaveSingleItem().Granted.ShouldBeFalse();
    }

    // Somebody else may lead there: its own term is over, and whatever it was in it.
    [Fact]
    public void LaterTerm_ReportedByAnyAnswer_IsTakenByWhoeverCampaignsOrLeads()
    {
        var fixture = new VoterFixture();
        fixture.MissesItsLeader();
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Later(), fixture.DiskOf(fixture.Other), true));
        fixture.Now.Role.ShouldBe(RaftRole.Candidate);
        fixture.Comes(
            fixture.Other,
            new Message.RequestVoteReply(fixture.Later(2), fixture.DiskOf(fixture.Other), false)
        );
        (fixture.Now.Role, fixture.Now.Term).ShouldBe((RaftRole.Follower, fixture.Later(2)));

        fixture = new VoterFixture();
        fixture.IsElected();
        fixture.Comes(
            fixture.Other,
            new Message.AppendEntriesReply(
                fixture.Later(2),
                fixture.DiskOf(fixture.Other),
                false,
                fixture.Last.Index,
                1
            )
        );
        (fixture.Now.Role, fixture.Now.Term).ShouldBe((RaftRole.Follower, fixture.Later(2)));
    }
}
