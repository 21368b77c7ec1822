namespace ClusterRas.Protocol.Tests;

/// <summary>The reply that a follower hands to the I/O layer together with its write.</summary>
public sealed class EarlyReplyTests
{
    private readonly VoterFixture voter = new();

    public EarlyReplyTests() => voter.Cluster.Stall(voter.Self);

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Reply_IsSentOnce_ByTheLedgerOrByTheCore(bool isReplied, int sentByCore)
    {
        var write = Append(entries: 2);
        var frame = write.Reply.ShouldNotBeNull().Frame;
        var reply = frame.Message.ShouldBeOfType<Message.AppendEntriesReply>();
        (reply.Accepted, reply.Term, reply.Matched, frame.Sequence).ShouldBe((true, voter.Term, voter.Beyond(2), 0ul));
        voter.Sent<Message.AppendEntriesReply>().ShouldBeEmpty();

        Confirm(write, isReplied);

        voter.Sent<Message.AppendEntriesReply>().ShouldBe(Enumerable.Repeat(reply, sentByCore));
    }

    [Fact]
    public void EntriesBehindAnUnfinishedWrite_AreAcknowledgedByTheCore()
    {
        Append(entries: 1).Reply.ShouldNotBeNull();
        var second = Append(entries: 2);
        second.Reply.ShouldBeNull();

        Confirm(second, isReplied: true);

        voter.Sent<Message.AppendEntriesReply>().ShouldHaveSingleItem().Matched.ShouldBe(voter.Beyond(2));
    }

    [Fact]
    public void LostReply_IsRepeatedForTheNextBeat()
    {
        Confirm(Append(entries: 1), isReplied: true);

        voter.Leads(voter.Master, voter.Term, voter.Last.Index);

        voter.Sent<Message.AppendEntriesReply>().ShouldHaveSingleItem().Matched.ShouldBe(voter.Beyond(1));
    }

    [Fact]
    public void FirstEntriesOfANewTerm_GetNoEarlyReply()
    {
        voter.Leads(voter.Other, voter.Later(), voter.Last.Index, voter.More(1, voter.Later()));

        voter.Cluster.Of<Effect.Persist>(voter.Self).ShouldHaveSingleItem().Reply.ShouldBeNull();
    }

    private Effect.Persist Append(int entries)
    {
        voter.Leads(voter.Master, voter.Term, voter.Last.Index, voter.More(entries, voter.Term));
        return voter.Cluster.Of<Effect.Persist>(voter.Self).Single();
    }

    private void Confirm(Effect.Persist write, bool isReplied)
    {
        voter.Cluster.Effects.Clear();
        voter.Cluster.Give(voter.Self, new Input.Persisted(write.Ticket, isReplied));
        voter.Cluster.Run(0.005);
    }
}
