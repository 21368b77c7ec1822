using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Wishes that a master must not take, and refusals that must be true.</summary>
public sealed class TakenProposalTests
{
    [Theory]
    [InlineData("another node's", 1, true)]
    [InlineData("another node's", 2, false)]
    [InlineData("no incident 2", 1, false)]
    public void Notification_ThatIsRefusedAndCommitted_IsReported(string refusal, int askedTimes, bool isReported)
    {
        var incident = new IncidentId(new LogIndex(2));
        var start = new EntryPayload.Notified(incident, "mail", default, NotificationStage.Started, 1, B, 5, "");
        var trace = Bootstrapped();
        for (var nonce = 1; nonce <= askedTimes; nonce++)
        {
            trace.Take(B, new Input.Asked((ulong)nonce, start));
        }

        trace
            .Decide(B, new Effect.Granted(1, refusal))
            .Agree(Entry(2, Opened(ReportOf(B, C), C)), Entry(3, start))
            .Reports(new TrueRefusals(), "Notified is committed at 3")
            .ShouldBe(isReported);
    }
}
