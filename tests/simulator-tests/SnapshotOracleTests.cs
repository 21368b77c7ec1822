using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>The oracle of snapshots is shown such that keep the story of their log, and such that do not.</summary>
public sealed class SnapshotOracleTests
{
    private static readonly Entry[] Log =
    [
        Entry(2, new EntryPayload.Joined(C, BootOf(C, 7), DiskOf(C))),
        Entry(3, Opened(ReportOf(A, C), C)),
        Entry(4, new EntryPayload.Reported(new IncidentId(new LogIndex(3)), ReportOf(B, C), 0, 9_000)),
        Entry(5, new EntryPayload.Joined(C, BootOf(C, 8), DiskOf(C))),
        Entry(6, new EntryPayload.NoOp()),
    ];

    [Fact]
    public void SnapshotState_WithoutWhatDoesNotMatter_IsFine() => Judge(2, 3, 4, 5).ShouldBeNull();

    [Fact]
    public void SnapshotState_WithoutAReport_IsReported() =>
        Judge(2, 3, 5).ShouldNotBeNull().ShouldContain("incidents: ");

    [Fact]
    public void SnapshotState_WithoutTheRegistrationThatClosed_IsReported() =>
        Judge(2, 3, 4).ShouldNotBeNull().ShouldContain("lives: ");

    [Fact]
    public void SnapshotState_OfAnEarlierPlaceThanTheLast_IsHeldAgainstTheLogUpToThere() =>
        Bootstrapped()
            .Agree(Log)
            .Store(A, SnapshotOf(6, 2, 3, 4, 5))
            .Store(B, SnapshotOf(3, 2, 3))
            .Judge(new SnapshotMatchesLog(new ProtocolOptions()))
            .ShouldBeNull();

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void LogMatching_EntryOfAnEarlierTermBehindASnapshot_IsReported(long term, bool isReported)
    {
        var snapshot = new Snapshot(new LogIndex(2), new Term(2), [BootstrapEntry]);
        var write = DiskWrite.Nothing with { Snapshot = snapshot };
        var reason = Bootstrapped()
            .Store(B, Entry(2, new EntryPayload.NoOp()), Entry(3, new EntryPayload.NoOp(), term))
            .Store(B, write)
            .Judge(new LogMatching());
        (reason == "#1 keeps entry 3 of term 1 behind a snapshot that ends in term 2").ShouldBe(isReported);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OldReports_OpenedAgainByWhoHasForgottenThem_AreReported_UnlessTheyWereSaidAgain(bool isReportedAgain)
    {
        var fault = ReportOf(C, C, EventKind.MemoryFault);
        var heard = new Input.Arrived(
            new LinkId(C, new Die(0), TransportKind.Grpc),
            new Frame(1, 0, 0, new Message.Reporting(new Report(fault, default, null)))
        );
        var trace = Bootstrapped().Take(B, heard).Agree(Entry(2, Opened(fault, C)), Entry(3, new EntryPayload.NoOp()));
        trace
            .After(5)
            .Decide(B, new Effect.Restored(SnapshotOf(3).Snapshot!))
            .Store(B, SnapshotOf(3))
            .Decide(B, new Effect.Note(new DiagnosticEvent.RoleChanged(RaftRole.Leader, new Term(2))));
        if (isReportedAgain)
        {
            trace.Take(B, heard);
        }

        var reason = trace.Store(B, Entry(4, Opened(fault, C), term: 2)).Judge(new OldReports());
        (reason?.Contains("whose incident it has forgotten", StringComparison.Ordinal) ?? false).ShouldBe(
            !isReportedAgain
        );
    }

    private static string? Judge(params long[] kept) =>
        Bootstrapped().Agree(Log).Store(A, SnapshotOf(6, kept)).Judge(new SnapshotMatchesLog(new ProtocolOptions()));

    private static DiskWrite SnapshotOf(long last, params long[] kept) =>
        DiskWrite.Nothing with
        {
            Snapshot = new Snapshot(
                new LogIndex(last),
                new Term(1),
                [BootstrapEntry, .. Log.Where(entry => kept.Contains(entry.Index.Value))]
            ),
        };
}
