namespace ClusterRas.Protocol.Tests;

/// <summary>What a new master needs for its first commit takes every rail, and nothing else of its log does (protocol.md 5, ADR 63).</summary>
public class FirstCommitTests
{
    private readonly RaftFixture fixture = new(nodes: 4, log: 39, dies: 2);

    [Fact]
    public void Master_UntilItsFirstCommit_SendsToVotersOnBothRails()
    {
        fixture.IsElected();
        fixture.Asked<Message.AppendEntries>().ShouldBe([1, 1, 2, 2]);
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Asked<Message.AppendEntries>().ShouldBe([1, 1, 2, 2, 3]);
        fixture.Has(1, upTo: 41);
        fixture.Wakes(100, isHeartbeat: true);
        fixture.Asked<Message.AppendEntries>().ShouldBe([1, 2, 3]);
    }

    [Theory]
    [InlineData(9, 2)]
    [InlineData(8, 1)]
    public void Voter_ThatLacksMuch_IsSentItOnOneRail(int has, int rails)
    {
        fixture.IsElected();
        fixture.Has(1, has, isAccepted: false);
        fixture.Sent<Message.AppendEntries>(1).Length.ShouldBe(rails);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(3, 1)]
    public void Voter_UntilItKnowsOfThatCommit_TellsOfItsDiskOnBothRails(int node, int rails)
    {
        var follower = new RaftFixture(self: node, dies: 2);
        follower.Leads(from: 1, term: 2, committed: 5, entries: RaftFixture.NoOp(6, 2));
        follower.Sent<Message.AppendEntriesReply>().Length.ShouldBe(rails);
        follower.Leads(from: 1, term: 2, committed: 6, entries: RaftFixture.NoOp(7, 2));
        follower.Sent<Message.AppendEntriesReply>().Length.ShouldBe(1);
    }
}
