using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a node remembers of the handlers that masters have started there (H3, S12).</summary>
public class CallsHereTests
{
    private const int Most = 1024;

    private static HandlerCall Call(int incident, long term = 1) =>
        new(
            new IncidentId(new LogIndex(incident)),
            "fence",
            new NodeId(4),
            EventKind.Panic,
            null,
            TimeSpan.FromSeconds(20),
            new Term(term)
        );

    private static void Ends(CallsHere calls, int incident, long term = 1) =>
        calls.Note(
            new Message.HandlerAnswer(
                new IncidentId(new LogIndex(incident)),
                new HandlerResult("fence", HandlerOutcome.Done, 0, "")
            )
            {
                Term = new Term(term),
            }
        );

    // The master resends the start every 500 ms.
    [Fact]
    public void Call_ThatStillRuns_IsNotBegunTwice_HoweverManyCameSince()
    {
        var calls = new CallsHere();
        calls.Begin(Call(1)).ShouldBeTrue();
        for (var incident = 2; incident <= Most * 3; incident++)
        {
            calls.Begin(Call(incident)).ShouldBeTrue();
            Ends(calls, incident);
        }

        calls.Begin(Call(1)).ShouldBeFalse();
        calls.AnswerTo(Call(Most * 3)).ShouldNotBeNull();
        calls.AnswerTo(Call(2)).ShouldBeNull("that was long ago");
    }

    [Fact]
    public void Call_BeyondWhatMayRunAtOnce_WaitsUntilOneHasEnded()
    {
        var calls = new CallsHere();
        for (var incident = 1; incident <= Most; incident++)
        {
            calls.Begin(Call(incident)).ShouldBeTrue();
        }

        calls.Begin(Call(Most + 1)).ShouldBeFalse();
        Ends(calls, 7);
        calls.Begin(Call(Most + 1)).ShouldBeTrue();
        calls.Begin(Call(Most + 2)).ShouldBeFalse();
        calls.Forget(Call(9));
        calls.Begin(Call(Most + 2)).ShouldBeTrue();
    }

    [Fact]
    public void Call_OfALaterMaster_IsAnother_AndItsAnswerIsKeptByItself()
    {
        var calls = new CallsHere();
        calls.Begin(Call(1)).ShouldBeTrue();
        Ends(calls, 1);
        calls.Begin(Call(1, term: 2)).ShouldBeTrue();
        for (var incident = 2; incident <= Most + 2; incident++)
        {
            calls.Begin(Call(incident)).ShouldBeTrue();
            Ends(calls, incident);
        }

        calls.Begin(Call(1, term: 2)).ShouldBeFalse("it runs");
        Ends(calls, 1, term: 2);
        calls.AnswerTo(Call(1, term: 2)).ShouldNotBeNull();
    }
}
