using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Where a handler is started, and by which master again.</summary>
public sealed class HandlerPlaceOracleTests
{
    private static readonly ProtocolOptions Options = new();
    private static readonly IncidentId Second = new(new LogIndex(2));
    private static readonly Entry DeathOfC = Entry(2, Opened(ReportOf(B, C), C, Handler("fence", idempotent: true)));

    private static Trace Elect(Trace trace, NodeId node, long term) =>
        trace.Decide(node, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(term))));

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
        var trace = Elect(Bootstrapped(), A, 1)
            .Agree(DeathOfC)
            .Send(A, B, new Message.AppendEntries(new Term(1), DiskOf(A), default, default, default, 7, []))
            .After(pause)
            .Decide(A, new Effect.Note(new DiagnosticEvent.Paused(TimeSpan.FromSeconds(pause))))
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
