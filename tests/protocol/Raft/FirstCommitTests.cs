namespace ClusterRas.Protocol.Tests;

/// <summary>What a new master needs for its first commit takes every rail, and nothing else of its log does (protocol.md 5, ADR 63).</summary>
public class FirstCommitTests
{
    private readonly RaftBed bed = new(nodes: 4, log: 39, dies: 2);

    [Fact]
    public void Master_UntilItsFirstCommit_SendsToVotersOnBothRails()
    {
        bed.IsElected();
        bed.Asked<Message.AppendEntries>().ShouldBe([1, 1, 2, 2]);
        bed.Wakes(100, isHeartbeat: true);
        bed.Asked<Message.AppendEntries>().ShouldBe([1, 1, 2, 2, 3]);
        bed.Has(1, upTo: 41);
        bed.Wakes(100, isHeartbeat: true);
        bed.Asked<Message.AppendEntries>().ShouldBe([1, 2, 3]);
    }

    [Theory]
    [InlineData(9, 2)]
    [InlineData(8, 1)]
    public void Voter_ThatLacksMuch_IsSentItOnOneRail(int has, int rails)
    {
        bed.IsElected();
        bed.Has(1, has, isAccepted: false);
        bed.Said<Message.AppendEntries>(1).Length.ShouldBe(rails);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(3, 1)]
    public void Voter_UntilItKnowsOfThatCommit_TellsOfItsDiskOnBothRails(int node, int rails)
    {
        var follower = new RaftBed(self: node, dies: 2);
        follower.Leads(from: 1, term: 2, committed: 5, entries: RaftBed.NoOp(6, 2));
        follower.Said<Message.AppendEntriesReply>().Length.ShouldBe(rails);
        follower.Leads(from: 1, term: 2, committed: 6, entries: RaftBed.NoOp(7, 2));
        follower.Said<Message.AppendEntriesReply>().Length.ShouldBe(1);
    }
}
