using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracles that wait for what must come: each is shown a history in which it came, and one in which it did not.</summary>
public sealed class OwedOracleTests
{
    private static readonly EventReport OfC = ReportOf(B, C);
    private static readonly IncidentId Second = new(new LogIndex(2));
    private static readonly IncidentId Third = new(new LogIndex(3));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Alarm_OfWhatTheMasterHasCommitted_IsAwaited(bool isRaised)
    {
        var trace = LedByA().Agree(Entry(2, Opened(OfC, C)));
        if (isRaised)
        {
            trace.Do(A, Alarm(trace));
        }

        IsReported(trace.Take(A, new Input.Persisted(default)).Judge(new EveryAlarm()), "tells nobody")
            .ShouldBe(!isRaised);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Alarm_ThatWasGivenBack_IsAwaitedAgain(bool isRaised)
    {
        var trace = LedByA().Agree(Entry(2, Opened(OfC, C)));
        var late = Alarm(trace);
        trace.Do(A, late).Take(A, new Input.Returned(late));
        if (isRaised)
        {
            trace.Do(A, Alarm(trace));
        }

        IsReported(trace.Take(A, new Input.Persisted(default)).Judge(new EveryAlarm()), "tells nobody")
            .ShouldBe(!isRaised);
    }

    [Theory]
    [InlineData(2, EventKind.Panic, false)]
    [InlineData(1, EventKind.Panic, true)]
    [InlineData(2, EventKind.KernelReboot, true)]
    public void Alarm_OfAnotherVictimOrKind_IsReported(int victim, EventKind kind, bool isReported)
    {
        var trace = LedByA().Agree(Entry(2, Opened(OfC, C)));
        var decision = new Decision(new Term(1), trace.Now);
        trace.Do(A, new Effect.Alarm(new IncidentId(new LogIndex(2)), new NodeId(victim), kind, decision));
        IsReported(trace.Judge(new EveryAlarm()), "and it is a Panic of #2").ShouldBe(isReported);
    }

    [Fact]
    public void Alarm_OfWhoeverLeadsNoMore_IsNotAwaited()
    {
        var trace = LedByA().Agree(Entry(2, Opened(OfC, C)));
        var late = Alarm(trace);
        trace
            .Do(A, late)
            .Decide(A, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Follower, new Term(2))))
            .Take(A, new Input.Returned(late))
            .Take(A, new Input.Persisted(default))
            .Judge(new EveryAlarm())
            .ShouldBeNull();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Verdict_OfHandlers_IsAwaitedAtTheEnd(bool isThere)
    {
        var trace = Bootstrapped().Agree(Entry(2, Opened(OfC, C, Handler("drain"))));
        if (isThere)
        {
            trace.Agree(Answered(HandlerOutcome.Done));
        }

        IsReported(trace.After(11).Settle(A, B, C).Judge(new HandlersHeardOut()), "still waits").ShouldBe(!isThere);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Handler_GivenUpThoughItMayBeStartedTwice_IsReported(bool isIdempotent) =>
        IsReported(
                Bootstrapped()
                    .Agree(Entry(2, Opened(OfC, C, Handler("drain", isIdempotent))))
                    .Agree(Answered(HandlerOutcome.Unknown))
                    .Judge(new HandlersHeardOut()),
                "might have been started again"
            )
            .ShouldBe(isIdempotent);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void VictimThatRuns_IsNotDeadAtTheEnd(bool isClosed)
    {
        var trace = Bootstrapped().Raise(OfC).Agree(Entry(2, Opened(OfC, C))).After(40);
        if (isClosed)
        {
            trace.Agree(Entry(3, new EntryPayload.Closed(Second, CloseReason.Contradicted, "")));
        }

        IsReported(trace.Settle(A, B, C).Judge(new OutlivedAtTheEnd(new ProtocolOptions())), "it is still dead")
            .ShouldBe(!isClosed);
    }

    [Theory]
    [InlineData(ReleaseOutcome.Acked, true)]
    [InlineData(ReleaseOutcome.Late, false)]
    public void PowerOff_ThatWasLetGoAndDidNotHappen_IsOverAtTheEnd(ReleaseOutcome outcome, bool isReported)
    {
        var asked = ReportOf(C, C, EventKind.PowerOff);
        var answer = new EntryPayload.Released(Second, asked.Id, Verdict.Recorded, outcome, 0);
        var trace = Bootstrapped().Raise(asked).Agree(Entry(2, Opened(asked, C)), Entry(3, answer)).After(120);
        IsReported(trace.Settle(A, B, C).Judge(new OutlivedAtTheEnd(new ProtocolOptions())), "it is still dead")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void MachineThatIsOff_IsCalledSilentSoon(bool isCalled)
    {
        var trace = Bootstrapped().Agree(Entry(2, new EntryPayload.Joined(C, BootOf(C), DiskOf(C)))).Send(A, B, Beat);
        trace.After(0.5).Send(A, B, Beat).Add(new Sighting.Off(trace.At, C, "power cut"));
        if (isCalled)
        {
            trace.Agree(Entry(3, new EntryPayload.Opened(C, BootOf(C), 0, EventKind.Silent, null, 0, null, [])));
        }

        for (var beats = 0; beats < 7; beats++)
        {
            trace.After(0.5).Send(A, B, Beat);
        }

        IsReported(trace.Judge(new PromptSilence()), "has not called it silent").ShouldBe(!isCalled);
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(2, true)]
    public void VoteOfADeadVoter_IsTakenSoon_ButNotOneOfThree(int voters, bool isReported)
    {
        var trace = Bootstrapped().Agree(Entry(2, new EntryPayload.Joined(C, BootOf(C), DiskOf(C)))).Send(A, B, Beat);
        trace.After(0.5).Send(A, B, Beat).Agree(Entry(3, Opened(OfC, C))).Add(new Sighting.Off(trace.At, C, "panic"));
        if (voters == 2)
        {
            EquatableArray<Voter> left = [new Voter(A, DiskOf(A)), new Voter(C, DiskOf(C))];
            trace.Agree(
                Entry(4, new EntryPayload.GroupChanged(left, new Voter(B, DiskOf(B)), GroupCause.Stopped, null))
            );
        }

        for (var beats = 0; beats < 8; beats++)
        {
            trace.After(0.5).Send(A, B, Beat);
        }

        IsReported(trace.Judge(new PromptRemoval()), "has not taken its seat").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Proposal_ThatIsGranted_IsCommitted(bool isCommitted)
    {
        var proposal = new EntryPayload.HandlerDeclared(Handler("drain"));
        var trace = Bootstrapped().Take(A, new Input.Asked(7, proposal));
        if (isCommitted)
        {
            trace.Agree(Entry(2, proposal));
        }

        IsReported(trace.Decide(A, new Effect.Granted(7, "")).Judge(new TrueGrants()), "which is not committed")
            .ShouldBe(!isCommitted);
    }

    [Theory]
    [InlineData("nobody", true)]
    [InlineData("a voter", false)]
    [InlineData("another disk", true)]
    [InlineData("an earlier term", true)]
    public void MasterThatHearsNoMajority_GivesUp(string heard, bool isReported)
    {
        var trace = LedByA();
        for (var beats = 0; beats < 20; beats++)
        {
            trace.After(0.1).Send(A, B, Beat);
            if (heard != "nobody")
            {
                var term = new Term(heard == "an earlier term" ? 0 : 1);
                var disk = heard == "another disk" ? AnotherDiskOf(B) : DiskOf(B);
                trace.Hear(A, B, new Message.AppendEntriesReply(term, disk, true, default, 1));
            }
        }

        IsReported(trace.Judge(new CheckQuorum(new ProtocolOptions())), "has heard 1 of 3 voters").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Entry_ThatIsCommitted_IsWrittenBefore(bool isWritten)
    {
        var entry = Entry(1, Opened(OfC, C));
        var trace = Bootstrapped();
        if (isWritten)
        {
            trace.Do(A, new Effect.Persist(new Ticket(1), DiskWrite.Nothing with { Append = [entry] }));
        }

        IsReported(
                trace.Do(A, new Effect.Committed([entry], entry.Index)).Judge(new CommittedIsWritten()),
                "has written its log up to 0"
            )
            .ShouldBe(!isWritten);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Snapshot_ThatIsTakenOver_IsWrittenBefore(bool isWritten)
    {
        var snapshot = new Snapshot(new LogIndex(9), new Term(1), [BootstrapEntry]);
        var trace = Bootstrapped();
        if (isWritten)
        {
            trace.Do(B, new Effect.Persist(new Ticket(1), DiskWrite.Nothing with { Snapshot = snapshot }));
        }

        IsReported(trace.Do(B, new Effect.Restored(snapshot)).Judge(new CommittedIsWritten()), "in its ledger")
            .ShouldBe(!isWritten);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Report_ThatIsTaken_IsWritten(bool isWritten)
    {
        var trace = Bootstrapped().Raise(OfC);
        if (isWritten)
        {
            trace.Store(
                B,
                DiskWrite.Nothing with
                {
                    OutboxPut = [new StoredReport(new Report(OfC, default, null), null)],
                }
            );
        }

        IsReported(trace.Take(B, new Input.Persisted(default)).Judge(new ReportsAreWritten()), "does not write it down")
            .ShouldBe(!isWritten);
    }

    private static bool IsReported(string? reason, string words) =>
        reason?.Contains(words, StringComparison.Ordinal) ?? false;

    private static Trace LedByA() =>
        Bootstrapped().Decide(A, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(1))));

    private static Effect.Alarm Alarm(Trace trace) =>
        new(Second, C, EventKind.Panic, new Decision(new Term(1), trace.Now));

    private static Entry Answered(HandlerOutcome outcome) =>
        Entry(3, new EntryPayload.Answered(Second, Verdict.Handled, 0, [new HandlerResult("drain", outcome, 0, "")]));

    private static Message.AppendEntries Beat =>
        new(new Term(1), DiskOf(A), new LogIndex(1), new Term(1), new LogIndex(1), 1, []);
}
