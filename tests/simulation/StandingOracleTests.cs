using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulation.Tests.Trace;

namespace ClusterRas.Simulation.Tests;

/// <summary>Who may ask for votes and who may say yes, what a follower may say of its log, and when a master may go: each rule is broken once.</summary>
public sealed class StandingOracleTests
{
    private static readonly ProtocolOptions Options = new();

    [Theory]
    [InlineData(0.1, "heard its master #0")]
    [InlineData(0.6, null)]
    public void PreVote_GrantedWhileTheMasterIsHeard_IsReported(double afterSeconds, string? says) =>
        Says(Beaten().After(afterSeconds), says, lastIndex: 1);

    [Theory]
    [InlineData("ignores it", true)]
    [InlineData("enters the term", false)]
    [InlineData("has heard its master since", false)]
    public void PreVote_BecauseOfLastWords_BindsTheVoterToTakeTheRequest(string voter, bool isReported)
    {
        var (term, index) = (new Term(2), new LogIndex(1));
        var trace = Founded();
        var word = new Report(WordsOf(C, A), trace.Now, null);
        trace
            .Hear(B, C, new Message.PreVote(term, DiskOf(C), index, new Term(1), word))
            .Send(B, C, new Message.PreVoteReply(term, DiskOf(B), true));
        if (voter == "has heard its master since")
        {
            trace.Hear(B, A, new Message.AppendEntries(new Term(1), DiskOf(A), index, new Term(1), index, 1, []));
        }

        trace.Hear(B, C, new Message.RequestVote(term, DiskOf(C), index, new Term(1), word, false));
        if (voter == "enters the term")
        {
            trace.Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.Follower, term)));
        }

        trace.Runs(B).Reports(new KeptPreVotes(new RelayedCopies()), "ignores its request").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(0.1, false, "gives its master up for #2")]
    [InlineData(0.1, true, null)]
    [InlineData(0.6, false, null)]
    public void Candidate_ListenedToWhileTheMasterIsHeard_IsReported(double afterSeconds, bool isHeir, string? says)
    {
        var request = new Message.RequestVote(new Term(2), DiskOf(C), new LogIndex(1), new Term(1), null, isHeir);
        var trace = Run(Beaten().After(afterSeconds), B, Frame(C, request))
            .Decide(B, new Effect.Note(new Fact.MasterChanged(null, new Term(2))));
        Matches(trace.Judge(new PreVotes(Options)), says);
    }

    [Theory]
    [InlineData(3, null)]
    [InlineData(1, "has read of term 3 (AppendEntriesReply), and stays in term 1")]
    public void LaterTerm_ThatIsReadAndNotTaken_IsReported(long term, string? says)
    {
        var trace = Founded()
            .Hear(A, B, new Message.AppendEntriesReply(new Term(3), DiskOf(B), false, new LogIndex(1), 0))
            .Decide(A, new Effect.Note(new Fact.RoleChanged(RaftRole.Follower, new Term(term))))
            .Raise(WordsOf(A, C));
        Matches(trace.Judge(new LaterTerms(new RelayedCopies())), says);
    }

    [Fact]
    public void PreVote_GrantedToAShorterLog_IsReported() => Says(Founded(), "has a newer log", lastIndex: 0);

    [Fact]
    public void PreVote_GrantedBeforeACutIsWritten_IsJudgedByWhatFollowsIt()
    {
        var write = DiskWrite.Nothing with
        {
            TruncateFrom = new LogIndex(2),
            Append = [Entry(2, new EntryPayload.NoOp(), term: 2)],
        };
        Says(Founded().Decide(B, new Effect.Persist(default, write)), "has a newer log", lastIndex: 1);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(0, "has a newer log")]
    public void PreVote_GrantedBeforeACutIsWritten_IsJudgedByWhatIsLeft(long lastIndex, string? says) =>
        Says(
            Founded()
                .Store(B, Entry(2, new EntryPayload.NoOp()))
                .Decide(B, new Effect.Persist(default, DiskWrite.Nothing with { TruncateFrom = new LogIndex(2) })),
            says,
            lastIndex
        );

    [Theory]
    [InlineData(0.3, true)]
    [InlineData(0.6, false)]
    public void PreVote_AskedForTooSoon_IsReported(double afterSeconds, bool isReported)
    {
        var trace = Beaten();
        Run(trace.After(afterSeconds), B, new Input.Woke())
            .Decide(B, new Effect.Note(new Fact.MasterChanged(null, new Term(1))))
            .Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.PreCandidate, new Term(1))))
            .Send(B, C, new Message.PreVote(new Term(2), DiskOf(B), new LogIndex(1), new Term(1), null));
        (trace.Judge(new PreVotes(Options))?.Contains("after a beat", StringComparison.Ordinal) ?? false).ShouldBe(
            isReported
        );
    }

    [Theory]
    [InlineData(false, "does not stand itself")]
    [InlineData(true, null)]
    public void Voter_WhoseDiskStillHasWhatWasCut_NeedNotStand(bool isCut, string? says)
    {
        var trace = Founded().Store(B, Entry(2, new EntryPayload.NoOp()));
        if (isCut)
        {
            trace.Decide(B, new Effect.Persist(default, DiskWrite.Nothing with { TruncateFrom = new LogIndex(2) }));
        }

        Run(trace, B, Frame(C, new Message.PreVote(new Term(2), DiskOf(C), new LogIndex(1), new Term(1), null)))
            .Send(B, C, new Message.PreVoteReply(new Term(1), DiskOf(B), false));
        Run(trace.After(0.9), B, new Input.Woke());
        Matches(trace.Judge(new DueCandidacies(Options)), says);
    }

    // The second of three seats has the second third of the time.
    [Theory]
    [InlineData(0.55, true)]
    [InlineData(0.65, false)]
    [InlineData(0.8, true)]
    public void PreVote_AskedForOutOfTurn_IsReported(double afterSeconds, bool isReported)
    {
        var trace = Beaten();
        Run(trace.After(afterSeconds), B, new Input.Woke())
            .Decide(B, new Effect.Note(new Fact.MasterChanged(null, new Term(1))))
            .Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.PreCandidate, new Term(1))))
            .Send(B, C, new Message.PreVote(new Term(2), DiskOf(B), new LogIndex(1), new Term(1), null));
        Matches(trace.Judge(new PreVotes(Options)), isReported ? "in seat 1 of 3" : null);
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(1, true)]
    public void Candidate_WithoutAMajorityOfPreVotes_IsReported(long granted, bool isReported)
    {
        var trace = Founded();
        Run(trace, B, Frame(C, new Message.PreVoteReply(new Term(granted), DiskOf(C), true)))
            .Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.Candidate, new Term(2))))
            .Send(B, C, new Message.RequestVote(new Term(2), DiskOf(B), new LogIndex(1), new Term(1), null, false));
        (trace.Judge(new PreVotes(Options))?.Contains("only 1 of 3", StringComparison.Ordinal) ?? false).ShouldBe(
            isReported
        );
    }

    [Theory]
    [InlineData(0.3, "300 ms after it gave its vote to #2")]
    [InlineData(0.6, null)]
    public void Voter_ThatStandsAgainstItsVote_IsReported(double afterSeconds, string? says)
    {
        var voted = new HardState(new ClusterId(1), new Term(2), new Voter(C, DiskOf(C)));
        var trace = Founded()
            .Decide(B, new Effect.Persist(new Ticket(9), DiskWrite.Nothing with { HardState = voted }));
        Matches(Stands(trace.After(afterSeconds), term: 3).Judge(new DueCandidacies(Options)), says);
    }

    [Theory]
    [InlineData(5, "was told of term 5")]
    [InlineData(6, null)]
    public void Candidate_ThatAsksInATermThatItKnowsToBeOver_IsReported(long term, string? says)
    {
        var trace = Run(Founded(), B, Frame(C, new Message.PreVoteReply(new Term(5), DiskOf(C), false)));
        Matches(Stands(trace, term).Judge(new DueCandidacies(Options)), says);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Voter_WithTheNewestLog_StandsSoon(bool stands)
    {
        var ask = new Message.PreVote(new Term(2), DiskOf(C), default, new Term(1), null);
        var trace = Run(Founded(), B, Frame(C, ask))
            .Send(B, C, new Message.PreVoteReply(new Term(1), DiskOf(B), false))
            .After(0.7);
        if (stands)
        {
            Stands(trace, term: 2);
        }

        Run(trace.After(0.2), B, new Input.Woke());
        Matches(trace.Judge(new DueCandidacies(Options)), stands ? null : "does not stand itself");
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "does not stand itself")]
    public void Voter_ThatHasHeardOfARecovery_StandsOnlyOnceItsLogHasIt(bool hasIt, string? says)
    {
        var (survivor, lost) = (new Voter(B, DiskOf(B)), new Voter(A, DiskOf(A)));
        var mark = new RecoveryMark(1, new Term(1), new LogIndex(1), survivor, [lost]);
        var trace = Founded().Decide(B, new Effect.Note(new Fact.RecoveryLearned(mark)));
        if (hasIt)
        {
            var recovered = new EntryPayload.Recovered(1, new Term(1), survivor, [lost], new Warrant("anna", "", 0));
            trace.Store(B, Entry(2, recovered));
        }

        Run(trace, B, Frame(C, new Message.PreVote(new Term(2), DiskOf(C), default, new Term(1), null)))
            .Send(B, C, new Message.PreVoteReply(new Term(1), DiskOf(B), false));
        Run(trace.After(0.9), B, new Input.Woke());
        Matches(trace.Judge(new DueCandidacies(Options)), says);
    }

    // The second of three seats has 240 ms, and 480 ms after its second try.
    [Theory]
    [InlineData(0.24, 1, false, null)]
    [InlineData(0.3, 1, false, "does not stand again")]
    [InlineData(0.48, 2, false, null)]
    [InlineData(0.54, 2, false, "does not stand again")]
    [InlineData(0.3, 1, true, null)]
    public void Candidate_BecauseOfItsMastersLastWords_StandsAgainSoon(
        double afterSeconds,
        int tries,
        bool isElected,
        string? says
    )
    {
        var word = new Report(WordsOf(C, A), default, null);
        var trace = Run(Founded(), B, new Input.Woke());
        for (var term = 2; term <= tries + 1; term++)
        {
            trace
                .Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.PreCandidate, new Term(term - 1))))
                .Send(B, C, new Message.PreVote(new Term(term), DiskOf(B), new LogIndex(1), new Term(1), word))
                .Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.Candidate, new Term(term))));
        }

        if (isElected)
        {
            trace.Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.Leader, new Term(2))));
        }

        Run(trace.After(afterSeconds), B, new Input.Woke());
        Matches(trace.Judge(new DueCandidacies(Options)), says);
    }

    private static Trace Stands(Trace trace, long term) =>
        Run(trace, B, new Input.Woke())
            .Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.PreCandidate, new Term(term - 1))))
            .Send(B, C, new Message.PreVote(new Term(term), DiskOf(B), new LogIndex(1), new Term(1), null));

    // The second entry is of an earlier master, which nobody else may have.
    [Theory]
    [InlineData(1, null)]
    [InlineData(2, "has confirmed its log up to 1")]
    public void Follower_SaysNoMoreThanItsMasterHasConfirmed(long says, string? reason)
    {
        var trace = LeftAlone();
        trace.Send(B, C, new Message.AppendEntriesReply(new Term(2), DiskOf(B), true, new LogIndex(says), 1));
        Matches(trace.Judge(new ConfirmedLog()), reason);
    }

    [Fact]
    public void Follower_CommitsWhatItsMasterHasNotConfirmed_IsReported() =>
        Matches(
            LeftAlone().Commit(B, Entry(2, new EntryPayload.NoOp())).Judge(new ConfirmedLog()),
            "#1 calls 2 committed"
        );

    // Its disk has the second entry of term 1 yet, where C's of term 2 is on its way.
    [Theory]
    [InlineData(true, 2, false)]
    [InlineData(false, 2, true)]
    // Life 910000000014531: what it had told the master before, truly, takes another road now.
    [InlineData(false, 1, false)]
    public void Follower_SaysThatItHasWhatIsNotWritten_IsReported(bool isWritten, long term, bool isReported)
    {
        var entry = Entry(2, new EntryPayload.NoOp(), term: 2);
        var append = new Message.AppendEntries(
            new Term(2),
            DiskOf(C),
            new LogIndex(1),
            new Term(1),
            default,
            2,
            [entry]
        );
        var write = DiskWrite.Nothing with { TruncateFrom = new LogIndex(2), Append = [entry] };
        var trace = LeftAlone().Take(B, Frame(C, append)).Decide(B, new Effect.Persist(new Ticket(9), write));
        if (isWritten)
        {
            trace.Add(new Sighting.Stored(trace.At, B, write));
        }

        trace.Send(B, C, new Message.AppendEntriesReply(new Term(term), DiskOf(B), true, new LogIndex(2), 2));
        Matches(trace.Judge(new ConfirmedLog()), isReported ? "its disk has still that of term 1" : null);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Master_HandsOverOnceForEachCause(bool isWished)
    {
        var trace = Founded();
        if (isWished)
        {
            trace.Agree(Entry(2, new EntryPayload.HandoverAsked(null, new Warrant("anna", "", 0))));
        }

        trace.Send(A, B, new Message.TimeoutNow(new Term(1), trace.Now));
        Matches(trace.Judge(new CausedHandovers(Options)), isWished ? null : "there is no cause");
        trace.After(0.1).Send(A, B, new Message.TimeoutNow(new Term(1), trace.Now));
        Matches(trace.Judge(new CausedHandovers(Options)), "there is no cause");
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, "there is no cause")]
    public void Master_HandsOverToWhomWasWished(int to, string? says)
    {
        var wish = new EntryPayload.HandoverAsked(B, new Warrant("anna", "", 0));
        var trace = Founded().Agree(Entry(2, wish));
        trace.Send(A, new NodeId(to), new Message.TimeoutNow(new Term(1), trace.Now));
        Matches(trace.Judge(new CausedHandovers(Options)), says);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "there is no cause")]
    public void Master_WhoseStopWasTakenBack_HandsOverOnlyUntilItHasReadThat(bool hasRead, string? says)
    {
        var stop = new EntryPayload.StopPlanned(A, LifeOf(A), false, new Warrant("anna", "", 0));
        var takenBack = Entry(3, stop with { IsOff = true }, term: 2);
        var trace = Founded().Agree(Entry(2, stop)).Store(B, takenBack).Store(C, takenBack).Commit(B, takenBack);
        (hasRead ? trace.Store(A, takenBack).Commit(A, takenBack) : trace).Send(
            A,
            B,
            new Message.TimeoutNow(new Term(1), trace.Now)
        );
        Matches(trace.Judge(new CausedHandovers(Options)), says);
    }

    // Its beats are late from 2 s on, and it is to be followed 2.9 s after that can be seen.
    [Theory]
    [InlineData(false, 4.8, false)]
    [InlineData(false, 5, true)]
    [InlineData(true, 5.8, false)]
    [InlineData(true, 6, true)]
    public void Master_WhoseQueueFills_IsReportedLaterOnARoadThatIsYoungerThanThat(
        bool isRoadNew,
        double leadsFor,
        bool isReported
    )
    {
        var beat = new Message.AppendEntries(new Term(1), DiskOf(A), new LogIndex(1), new Term(1), default, 5, []);
        var trace = Founded().Send(A, B, beat);
        (isRoadNew ? trace : trace.LinkUp(B, A))
            .FillQueue(A, seconds: 10)
            .After(1)
            .LinkUp(B, A)
            .After(leadsFor - 1)
            .Send(A, B, beat)
            .Reports(new TimelyMaster(Options), "none of its beats has come in time")
            .ShouldBe(isReported);
    }

    private static Trace Beaten()
    {
        var beat = new Message.AppendEntries(new Term(1), DiskOf(A), new LogIndex(1), new Term(1), default, 5, []);
        var trace = Founded().Decide(B, new Effect.Note(new Fact.MasterChanged(A, new Term(1)))).Send(A, B, beat);
        return Run(trace, B, Frame(A, beat));
    }

    /// <summary>B has an entry of A alone, and C leads now.</summary>
    private static Trace LeftAlone() =>
        Founded()
            .Store(B, Entry(2, new EntryPayload.NoOp()))
            .Take(
                B,
                Frame(
                    C,
                    new Message.AppendEntries(
                        new Term(2),
                        DiskOf(C),
                        new LogIndex(1),
                        new Term(1),
                        new LogIndex(2),
                        1,
                        []
                    )
                )
            );

    [Theory]
    [InlineData(9, false)]
    [InlineData(10, true)]
    public void Tries_ByAWord_ThatDoNotEnd_AreReported(int count, bool isReported)
    {
        var trace = Founded();
        var word = new Report(WordsOf(B, A), trace.Now, null);
        foreach (var term in Enumerable.Range(2, count))
        {
            trace.Send(B, C, new Message.RequestVote(new Term(term), DiskOf(B), default, default, word, false));
        }

        trace.Reports(new GrowingTries(Options), "times in a row").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Try_CutShortByAnotherWitnessesWord_IsReportedUnlessTheMasterWasBack(bool wasBack, bool isReported)
    {
        var trace = Founded();

        // The first try may be short.
        Stand(WordsOf(B, A));
        Stand(WordsOf(B, A));
        Stand(WordsOf(C, A), isBack: wasBack);
        trace.Reports(new RefusedTries(Options, new RelayedCopies()), "too little").ShouldBe(isReported);

        void Stand(Words words, bool isBack = false)
        {
            (isBack ? trace.After(0.001).Start(A, tag: 8) : trace).After(0.001).Raise(words);
            var word = new Report(words, trace.Now, null);
            Run(trace, B, new Input.Woke())
                .Decide(B, new Effect.Note(new Fact.RoleChanged(RaftRole.PreCandidate, new Term(1))))
                .Send(B, C, new Message.PreVote(new Term(2), DiskOf(B), new LogIndex(1), new Term(1), word));
        }
    }

    private static void Says(Trace trace, string? says, long lastIndex)
    {
        var ask = new Message.PreVote(new Term(2), DiskOf(C), new LogIndex(lastIndex), new Term(1), null);
        Run(trace, B, Frame(C, ask)).Send(B, C, new Message.PreVoteReply(new Term(2), DiskOf(B), true));
        Matches(trace.Judge(new PreVotes(Options)), says);
    }

    private static void Matches(string? reason, string? says)
    {
        if (says is null)
        {
            reason.ShouldBeNull();
        }
        else
        {
            reason.ShouldNotBeNull().ShouldContain(says);
        }
    }

    private static Input.Arrived Frame(NodeId from, Message message) =>
        new(new LinkId(from, new Die(0), TransportKind.Grpc), new Frame(1, 0, 0, message));

    // Without a pause until the next one.
    private static Trace Run(Trace trace, NodeId node, Input input) =>
        trace.Add(new Sighting.Took(trace.At, node, trace.Now, input, trace.Now + TimeSpan.FromSeconds(1)));
}
