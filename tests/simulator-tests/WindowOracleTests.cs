using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What is owed to who waits in a window: its handlers' time, an answer by every rail, or the word that it is over.</summary>
public sealed class WindowOracleTests
{
    private static readonly IncidentId Second = new(new LogIndex(2));

    // Its window is 10 s, so it must be answered after 8.5 s.
    private static readonly EventReport OfC = ReportOf(B, C);

    [Theory]
    [InlineData(8.4, true, "open", true)]
    [InlineData(8.6, true, "open", false)]
    [InlineData(1, false, "open", false)]
    [InlineData(1, true, "closed", false)]
    [InlineData(1, true, "a shorter copy", false)]
    public void Answer_BeforeARequiredHandlerHasHadItsTime_IsReported(
        double after,
        bool isRequired,
        string how,
        bool isReported
    )
    {
        var trace = Bootstrapped();
        Message.Reporting Copy(double left) => new(new Report(OfC, trace.Now, trace.Now + TimeSpan.FromSeconds(left)));
        trace.Hear(A, B, Copy(10)).Agree(Entry(2, Opened(OfC, C, Handler("drain") with { Required = isRequired })));
        _ = how switch
        {
            "closed" => trace.Agree(Entry(3, new EntryPayload.Closed(Second, CloseReason.Operator, ""))),
            "a shorter copy" => trace.Hear(A, B, Copy(2)),
            _ => trace,
        };
        trace
            .After(after)
            .Decide(A, new Effect.Note(new DiagnosticEvent.AnswerSent(OfC.Id, Second, Verdict.Recorded)))
            .Take(A, new Input.HandlersPresent([]))
            .Reports(new PatientAnswers(new ReportedWindows()), "without drain, which has 100 ms left")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(160, true)]
    [InlineData(170, false)]
    public void Answer_InAStormWhoseOtherWindowsAreOver_MayBeEarlyByItsSize(int others, bool isReported)
    {
        var trace = Bootstrapped();
        Message.Reporting Copy(EventReport report, double left) =>
            new(new Report(report, trace.Now, trace.Now + TimeSpan.FromSeconds(left)));
        trace.Hear(A, B, Copy(OfC, 10)).Agree(Entry(2, Opened(OfC, C, Handler("drain") with { Required = true })));
        for (var other = 1; other <= others; other++)
        {
            trace.Hear(A, B, Copy(OfC with { Id = OfC.Id with { Low = OfC.Id.Low + (ulong)other } }, 2));
        }

        trace
            .After(8.4)
            .Decide(A, new Effect.Note(new DiagnosticEvent.AnswerSent(OfC.Id, Second, Verdict.Recorded)))
            .Take(A, new Input.HandlersPresent([]))
            .Reports(new PatientAnswers(new ReportedWindows()), "without drain, which has 100 ms left")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(EventKind.Panic, true, Verdict.Handled, 7, false)]
    [InlineData(EventKind.Panic, true, Verdict.Handled, 0, true)]
    [InlineData(EventKind.Panic, true, Verdict.Recorded, 1, true)]
    [InlineData(EventKind.PowerOff, true, Verdict.Recorded, 1, false)]
    [InlineData(EventKind.PowerOff, false, Verdict.Recorded, 1, true)]
    public void Answer_WithAnotherResultThanItsIncident_IsReported(
        EventKind kind,
        bool isRequired,
        Verdict verdict,
        ulong result,
        bool isReported
    )
    {
        var report = ReportOf(B, C, kind);
        var opened = Opened(report, C, Handler("drain") with { Required = isRequired });
        var answered = new EntryPayload.Answered(Second, Verdict.Handled, isRequired ? 7ul : 0, []);
        Bootstrapped()
            .Agree(Entry(2, opened), Entry(3, answered))
            .Do(B, new Effect.Delivered(report.Id, Second, verdict, result, false))
            .Reports(new TrueResults(), "which incident 2 does not have")
            .ShouldBe(isReported);
    }

    // Its handler has a second to appear, and a second to answer.
    [Theory]
    [InlineData(HandlerOutcome.TimedOut, 0.5, false, true)]
    [InlineData(HandlerOutcome.TimedOut, 1, false, false)]
    [InlineData(HandlerOutcome.TimedOut, 0.5, true, false)]
    [InlineData(HandlerOutcome.Absent, 0.5, false, true)]
    [InlineData(HandlerOutcome.Absent, 1, false, false)]
    public void Handler_ThatIsGivenUpBeforeItsTime_IsReported_UnlessItsNodeSaysSo(
        HandlerOutcome outcome,
        double after,
        bool isReceived,
        bool isReported
    )
    {
        var call = new HandlerCall(Second, "drain", C, EventKind.Panic, OfC, TimeSpan.FromSeconds(1), new Term(1));
        var result = new HandlerResult("drain", outcome, 0, "");
        var trace = Bootstrapped().Agree(Entry(2, Opened(OfC, C, Handler("drain"))));
        trace.Send(A, B, new Message.HandlerStart(call, 1, trace.Now)).After(after);
        (isReceived ? trace.Hear(A, B, new Message.HandlerAnswer(Second, result)) : trace)
            .Agree(Entry(3, new EntryPayload.Answered(Second, Verdict.Failed, 0, [result])))
            .Reports(new PatientVerdicts(new ProtocolOptions()), "before it has had its time")
            .ShouldBe(isReported);
    }

    // Life 904000000000461: its start came back as too old, and the next one had less time.
    [Fact]
    public void Handler_ThatIsRestartedWithLessTime_IsLateByThat()
    {
        var call = new HandlerCall(Second, "drain", C, EventKind.Panic, OfC, TimeSpan.FromSeconds(1), new Term(1));
        var late = new HandlerResult("drain", HandlerOutcome.TimedOut, 0, "");
        Bootstrapped()
            .Agree(Entry(2, Opened(OfC, C, Handler("drain"))))
            .Decide(A, new Effect.StartHandler(call, default))
            .Decide(A, new Effect.StartHandler(call with { Deadline = call.Deadline / 2 }, default))
            .After(0.5)
            .Agree(Entry(3, new EntryPayload.Answered(Second, Verdict.Failed, 0, [late])))
            .Judge(new PatientVerdicts(new ProtocolOptions()))
            .ShouldBeNull();
    }

    [Theory]
    [InlineData(EventKind.OutOfMemory, 8_500, null)]
    [InlineData(EventKind.OutOfMemory, 8_600, "and the task waits for 8507")]
    [InlineData(EventKind.OutOfMemory, null, "does not ask shrink")]
    [InlineData(EventKind.Panic, null, null)]
    [InlineData(EventKind.Panic, 1_000, "which it does not react to")]
    public void Task_ThatWaitsForMemory_HasTheHandlersForThatAsked(EventKind reactsTo, int? givenMs, string? says)
    {
        var report = ReportOf(A, A, EventKind.OutOfMemory) with
        {
            Detail = new EventDetail.OutOfMemory([0], true, 10_007, 1),
        };
        var trace = Bootstrapped()
            .Agree(Entry(2, new EntryPayload.HandlerDeclared(Handler("shrink") with { Kinds = [reactsTo] })))
            .Take(A, new Input.HandlersPresent(["shrink"]))
            .Raise(report);
        if (givenMs is { } ms)
        {
            var call = new HandlerCall(
                new IncidentId(new LogIndex(-1)),
                "shrink",
                A,
                report.Kind,
                report,
                TimeSpan.FromMilliseconds(ms),
                default
            );
            trace.Decide(A, new Effect.StartHandler(call, new Decision(default, trace.Now)));
        }

        trace.Take(A, new Input.HandlersPresent([])).Reports(new ReclaimCalls(), says ?? "").ShouldBe(says is not null);
    }

    [Theory]
    [InlineData(7_007, false)]
    [InlineData(10_007, true)]
    public void Window_OfWhichTheLogSaysThatMoreIsLeft_IsReported(long leftMs, bool isReported) =>
        Bootstrapped()
            .Decide(B, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(1))))
            .Raise(OfC)
            .After(3)
            .Store(B, Entry(2, Opened(OfC, C) with { AgeMs = 3_000, LeftMs = leftMs }))
            .Reports(new TrueWindows(new ReportedWindows()), "ms left, and it has 7007")
            .ShouldBe(isReported);

    [Theory]
    [InlineData(9, "nothing", false)]
    [InlineData(11, "nothing", true)]
    [InlineData(11, "over", false)]
    [InlineData(11, "released", false)]
    public void Window_ThatEndsUnreported_IsReported(double after, string text, bool isReported)
    {
        var trace = Bootstrapped().Raise(OfC).After(after).Take(B, new Input.HandlersPresent([]));
        _ = text switch
        {
            "over" => trace.Decide(B, new Effect.WindowOver(OfC.Id)),
            "released" => trace.Release(OfC, 2),
            _ => trace,
        };
        trace
            .Take(B, new Input.HandlersPresent([]))
            .Reports(new EndedWindows(), "which nobody has answered")
            .ShouldBe(isReported);
    }
}
