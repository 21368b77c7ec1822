using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>What people wish is done once, and they are told so, and nothing else: each oracle is shown one who was not.</summary>
public sealed class ProposalOracleTests
{
    private static readonly AuditDetails Signed = new("operator", "", 1);

    [Fact]
    public void Mute_DoneTwice_IsReported()
    {
        var mute = new EntryPayload.Muted(C, [], 1_000, true, Signed);
        var trace = Bootstrapped().Agree(Entry(2, mute), Entry(3, new EntryPayload.Unmuted(new LogIndex(2), Signed)));
        trace.Judge(new RequestsApplyOnce()).ShouldBeNull();
        IsReported(trace.Agree(Entry(4, mute)).Judge(new RequestsApplyOnce()), "Muted, done by entry 2").ShouldBeTrue();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silence_ThatAnOperatorHasClosed_IsNotReportedAgain(bool hasBooted)
    {
        var silent = new EntryPayload.Opened(C, BootOf(C), 0, EventKind.Silent, null, 0, null, []);
        var closed = new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.Operator, "anna");
        var trace = Bootstrapped();
        trace.Add(new Sighting.Off(trace.At, C, "power cut")).Agree(Entry(2, silent), Entry(3, closed));
        if (hasBooted)
        {
            trace.Add(new Sighting.Booted(trace.At, C, BootOf(C, 8)));
        }

        IsReported(trace.Agree(Entry(4, silent)).Judge(new DismissedSilence()), "an operator has closed that")
            .ShouldBe(!hasBooted);
    }

    [Fact]
    public void Silence_OfABootThatHasJoinedBehindALateClosing_IsNews()
    {
        var silent = new EntryPayload.Opened(C, BootOf(C), 0, EventKind.Silent, null, 0, null, []);
        var closed = new EntryPayload.Closed(new IncidentId(new LogIndex(2)), CloseReason.Operator, "anna");
        var trace = Bootstrapped().Agree(Entry(2, silent));
        trace
            .Add(new Sighting.Off(trace.At, C, "panicked"))
            .Agree(Entry(3, closed), Entry(4, new EntryPayload.Joined(C, BootOf(C, 8), DiskOf(C))))
            .Agree(Entry(5, silent with { Boot = BootOf(C, 8) }));
        trace.Judge(new DismissedSilence()).ShouldBeNull();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Recovery_ReportedBeforeItIsWritten_IsReported(bool isWritten)
    {
        var lost = new Voter(B, DiskOf(B));
        var survivor = new Voter(A, DiskOf(A));
        var entry = Entry(2, new EntryPayload.Recovered(1, new Term(1), survivor, [lost], Signed), 1_000_002);
        var trace = isWritten ? Bootstrapped().Store(A, entry) : Bootstrapped();
        var hello = new Message.Hello(A, BootOf(A), DiskOf(A), default, "", 1, 0, true)
        {
            Recoveries = [new RecoveryMark(1, new Term(1), new LogIndex(1), survivor, [lost])],
        };
        IsReported(trace.Send(A, C, hello).Judge(new WrittenRecoveries()), "which is on no disk").ShouldBe(!isWritten);
    }

    [Theory]
    [InlineData(ReleaseOutcome.Acked, false)]
    [InlineData(ReleaseOutcome.Failed, true)]
    public void Copy_PassedOverBehindNoAck_IsReported(ReleaseOutcome outcome, bool isReported)
    {
        var report = ReportOf(B, C);
        var reason = Bootstrapped()
            .Take(B, new Input.Released(report.Id, outcome))
            .Decide(B, new Effect.Note(new DiagnosticEvent.CopySwallowed(report.Id)))
            .Judge(new SwallowedCopies());
        IsReported(reason, "no ack of it was taken").ShouldBe(isReported);
    }

    private static bool IsReported(string? reason, string words) =>
        reason?.Contains(words, StringComparison.Ordinal) ?? false;
}
