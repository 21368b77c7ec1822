using static ClusterRas.Protocol.Tests.VictimLog;

namespace ClusterRas.Protocol.Tests;

/// <summary>Boot 1 has an incident from 100 s. If a report opened it, its window is 10 s.</summary>
public class IncidentCorrelationTests
{
    [Theory]
    [InlineData("within the window and the slack", EventKind.Panic, null, 0, 112, 100, true)]
    [InlineData("after the window", EventKind.Panic, null, 0, 113, 100, false)]
    [InlineData("a boot fails once", EventKind.Panic, null, 1, 900, 100, true)]
    [InlineData("an implausible counter is ignored", EventKind.Panic, null, 500, 900, 100, false)]
    [InlineData("late evidence", EventKind.Panic, CloseReason.Rebooted, 0, 900, 100, true)]
    [InlineData("a repeat of a false report", EventKind.Panic, CloseReason.Contradicted, 1, 105, 900, true)]
    [InlineData("a new crash within the window", EventKind.Panic, CloseReason.Contradicted, 1, 111, 111, false)]
    [InlineData("closed by an operator, and dead", EventKind.Panic, CloseReason.Operator, 1, 900, 100, true)]
    [InlineData("closed by an operator, and heard", EventKind.Panic, CloseReason.Operator, 1, 900, 800, false)]
    [InlineData("the report explains the silence", EventKind.Silent, null, 0, 900, 100, true)]
    [InlineData("the silence had ended", EventKind.Silent, CloseReason.HeardAgain, 1, 101, 900, false)]
    public void Panic_JoinsTheIncidentOrOpensAnother(
        string because,
        EventKind kind,
        CloseReason? closed,
        int counter,
        int raisedAt,
        int livedAt,
        bool joins
    )
    {
        var log = new VictimLog();
        log.Join(1, at: 10);
        var incident = log.Open(kind, boot: 1, at: 100, closed);
        CorrelationDecision expected = joins
            ? new CorrelationDecision.Into(incident)
            : new CorrelationDecision.New(Victim, Boot(1, 1), 1);
        IncidentCorrelation
            .IncidentOf(log.Report(0, counter, raisedAt), Boot(1, 1), log.History(livedAt), new ProtocolOptions())
            .ShouldBe(expected, because);
    }
}
