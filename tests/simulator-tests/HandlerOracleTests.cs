using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What handlers are given and what is made of their answers: each oracle is shown what it must report.</summary>
public sealed class HandlerOracleTests
{
    private static readonly IncidentId Second = new(new LogIndex(2));
    private static readonly EventReport OfC = ReportOf(B, C);

    [Theory]
    [InlineData(1_000, false)]
    [InlineData(1_001, true)]
    public void Call_LongerThanDeclared_IsReported(int deadlineMs, bool isReported) =>
        IsReported(Called(deadlineMs), "and wants 1000").ShouldBe(isReported);

    [Theory]
    [InlineData(1, false)]
    [InlineData(0, true)]
    public void Call_WithoutAnyTime_IsReported(int deadlineMs, bool isReported) =>
        IsReported(Called(deadlineMs), "has no time to do anything").ShouldBe(isReported);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Call_WithoutAnyTime_IsAQuestionWhereTheVictimIsBack(bool isBack, bool isReported)
    {
        var trace = Bootstrapped().Agree(Entry(2, Opened(OfC, C, Handler("drain"))));
        trace = isBack ? trace.Start(C, 8) : trace;
        var reason = trace
            .Send(A, B, new Message.HandlerStart(Call(0, EventKind.Panic), 1, default))
            .Judge(new HandlerCalls());
        IsReported(reason, "has no time to do anything").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(EventKind.Panic, false)]
    [InlineData(EventKind.KernelReboot, true)]
    public void Call_OfALesserKind_IsReported(EventKind kind, bool isReported) =>
        IsReported(Called(1_000, kind), "it began as a Panic").ShouldBe(isReported);

    [Theory]
    [InlineData(2, false)]
    [InlineData(1, true)]
    public void Call_AboutAnotherVictim_IsReported(int victim, bool isReported)
    {
        var call = Call(1_000, EventKind.Panic) with { Victim = new NodeId(victim) };
        var reason = Bootstrapped()
            .Agree(Entry(2, Opened(OfC, C, Handler("drain"))))
            .Send(A, B, new Message.HandlerStart(call, 1, default))
            .Judge(new HandlerCalls());
        IsReported(reason, "and it is about #2").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(2_500, false)]
    [InlineData(2_499, true)]
    public void Call_LongerThanItsWitnessWaits_IsReported(int windowMs, bool isReported)
    {
        var trace = Bootstrapped().Agree(Entry(2, Opened(OfC, C, Handler("drain"))));
        var report = new Report(OfC, trace.Now, trace.Now + TimeSpan.FromMilliseconds(windowMs));
        var link = new LinkId(B, new Die(0), TransportKind.Grpc);
        var reason = trace
            .Take(A, new Input.Arrived(link, new Frame(1, 0, 0, new Message.Reporting(report))))
            .Send(A, B, new Message.HandlerStart(Call(1_000, EventKind.Panic), 1, trace.Now))
            .Judge(new HandlerCalls());
        IsReported(reason, "and #1 waits for 999").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Call_LongerThanACopySays_IsReportedUnlessTheCopyWasDropped(bool isDropped, bool isReported)
    {
        var trace = Bootstrapped().Agree(Entry(2, Opened(OfC, C, Handler("drain"))));
        var link = new LinkId(B, new Die(0), TransportKind.Grpc);
        Hear(2_400);
        if (isDropped)
        {
            trace.Decide(A, new Effect.Note(new DiagnosticEvent.FrameDropped(link, "before its hello")));
        }

        Hear(2_500);
        var reason = trace
            .Send(A, B, new Message.HandlerStart(Call(1_000, EventKind.Panic), 1, trace.Now))
            .Judge(new HandlerCalls());
        IsReported(reason, "and #1 waits for 900").ShouldBe(isReported);

        void Hear(int windowMs)
        {
            var report = new Report(OfC, trace.Now, trace.Now + TimeSpan.FromMilliseconds(windowMs));
            trace.Take(A, new Input.Arrived(link, new Frame(1, 0, 0, new Message.Reporting(report))));
        }
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Call_BeforeItsVictimIsSilent_IsReported(bool hasFallenSilent, bool isReported)
    {
        var trace = Bootstrapped().Agree(Entry(2, Opened(OfC, C, Handler("drain") with { NeedsSilence = true })));
        if (hasFallenSilent)
        {
            trace.Agree(Entry(3, new EntryPayload.FellSilent(Second, BootOf(C))));
        }

        var reason = trace
            .Send(A, B, new Message.HandlerStart(Call(1_000, EventKind.Panic), 1, default))
            .Judge(new HandlerCalls());
        IsReported(reason, "has not fallen silent").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(EventKind.OutOfMemory, 7, false)]
    [InlineData(EventKind.OutOfMemory, 4, true)]
    [InlineData(EventKind.Panic, 4, false)]
    [InlineData(EventKind.Panic, 3, true)]
    public void Result_OtherThanWhatTheHandlersSaid_IsReported(EventKind kind, ulong result, bool isReported)
    {
        var reason = Answered(kind, Verdict.Handled, result, (HandlerOutcome.Done, 4), (HandlerOutcome.Done, 3));
        IsReported(reason, "where its handlers said 4 3").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(HandlerOutcome.Done, true)]
    [InlineData(HandlerOutcome.TimedOut, false)]
    public void Failure_WhereAllHaveDoneTheirPart_IsReported(HandlerOutcome last, bool isReported)
    {
        var reason = Answered(EventKind.Panic, Verdict.Failed, 0, (HandlerOutcome.Done, 0), (last, 0));
        IsReported(reason, "all who had to have done their part").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(1, 0, 4, true)]
    [InlineData(2, 0, 9, false)]
    [InlineData(1, 4, 4, false)]
    [InlineData(2, 0, 5, true)]
    public void Reclaim_BeforeAllHaveAnsweredOrWithFewerPages_IsReported(
        int answers,
        double seconds,
        ulong pages,
        bool isReported
    )
    {
        var report = ReportOf(A, A, EventKind.OutOfMemory) with { WindowMs = 5_000, Waiter = Waiter.StockLocal };
        var call = new IncidentId(new LogIndex(-1));
        var trace = Bootstrapped().Raise(report);
        foreach (var name in new[] { "drain", "page" })
        {
            var start = new HandlerCall(call, name, A, report.Kind, report, TimeSpan.FromSeconds(3), default);
            trace.Do(A, new Effect.StartHandler(start, new Decision(default, trace.Now)));
        }

        foreach (var (name, freed) in new[] { ("drain", 4UL), ("page", 5UL) }.Take(answers))
        {
            trace.Take(A, new Input.HandlerAnswered(call, new HandlerResult(name, HandlerOutcome.Done, freed, "")));
        }

        trace.After(seconds);
        var release = new Effect.Release(
            report.Id,
            null,
            null,
            Verdict.Handled,
            pages,
            new Decision(default, trace.Now)
        );
        IsReported(trace.Do(A, release).Judge(new ReclaimsHeardOut()), "#0 lets go").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(3.9, false)]
    [InlineData(4.1, true)]
    public void Reclaim_NotLetGoInTime_IsReported(double seconds, bool isReported)
    {
        var report = ReportOf(A, A, EventKind.OutOfMemory) with { WindowMs = 5_000, Waiter = Waiter.StockLocal };
        var call = new IncidentId(new LogIndex(-1));
        var start = new HandlerCall(call, "drain", A, report.Kind, report, TimeSpan.FromSeconds(4), default);
        var trace = Bootstrapped().Raise(report);
        trace.Do(A, new Effect.StartHandler(start, new Decision(default, trace.Now)));
        trace.After(seconds).Take(A, new Input.Woke()).Take(A, new Input.Woke());
        IsReported(trace.Judge(new ReclaimsHeardOut()), "in time before its window ends").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(7, true)]
    public void Call_ToANodeThatIsGone_IsReported(double seconds, bool isReported)
    {
        var link = new LinkId(B, new Die(0), TransportKind.Grpc);
        var presence = new Message.Presence(BootOf(B), DiskOf(B), 1, ["drain"]);
        var trace = Bootstrapped()
            .Agree(Entry(2, Opened(OfC, C, Handler("drain"))))
            .Take(A, new Input.Arrived(link, new Frame(1, 0, 0, presence)))
            .After(seconds);
        trace.Send(A, B, new Message.HandlerStart(Call(1_000, EventKind.Panic), 1, trace.Now));
        IsReported(trace.Judge(new HandlerCalls()), "has not said for 7.0 s").ShouldBe(isReported);
    }

    [Theory]
    [InlineData("nobody", true)]
    [InlineData("a peer", true)]
    [InlineData("the victim through a peer", false)]
    [InlineData("the victim", false)]
    public void Handler_ThatWaitedForSilence_IsDueUnlessItsVictimIsHeard(string heard, bool isDue)
    {
        var fence = Handler("fence") with { Required = false, NeedsSilence = true };
        var trace = Bootstrapped()
            .Take(A, new Input.HandlersPresent(["fence"]))
            .Decide(A, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(1))))
            .Agree(Entry(2, Opened(OfC, C, Handler("drain"), fence)))
            .Agree(Entry(3, new EntryPayload.FellSilent(Second, BootOf(C))));
        if (heard == "the victim through a peer")
        {
            trace.Hear(A, B, new Message.Relayed(C, A, 1, 0, new Message.LivenessReply(1, BootOf(C))));
        }
        else if (heard != "nobody")
        {
            // No heartbeat: what a clogged link lets go may be any frame.
            trace.Hear(
                A,
                heard == "a peer" ? B : C,
                new Message.AppendEntriesReply(new Term(1), default, true, default, 1)
            );
        }

        var options = new ProtocolOptions();
        var reason = trace
            .After(0.5)
            .Take(A, new Input.Persisted(default))
            .Judge(new StartsWhenDue(options, new Hearing(options)));
        IsReported(reason, "fence is due").ShouldBe(isDue);
    }

    // Life 893000000013857 of all shapes: its kernel refuses connections, so the machine that has booted again is there.
    [Theory]
    [InlineData(true, NodeHealth.AgentDown, false)]
    [InlineData(true, NodeHealth.Unheard, true)]
    [InlineData(false, NodeHealth.AgentDown, true)]
    public void Handler_IsNotDue_AgainstWhoIsBackWithoutItsAgent(bool isBack, NodeHealth health, bool isDue)
    {
        var fence = Handler("fence") with { Required = false, NeedsSilence = true };
        var trace = Bootstrapped()
            .Take(A, new Input.HandlersPresent(["fence"]))
            .Decide(A, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(1))))
            .Agree(Entry(2, Opened(OfC, C, Handler("drain"), fence)));
        var options = new ProtocolOptions();
        var reason = (isBack ? trace.Start(C, bootCounter: 8) : trace)
            .Decide(A, new Effect.Note(new DiagnosticEvent.HealthChanged(C, health)))
            .Agree(Entry(3, new EntryPayload.FellSilent(Second, BootOf(C))))
            .After(3)
            .Take(A, new Input.Persisted(default))
            .Judge(new StartsWhenDue(options, new Hearing(options)));
        IsReported(reason, "fence is due").ShouldBe(isDue);
    }

    private static bool IsReported(string? reason, string words) =>
        reason?.Contains(words, StringComparison.Ordinal) ?? false;

    private static HandlerCall Call(int deadlineMs, EventKind kind) =>
        new(Second, "drain", C, kind, OfC, TimeSpan.FromMilliseconds(deadlineMs), new Term(1));

    private static string? Called(int deadlineMs, EventKind kind = EventKind.Panic) =>
        Bootstrapped()
            .Agree(Entry(2, Opened(OfC, C, Handler("drain"))))
            .Send(A, B, new Message.HandlerStart(Call(deadlineMs, kind), 1, default))
            .Judge(new HandlerCalls());

    private static string? Answered(
        EventKind kind,
        Verdict verdict,
        ulong result,
        params (HandlerOutcome Outcome, ulong Result)[] reported
    )
    {
        var names = reported.Select((_, at) => $"handler{at}").ToArray();
        var handlers = names.Select(name => Handler(name) with { Kinds = [kind] });
        var results = reported.Select((one, at) => new HandlerResult(names[at], one.Outcome, one.Result, ""));
        return Bootstrapped()
            .Agree(Entry(2, Opened(ReportOf(B, C, kind), C, [.. handlers])))
            .Agree(Entry(3, new EntryPayload.Answered(Second, verdict, result, [.. results])))
            .Judge(new HandlerRules());
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(2.001, true)]
    public void Start_ThatItsMasterHasGivenUp_IsReported(double after, bool isReported)
    {
        var trace = Bootstrapped();
        var start = new Message.HandlerStart(Call(1_000, EventKind.Panic), 1, trace.Now);
        trace.Send(A, B, start).After(after).Decide(B, new Effect.StartHandler(start.Call, default));
        IsReported(trace.Judge(new StartsInTime()), "after its master has given it up").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(EventKind.Silent, true, false, true, true)]
    [InlineData(EventKind.Silent, true, false, false, false)]
    [InlineData(EventKind.Silent, true, true, true, false)]
    [InlineData(EventKind.Silent, false, false, true, false)]
    [InlineData(EventKind.Panic, true, false, true, false)]
    public void Handler_ThatIsLateAndWasNeverAsked_IsReported(
        EventKind kind,
        bool isHere,
        bool isAsked,
        bool isGone,
        bool isReported
    )
    {
        var drain = Handler("drain") with { NeedsSilence = true };
        var trace = Bootstrapped()
            .Send(A, B, new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 1, []))
            .Take(isHere ? A : B, new Input.HandlersPresent(["drain"]))
            .Agree(Entry(2, Opened(OfC, C, drain) with { Kind = kind }));
        if (isGone)
        {
            trace.Add(new Simulator.Sighting.Stopped(trace.At, C, "panic"));
        }

        if (isAsked)
        {
            trace.Do(A, new Effect.StartHandler(Call(1_000, kind), default));
        }

        EquatableArray<HandlerResult> results = [new HandlerResult("drain", HandlerOutcome.TimedOut, 0, "")];
        trace.Agree(Entry(3, new EntryPayload.Answered(Second, Verdict.Failed, 0, results)));
        IsReported(trace.Judge(new HandlersHeardOut()), "was never asked").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void Failure_ForAnEarlierMasterOnly_IsReported(int term, bool isReported)
    {
        var result = new HandlerResult("drain", HandlerOutcome.Failed, 0, "");
        var trace = Bootstrapped()
            .Agree(Entry(2, Opened(OfC, C, Handler("drain"))))
            .Take(B, new Input.HandlerAnswered(Second, result) { Term = new Term(term) })
            .Agree(
                Entry(3, new EntryPayload.Answered(Second, Verdict.Failed, 0, [result])) with
                {
                    Term = new Term(2),
                }
            );
        IsReported(trace.Judge(new HandlersHeardOut()), "for an earlier master only").ShouldBe(isReported);
    }
}
