using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>How soon a voter stands again, and what it does for others meanwhile (protocol.md 5).</summary>
public class CandidacyTests
{
    private static Message.PreVote Asks(VoterFixture fixture, int logIsShorterBy = 0) =>
        new(
            fixture.Later(),
            fixture.DiskOf(fixture.Other),
            new LogIndex(fixture.Last.Index.Value - logIsShorterBy),
            fixture.Last.Term,
            null
        );

    // Whoever stands in vain waits longer and longer; but somebody must lead, and now it is known that only this one can.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voter_ThatLearnsThatItCanBeElected_CampaignsSoonHoweverOftenItStoodInVain(bool isRefusedForItsTerm)
    {
        var fixture = new VoterFixture();
        fixture.Cluster.Run(20);
        fixture.Cluster.Effects.Clear();
        fixture.Cluster.RunUntil(Stands, 10).ShouldBeTrue();
        fixture.Cluster.Run(1);
        fixture.Comes(
            fixture.Other,
            isRefusedForItsTerm
                ? new Message.PreVoteReply(fixture.Later(5), fixture.DiskOf(fixture.Other), false)
                : Asks(fixture, logIsShorterBy: 1)
        );
        fixture.Cluster.RunUntil(Stands, fixture.Cluster.Options.ElectionTimeoutMax.TotalSeconds).ShouldBeTrue();

        bool Stands() => fixture.Sent<Message.PreVote>().Length > 0;
    }

    // Voters with slow disks must elect somebody too; but not so late that nobody waits for it any more.
    [Fact]
    public void Candidacies_InVain_AreAtMostEightElectionTimeoutsApart()
    {
        var fixture = new VoterFixture();
        fixture.Cluster.Run(60);
        var stood = fixture
            .Cluster.Effects.Where(seen => seen.Node == fixture.Self && seen.Effect is Effect.Send)
            .Where(seen => ((Effect.Send)seen.Effect).Frame.Message is Message.PreVote)
            .Select(seen => seen.At)
            .Distinct()
            .ToArray();
        var apart = stood.Skip(1).Zip(stood, static (next, before) => next - before).ToArray();
        apart
            .Max()
            .ShouldBeInRange(
                fixture.Cluster.Options.ElectionTimeoutMin * 8,
                fixture.Cluster.Options.ElectionTimeoutMax * 8
            );
        apart[0].ShouldBeLessThanOrEqualTo(fixture.Cluster.Options.ElectionTimeoutMax * 2);
    }

    // Nobody is helped by one that stands at once again, and it might keep others from being elected.
    [Fact]
    public void Voter_ThatIsRefusedInItsOwnTerm_CampaignsNoSooner()
    {
        var fixture = new VoterFixture();
        fixture.Cluster.Run(20);
        fixture.Cluster.Effects.Clear();
        fixture.Cluster.RunUntil(Stands, 10).ShouldBeTrue();
        fixture.Cluster.Run(1);
        fixture.Comes(fixture.Other, new Message.PreVoteReply(fixture.Now.Term, fixture.DiskOf(fixture.Other), false));
        fixture.Cluster.RunUntil(Stands, fixture.Cluster.Options.ElectionTimeoutMax.TotalSeconds).ShouldBeFalse();

        bool Stands() => fixture.Sent<Message.PreVote>().Length > 0;
    }

    [Fact]
    public void Voter_ThatCampaignsAndVotesForAnother_CampaignsNoMore()
    {
        var fixture = new RaftFixture();
        var (other, last) = (RaftFixture.Voter(1), fixture.Raft.Last);
        fixture.Wakes(fixture.WakesIn);
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);
        fixture.Comes(1, new Message.RequestVote(new Term(1), other.Disk, last.Index, last.Term, null, false));
        fixture.Sent<Message.RequestVoteReply>(1).ShouldHaveSingleItem().Granted.ShouldBeTrue();
        fixture.Comes(2, new Message.PreVoteReply(new Term(2), RaftFixture.Voter(2).Disk, true));
        fixture.Raft.Role.ShouldBe(RaftRole.Follower);
    }

    // Its leader is only told to die: to whoever has no word on it, it is the leader still.
    [Fact]
    public void Voter_ThatCampaignsBecauseOfAReport_VotesForNobodyWithoutOne()
    {
        var fixture = new VoterFixture();
        fixture.Leads(fixture.Master, fixture.Term, fixture.Last.Index);
        var report = fixture.Cluster.Panic(fixture.Master, fixture.Self);
        fixture.Cluster.Give(fixture.Self, new Input.Raised(report, new DeviceRef(0, 1)));
        fixture.Cluster.Run(0.3);
        (fixture.Now.Role, fixture.Now.Master).ShouldBe((RaftRole.PreCandidate, new NodeId(fixture.Master)));
        fixture.Comes(fixture.Other, Asks(fixture));
        fixture.Sent<Message.PreVoteReply>().ShouldHaveSingleItem().Granted.ShouldBeFalse();
        fixture.Comes(fixture.Other, Asks(fixture) with { Because = report });
        fixture.Sent<Message.PreVoteReply>().ShouldHaveSingleItem().Granted.ShouldBeTrue();
    }

    // The word was on the leader's life before, and the log says so by now. Then there is one on the present life, and another stands because of it.
    [Fact]
    public void Voter_ThatStoodBecauseOfAReportThatIsVoidSince_DoesNotCampaignForItAgainstTheNext()
    {
        var fixture = new RaftFixture(5);
        fixture.Leads(4, 1, 5);
        fixture.Passes(200);
        fixture.Reported[4] = RaftFixture.Report(4);
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        fixture.Wakes();
        fixture.Raft.Role.ShouldBe(RaftRole.PreCandidate);

        fixture.Reported.Clear();
        fixture.Leads(4, 1, 5);
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);

        var report = fixture.Reported[4] = RaftFixture.Report(4);
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        var last = fixture.Raft.Last;
        fixture.Comes(
            1,
            new Message.RequestVote(new Term(2), RaftFixture.Voter(1).Disk, last.Index, last.Term, report, true)
        );
        fixture.Raft.Leader.ShouldBeNull();
        fixture.Does(0, fixture.Raft.ConsiderFailureReports);
        fixture.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
    }
}
