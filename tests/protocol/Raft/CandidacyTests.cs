using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>How soon a voter stands again, and what it does for others meanwhile (protocol.md 5).</summary>
public class CandidacyTests
{
    private static Message.PreVote Asks(VoterBed bed, int logIsShorterBy = 0) =>
        new(
            bed.Later(),
            bed.DiskOf(bed.Other),
            new LogIndex(bed.Last.Index.Value - logIsShorterBy),
            bed.Last.Term,
            null
        );

    // Whoever stands in vain waits longer and longer; but somebody must lead, and now it is known that only this one can.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voter_ThatLearnsThatItCanBeElected_StandsSoonHoweverOftenItStoodInVain(bool isRefusedForItsTerm)
    {
        var bed = new VoterBed();
        bed.Cluster.Run(20);
        bed.Cluster.Effects.Clear();
        bed.Cluster.RunUntil(Stands, 10).ShouldBeTrue();
        bed.Cluster.Run(1);
        bed.Comes(
            bed.Other,
            isRefusedForItsTerm
                ? new Message.PreVoteReply(bed.Later(5), bed.DiskOf(bed.Other), false)
                : Asks(bed, logIsShorterBy: 1)
        );
        bed.Cluster.RunUntil(Stands, bed.Cluster.Options.ElectionTimeoutMax.TotalSeconds).ShouldBeTrue();

        bool Stands() => bed.Said<Message.PreVote>().Length > 0;
    }

    // Voters with slow disks must elect somebody too; but not so late that nobody waits for it any more.
    [Fact]
    public void Candidacies_InVain_AreAtMostEightElectionTimeoutsApart()
    {
        var bed = new VoterBed();
        bed.Cluster.Run(60);
        var stood = bed
            .Cluster.Effects.Where(seen => seen.Node == bed.Self && seen.Effect is Effect.Send)
            .Where(seen => ((Effect.Send)seen.Effect).Frame.Message is Message.PreVote)
            .Select(seen => seen.At)
            .Distinct()
            .ToArray();
        var apart = stood.Skip(1).Zip(stood, static (next, before) => next - before).ToArray();
        apart
            .Max()
            .ShouldBeInRange(bed.Cluster.Options.ElectionTimeoutMin * 8, bed.Cluster.Options.ElectionTimeoutMax * 8);
        apart[0].ShouldBeLessThanOrEqualTo(bed.Cluster.Options.ElectionTimeoutMax * 2);
    }

    // Nobody is helped by one that stands at once again, and it might keep others from being elected.
    [Fact]
    public void Voter_ThatIsRefusedInItsOwnTerm_StandsNoSooner()
    {
        var bed = new VoterBed();
        bed.Cluster.Run(20);
        bed.Cluster.Effects.Clear();
        bed.Cluster.RunUntil(Stands, 10).ShouldBeTrue();
        bed.Cluster.Run(1);
        bed.Comes(bed.Other, new Message.PreVoteReply(bed.Now.Term, bed.DiskOf(bed.Other), false));
        bed.Cluster.RunUntil(Stands, bed.Cluster.Options.ElectionTimeoutMax.TotalSeconds).ShouldBeFalse();

        bool Stands() => bed.Said<Message.PreVote>().Length > 0;
    }

    [Fact]
    public void Voter_ThatStandsAndVotesForAnother_StandsNoMore()
    {
        var bed = new RaftBed();
        var (other, last) = (RaftBed.Seat(1), bed.Raft.Last);
        bed.Wakes(bed.WakesIn);
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);
        bed.Comes(1, new Message.RequestVote(new Term(1), other.Disk, last.Index, last.Term, null, false));
        bed.Said<Message.RequestVoteReply>(1).ShouldHaveSingleItem().Granted.ShouldBeTrue();
        bed.Comes(2, new Message.PreVoteReply(new Term(2), RaftBed.Seat(2).Disk, true));
        bed.Raft.Role.ShouldBe(RaftRole.Follower);
    }

    // Its leader is only told to die: to whoever has no word on it, it is the leader still.
    [Fact]
    public void Voter_ThatStandsBecauseOfAWord_VotesForNobodyWithoutOne()
    {
        var bed = new VoterBed();
        bed.Leads(bed.Master, bed.Term, bed.Last.Index);
        var word = bed.Cluster.Panic(bed.Master, bed.Self);
        bed.Cluster.Give(bed.Self, new Input.Raised(word, new DeviceRef(0, 1)));
        bed.Cluster.Run(0.3);
        (bed.Now.Role, bed.Now.Master).ShouldBe((RaftRole.PreCandidate, new NodeId(bed.Master)));
        bed.Comes(bed.Other, Asks(bed));
        bed.Said<Message.PreVoteReply>().ShouldHaveSingleItem().Granted.ShouldBeFalse();
        bed.Comes(bed.Other, Asks(bed) with { Because = word });
        bed.Said<Message.PreVoteReply>().ShouldHaveSingleItem().Granted.ShouldBeTrue();
    }

    // The word was on the leader's life before, and the log says so by now. Then there is one on the present life, and another stands because of it.
    [Fact]
    public void Voter_ThatStoodBecauseOfAWordThatIsVoidSince_DoesNotStandForItAgainstTheNext()
    {
        var bed = new RaftBed(5);
        bed.Leads(4, 1, 5);
        bed.Passes(200);
        bed.Told[4] = RaftBed.Word(4);
        bed.Does(0, bed.Raft.ConsiderLastWords);
        bed.Wakes();
        bed.Raft.Role.ShouldBe(RaftRole.PreCandidate);

        bed.Told.Clear();
        bed.Leads(4, 1, 5);
        bed.Does(0, bed.Raft.ConsiderLastWords);

        var word = bed.Told[4] = RaftBed.Word(4);
        bed.Does(0, bed.Raft.ConsiderLastWords);
        var last = bed.Raft.Last;
        bed.Comes(1, new Message.RequestVote(new Term(2), RaftBed.Seat(1).Disk, last.Index, last.Term, word, true));
        bed.Raft.Leader.ShouldBeNull();
        bed.Does(0, bed.Raft.ConsiderLastWords);
        bed.WakesIn.ShouldBeGreaterThanOrEqualTo(500);
    }
}
