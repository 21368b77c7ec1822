using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulation.Tests.Trace;

namespace ClusterRas.Simulation.Tests;

/// <summary>Where a handler is started, and by which master again.</summary>
public sealed class HandlerPlaceOracleTests
{
    private static readonly ProtocolOptions Options = new();
    private static readonly IncidentId Second = new(new LogIndex(2));
    private static readonly Entry DeathOfC = Entry(2, Opened(WordsOf(B, C), C, Handler("fence", idempotent: true)));

    [Theory]
    [InlineData("has it", true)]
    [InlineData("has told of a link change", true)]
    [InlineData("has it no more", false)]
    [InlineData("is dying, too", false)]
    [InlineData("has no road", false)]
    public void Start_OnADyingNode_IsReportedWhereASoundOneHasTheHandler(string other, bool isReported)
    {
        var toB = new LinkId(B, new Die(0), TransportKind.Grpc);
        var beat = new Message.Heartbeat(LifeOf(B), []);
        var trace = Elect(Founded(), A, 1)
            .Decide(A, new Effect.Note(new Fact.LinkUp(toB)))
            .Take(B, new Input.HandlersPresent(["fence"]))
            .Agree(DeathOfC)
            .After(0.1)
            .Hear(A, B, beat)
            .Hear(A, B, beat)
            .Hear(A, B, new Message.Presence(LifeOf(B), DiskOf(B), 1, ["fence"]));
        _ = other switch
        {
            "has it no more" => trace.Take(B, new Input.HandlersPresent([])),
            "has told of a link change" => trace.Agree(Entry(3, Opened(WordsOf(B, B, EventKind.LinkChange), B))),
            "is dying, too" => trace.Agree(Entry(3, Opened(WordsOf(A, B), B))),
            "has no road" => trace.Decide(A, new Effect.Note(new Fact.LinkSuspect(toB, default))),
            _ => trace,
        };
        trace
            .Send(A, C, StartIn(1))
            .Reports(new SoundPlaces(Options, new OpenRoads(), new Hearing(Options)), "which is dying, and #1 has it")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(10, true, true)]
    [InlineData(3, true, false)]
    [InlineData(10, false, false)]
    public void Start_AgainByTheNextMaster_IsReportedWhereItsVictimIsLongDeadAndNobodyWaits(
        double after,
        bool isAnswered,
        bool isReported
    )
    {
        var trace = Elect(Founded(), A, 1).Agree(DeathOfC);
        trace.Add(new Sighting.Off(trace.At, C, "panic")).Send(A, B, StartIn(1));
        if (isAnswered)
        {
            trace.Agree(Entry(3, new EntryPayload.Answered(Second, Verdict.Handled, 0, [])));
        }

        Elect(trace.After(after), B, 2)
            .Send(B, A, StartIn(2))
            .Reports(new DeadLeftAlone(Options), "elected 10.0 s after its victim went off")
            .ShouldBe(isReported);
    }

    // Life 903000000001051: the start of the later term came too late to start anything, and a copy of the earlier one after it.
    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void Answer_IsOwedNoMore_OnceALaterTermHasAsked(bool hasLaterAsked, bool isReported)
    {
        var result = new HandlerResult("fence", HandlerOutcome.Done, 0, "");
        var trace = Founded()
            .Decide(B, new Effect.Note(new Fact.MasterChanged(A, new Term(1))))
            .Hear(B, A, StartIn(1))
            .Decide(B, new Effect.StartHandler(StartIn(1).Call, default))
            .Take(B, new Input.HandlerAnswered(Second, result) { Term = new Term(1) });
        (hasLaterAsked ? trace.Hear(B, A, StartIn(2)) : trace)
            .Hear(B, A, StartIn(1))
            .Take(B, new Input.Persisted(default))
            .Reports(new AnswersSaidAgain(), "was asked again")
            .ShouldBe(isReported);
    }

    private static Trace Elect(Trace trace, NodeId node, long term) =>
        trace.Decide(node, new Effect.Note(new Fact.RoleChanged(RaftRole.Leader, new Term(term))));

    [Theory]
    [InlineData(0.6, 7, 1, true)]
    [InlineData(0.6, 8, 1, false)]
    [InlineData(0.4, 7, 1, false)]
    [InlineData(0.6, 7, 0, false)]
    public void Start_AfterAPause_IsReportedUntilAMajorityAnswersALaterBeat(
        double pause,
        ulong answered,
        int deadlineSeconds,
        bool isReported
    )
    {
        var trace = Elect(Founded(), A, 1)
            .Agree(DeathOfC)
            .Send(A, B, new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 7, []))
            .After(pause)
            .Decide(A, new Effect.Note(new Fact.Paused(TimeSpan.FromSeconds(pause))))
            .Hear(A, B, new Message.AppendEntriesReply(new Term(1), DiskOf(B), true, default, answered));
        var call = StartIn(1).Call with { Deadline = TimeSpan.FromSeconds(deadlineSeconds) };
        trace
            .Send(A, B, new Message.HandlerStart(call, 1, trace.Now))
            .Reports(new StartsAfterAPause(Options), "has stood still and starts fence")
            .ShouldBe(isReported);
    }

    private static Message.HandlerStart StartIn(long term) =>
        new(
            new HandlerCall(Second, "fence", C, EventKind.Panic, null, TimeSpan.FromSeconds(1), new Term(term)),
            1,
            default
        );
}
