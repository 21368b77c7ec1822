using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracles of disks that are not what they seem: each is shown what it must report.</summary>
public sealed class DiskOracleTests
{
    private static readonly Entry Third = Entry(3, new EntryPayload.NoOp());
    private static readonly EntryPayload.DiskLost OfB = new(B, DiskOf(B), DiskOf(B));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Disk_ThatVotesAndKnowsThatItIsLost_IsReported(bool isKnown)
    {
        var trace = Bootstrapped().Agree(Entry(2, OfB));
        if (isKnown)
        {
            trace.Commit(B, Entry(2, OfB));
        }

        IsReported(
                trace
                    .Send(B, C, new Message.RequestVoteReply(new Term(2), DiskOf(B), true))
                    .Judge(new LostDisks(new ProtocolOptions())),
                "knows that its disk"
            )
            .ShouldBe(isKnown);
    }

    [Theory]
    [InlineData(true, 3, false)]
    [InlineData(false, 3, true)]
    [InlineData(true, 4, true)]
    public void Disk_ThatIsLost_MayVoteOnlyForTheOtherOfTwoWhoDoesNotKnow(bool hasAsked, long upTo, bool isReported)
    {
        Entry[] log = [Entry(2, Changed(GroupCause.Stopped, A, B)), Entry(3, OfB)];
        var trace = Bootstrapped().Agree(log).Commit(B, log);
        var (term, last) = (new Term(2), new LogIndex(upTo));
        if (hasAsked)
        {
            trace.Hear(B, A, new Message.PreVote(term, DiskOf(A), last, new Term(1), null));
        }

        var reason = trace
            .Hear(B, A, new Message.RequestVote(term, DiskOf(A), last, new Term(1), null, false))
            .Send(B, A, new Message.RequestVoteReply(term, DiskOf(B), true))
            .Judge(new LostDisks(new ProtocolOptions()));
        IsReported(reason, "knows that its disk").ShouldBe(isReported);
    }

    [Fact]
    public void Disk_ThatIsLost_IsNotExcusedByWhatAThirdNodeHasAsked()
    {
        Entry[] log = [Entry(2, Changed(GroupCause.Stopped, A, B)), Entry(3, OfB)];
        var (term, last) = (new Term(2), new LogIndex(3));
        Bootstrapped()
            .Agree(log)
            .Commit(B, log)
            .Hear(B, C, new Message.PreVote(term, DiskOf(C), last, new Term(1), null))
            .Hear(B, A, new Message.RequestVote(term, DiskOf(A), last, new Term(1), null, false))
            .Send(B, A, new Message.RequestVoteReply(term, DiskOf(B), true))
            .Judge(new LostDisks(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("knows that its disk");
    }

    [Fact]
    public void Disk_ThatIsLostAndGetsAVoteAgain_IsReported()
    {
        Bootstrapped()
            .Agree(Entry(2, OfB))
            .Agree(Entry(3, Changed(GroupCause.DiskLost, A, C)))
            .Store(A, Entry(4, Changed(GroupCause.Seated, A, C, B)))
            .Judge(new LostDisks(new ProtocolOptions()))
            .ShouldNotBeNull()
            .ShouldContain("which is lost");
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(1, true, false)]
    [InlineData(2, false, false)]
    public void Disk_ThatWentBackAndAnswers_IsToBeFoundOut(double answersEvery, bool isFound, bool isReported)
    {
        var trace = WentBack();
        if (isFound)
        {
            trace.Store(A, Entry(4, OfB));
        }

        for (var answer = 0; answer < 4; answer++)
        {
            trace.After(answersEvery).Take(A, Reply(accepted: false, 1));
        }

        IsReported(trace.Send(A, C, Beat(3)).Judge(new LostDisks(new ProtocolOptions())), "went back from 3 to 1")
            .ShouldBe(isReported);
    }

    // A master takes no entries while it hands over, and with slow rhythms that lasts for seconds.
    [Theory]
    [InlineData(4, false)]
    [InlineData(6, true)]
    public void Disk_ThatWentBack_MayWaitForAHandoverOfSlowTimings(int seconds, bool isReported)
    {
        var trace = WentBack();
        for (var answer = 0; answer < seconds; answer++)
        {
            trace.After(1).Take(A, Reply(accepted: false, 1));
        }

        var oracle = new LostDisks(TunedProtocol.Of(TimingProfile.Calm.Tuning));
        IsReported(trace.Send(A, C, Beat(3)).Judge(oracle), "went back from 3 to 1").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Disk_ThatWasFoundOutAndCountsAllTheSame_IsReported(bool isByC) =>
        IsReported(
                WentBack()
                    .Store(A, Entry(4, OfB))
                    .Store(
                        isByC ? C : B,
                        isByC ? [Entry(4, OfB)] : [Entry(2, new EntryPayload.NoOp()), Third, Entry(4, OfB)]
                    )
                    .Commit(A, Entry(4, OfB))
                    .Judge(new LostDisks(new ProtocolOptions())),
                "that it has called lost"
            )
            .ShouldBe(!isByC);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Cluster_ThatLetsAnotherIn_IsReported(int theirs)
    {
        var link = new LinkId(B, new Die(0), TransportKind.Grpc);
        var hello = new Message.Hello(B, BootOf(B), DiskOf(B), new ClusterId((UInt128)theirs), "", 1, 1, false);
        var reason = Bootstrapped()
            .Store(A, DiskWrite.Nothing with { HardState = new HardState(new ClusterId(1), new Term(1), null) })
            .Take(A, new Input.Arrived(link, new Frame(1, 0, 0, hello)))
            .Decide(A, new Effect.Note(new DiagnosticEvent.LinkUp(link)))
            .Judge(new Admissions());
        IsReported(reason, "which is of cluster").ShouldBe(theirs == 2);
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(4, true)]
    public void Peer_ThatIsLetInByAHelloToAnotherProcess_IsReported(ulong answers, bool isReported) =>
        Bootstrapped()
            .Send(A, B, new Message.Hello(A, BootOf(A), DiskOf(A), new ClusterId(1), "", 5, 0, true))
            .Hear(A, B, new Message.Hello(B, BootOf(B), DiskOf(B), new ClusterId(1), "", 9, answers, false))
            .Decide(A, new Effect.Note(new DiagnosticEvent.LinkUp(new LinkId(B, new Die(0), TransportKind.Grpc))))
            .Reports(new Admissions(), "does not answer its own")
            .ShouldBe(isReported);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Disk_ThatWasDeclaredLostAndIsLetIn_IsReported(bool isLost)
    {
        var recovery = new RecoveryMark(1, new Term(1), new LogIndex(1), Voter(A), [Voter(isLost ? B : C)]);
        var entry = new EntryPayload.Recovered(
            1,
            new Term(1),
            recovery.Survivor,
            recovery.Lost,
            new AuditDetails("", "", 0)
        );
        var link = new LinkId(B, new Die(0), TransportKind.Grpc);
        var hello = new Message.Hello(B, BootOf(B), DiskOf(B), new ClusterId(1), "", 1, 1, false);
        var reason = Bootstrapped()
            .Agree(Entry(2, entry))
            .Take(A, new Input.Arrived(link, new Frame(1, 0, 0, hello)))
            .Decide(A, new Effect.Note(new DiagnosticEvent.LinkUp(link)))
            .Judge(new Admissions());
        IsReported(reason, "which was declared lost").ShouldBe(isLost);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Disk_ThatKnowsItWasDeclaredLostAndStands_IsReported(bool isLost)
    {
        var recovery = new RecoveryMark(1, new Term(1), new LogIndex(1), Voter(A), [Voter(isLost ? B : C)]);
        var link = new LinkId(A, new Die(0), TransportKind.Grpc);
        var state = DiskWrite.Nothing with { HardState = new HardState(new ClusterId(1), new Term(1), null) };
        Message.Hello Hello(NodeId node, ulong nonce, ulong answers) =>
            new(node, BootOf(node), DiskOf(node), new ClusterId(1), "", nonce, answers, false)
            {
                Recoveries = node == A ? [recovery] : [],
            };
        var reason = Bootstrapped()
            .Store(B, state)
            .Send(B, A, Hello(B, 7, 0))
            .Take(B, new Input.Arrived(link, new Frame(1, 0, 0, Hello(A, 8, 7))))
            .Decide(B, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.PreCandidate, new Term(1))))
            .Judge(new Admissions());
        IsReported(reason, "has been told that it was declared lost").ShouldBe(isLost);
    }

    [Theory]
    [InlineData(2.5, false)]
    [InlineData(3.5, true)]
    public void Master_WhoseDiskIsStuckAndWhoLeadsOn_IsReported(double seconds, bool isReported) =>
        IsReported(
                Bootstrapped()
                    .Decide(A, new Effect.Persist(new Ticket(9), DiskWrite.Nothing with { Append = [Second] }))
                    .Store(B, Second)
                    .Store(C, Second)
                    .After(seconds)
                    .Send(A, B, Beat(2))
                    .Judge(new StuckMaster(new ProtocolOptions())),
                "#1 #2 have all"
            )
            .ShouldBe(isReported);

    private static Voter Voter(NodeId node) => new(node, DiskOf(node));

    private static Entry Second { get; } = Entry(2, new EntryPayload.NoOp());

    private static Message.AppendEntries Beat(long last) =>
        new(new Term(1), DiskOf(A), new LogIndex(last), new Term(1), new LogIndex(last), 9, []);

    /// <summary>B had three entries by its own word, and is back with one.</summary>
    private static Trace WentBack()
    {
        var trace = Bootstrapped().Agree(Second, Third).Send(A, B, Beat(3));
        return trace.Take(A, Reply(accepted: true, 3)).StartAgain(B).Take(A, Reply(accepted: false, 1));
    }

    private static EntryPayload.GroupChanged Changed(GroupCause cause, params NodeId[] voters) =>
        new([.. voters.Select(node => new Voter(node, DiskOf(node)))], new Voter(B, DiskOf(B)), cause, null);

    private static Input.Arrived Reply(bool accepted, long matched) =>
        new(
            new LinkId(B, new Die(0), TransportKind.Grpc),
            new Frame(
                1,
                0,
                0,
                new Message.AppendEntriesReply(new Term(1), DiskOf(B), accepted, new LogIndex(matched), 1)
            )
        );

    private static bool IsReported(string? reason, string words) =>
        reason?.Contains(words, StringComparison.Ordinal) ?? false;
}
