using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>A recovers a cluster whose other two voters are gone: each part of the order is not kept once.</summary>
public sealed class OrderedRecoveryTests
{
    private static readonly AuditDetails Signed = new("operator", "", 1);
    private static readonly EquatableArray<Voter> Gone = [new Voter(B, DiskOf(B)), new Voter(C, DiskOf(C))];

    private static readonly RecoveryOrder Sound = new(
        [StateOf(A, DiskOf(A), lastTerm: 1)],
        [B, C],
        RecoveryPlan.Draw(Three.Topology, [StateOf(A, DiskOf(A), lastTerm: 1)], [B, C]).Plan!.Confirmation,
        Signed
    );

    [Fact]
    public void Recovery_AsItWasOrdered_IsNotReported() =>
        Recovered(Sound, Gone).Judge(new OrderedRecovery()).ShouldBeNull();

    [Fact]
    public void Recovery_WithAnotherConfirmation_IsReported() =>
        Reports(Sound with { Confirmation = "sim-0" }, Gone, "not what was confirmed");

    [Fact]
    public void Recovery_BesideANodeThatNobodyHasNamed_IsReported() =>
        Reports(Sound with { Lost = [B] }, Gone, "whether #2 survives");

    [Fact]
    public void Recovery_BesideANewerLog_IsReported() =>
        Reports(
            Sound with
            {
                Survivors = [.. Sound.Survivors, StateOf(B, AnotherDiskOf(B), lastTerm: 2)],
                Lost = [C],
            },
            Gone,
            "the log of #1 is newer"
        );

    [Fact]
    public void Recovery_WhileASurvivorHearsAMaster_IsReported() =>
        Reports(Sound with { Survivors = [Sound.Survivors[0] with { Master = B }] }, Gone, "#0 hears #1 as master");

    [Fact]
    public void Recovery_ThatLeavesALostVoteItsVote_IsReported() =>
        Reports(Sound, [Gone[0]], "declares lost [#1], and gone are [#1 #2]");

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void Recovery_ThatNobodyWaitsFor_IsReportedUnlessItWasWritten(bool isWritten, bool crashes, bool isReported)
    {
        var trace = Bootstrapped().Take(A, new Input.RecoveryOrdered(7, Sound));
        (isWritten ? trace.Store(A, EntryOf(Gone)) : trace).Take(A, new Input.Withdrawn(7));
        (crashes ? trace.StartAgain(A) : trace)
            .Commit(A, EntryOf(Gone))
            .Reports(new OrderedRecovery(), "nobody waited for")
            .ShouldBe(isReported);
    }

    private static void Reports(RecoveryOrder order, EquatableArray<Voter> lost, string words) =>
        Recovered(order, lost).Reports(new OrderedRecovery(), words).ShouldBeTrue();

    private static Trace Recovered(RecoveryOrder order, EquatableArray<Voter> lost) =>
        Bootstrapped().Take(A, new Input.RecoveryOrdered(7, order)).Store(A, EntryOf(lost)).Commit(A, EntryOf(lost));

    private static Entry EntryOf(EquatableArray<Voter> lost) =>
        Entry(2, new EntryPayload.Recovered(1, new Term(1), new Voter(A, DiskOf(A)), lost, Signed), 1_000_002);

    private static SurvivorState StateOf(NodeId node, DiskId disk, long lastTerm) =>
        new(
            node,
            disk,
            new ClusterId(1),
            Epoch: 0,
            EpochHeard: 0,
            new Term(lastTerm),
            new Term(lastTerm),
            LastIndex: new LogIndex(1),
            CommitIndex: new LogIndex(1),
            GroupHistory.VotersOf(BootstrapEntry)!.Value,
            Master: null,
            Hears: [],
            IsRetired: false
        );
}
