using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulation.Tests.Trace;

namespace ClusterRas.Simulation.Tests;

/// <summary>Wishes that a master must not take, and refusals that must be true.</summary>
public sealed class TakenWishTests
{
    private static readonly ProtocolOptions Options = new();

    [Theory]
    [InlineData(1, false)]
    [InlineData(7, true)]
    public void Handover_ToWhoHasNoSeat_IsReported(int heir, bool isReported) =>
        Leading()
            .Store(A, Handover(2, new NodeId(heir)))
            .Reports(new TakenHandovers(Options), "which has no seat")
            .ShouldBe(isReported);

    [Theory]
    [InlineData(false, 9, true)]
    [InlineData(true, 0.499, true)]
    [InlineData(true, 0.5, false)]
    public void Handover_WhileAnotherHasItsTime_IsReported(bool isCommitted, double seconds, bool isReported)
    {
        var trace = Leading().Store(A, Handover(2, B));
        (isCommitted ? trace.Commit(A, Handover(2, B)) : trace)
            .After(seconds)
            .Store(A, Handover(3, C))
            .Reports(new TakenHandovers(Options), "while that of entry 2 is going on")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData("another node's", 1, true)]
    [InlineData("another node's", 2, false)]
    [InlineData("no incident 2", 1, false)]
    public void Notice_ThatIsRefusedAndCommitted_IsReported(string refusal, int askedTimes, bool isReported)
    {
        var incident = new IncidentId(new LogIndex(2));
        var start = new EntryPayload.Notified(incident, "mail", default, NoticeStage.Started, 1, B, 5, "");
        var trace = Founded();
        for (var nonce = 1; nonce <= askedTimes; nonce++)
        {
            trace.Take(B, new Input.Asked((ulong)nonce, start));
        }

        trace
            .Decide(B, new Effect.Granted(1, refusal))
            .Agree(Entry(2, Opened(WordsOf(B, C), C)), Entry(3, start))
            .Reports(new TrueRefusals(), "Notified is committed at 3")
            .ShouldBe(isReported);
    }

    private static Trace Leading() =>
        Founded().Decide(A, new Effect.Note(new Fact.RoleChanged(RaftRole.Leader, new Term(1))));

    private static Entry Handover(long index, NodeId to) =>
        Entry(index, new EntryPayload.HandoverAsked(to, new Warrant("anna", "", index)));
}
