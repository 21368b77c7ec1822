using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Oracles;
using static ClusterRas.Simulator.Tests.Trace;

namespace ClusterRas.Simulator.Tests;

/// <summary>Whose log a node takes, and how much of it it keeps.</summary>
public sealed class KeptLogTests
{
    private static readonly Entry Second = Entry(2, new EntryPayload.NoOp());
    private static readonly Entry Third = Entry(3, new EntryPayload.NoOp());

    [Theory]
    [InlineData(3, false, false)]
    [InlineData(2, false, true)]
    [InlineData(2, true, false)]
    public void Log_ThatIsLongerThanItMayBe_IsReported(int entriesMax, bool isReplaced, bool isReported)
    {
        var trace = Bootstrapped().Agree(Second, Third);
        (isReplaced ? trace.Store(A, DiskWrite.Nothing with { Snapshot = UpTo(Third) }) : trace)
            .Take(A, new Input.Persisted(default))
            .Reports(new ShortLog(new ProtocolOptions { LogEntriesMax = entriesMax }), "keeps 3 committed entries")
            .ShouldBe(isReported);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Snapshot_ThatEndsBeforeWhatIsCommitted_IsReported(int last, bool isReported) =>
        Bootstrapped()
            .Agree(Second, Third)
            .Decide(A, new Effect.Restored(UpTo(last == 2 ? Second : Third)))
            .Reports(new LogMatching(), "goes back to a snapshot up to 2")
            .ShouldBe(isReported);

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Master_ThatIsFollowedInATermOfAnother_IsReported(int followed, bool isReported) =>
        new Trace()
            .Start(A)
            .Start(C)
            .Store(A, DiskWrite.Nothing with { HardState = new HardState(new ClusterId(1), new Term(1), null) })
            .Send(A, C, Beat)
            .Decide(C, new Effect.Note(new DiagnosticEvent.MasterChanged(new NodeId(followed), new Term(1))))
            .Reports(new OneMasterPerTerm(), "which has not led it")
            .ShouldBe(isReported);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Vote_ThatNobodyHasAskedFor_IsReported(bool isAsked)
    {
        var ask = new Message.RequestVote(
            new Term(isAsked ? 3 : 2),
            DiskOf(B),
            BootstrapEntry.Index,
            BootstrapEntry.Term,
            null,
            false
        );
        var vote = new HardState(new ClusterId(1), new Term(3), new Voter(B, DiskOf(B)));
        Bootstrapped()
            .Send(B, C, ask)
            .Store(C, DiskWrite.Nothing with { HardState = vote })
            .Reports(new ElectionRules(), "which has not asked for it")
            .ShouldBe(!isAsked);
    }

    [Theory]
    [InlineData(0u, true)]
    [InlineData(1u, false)]
    public void Log_OnADiskOfNoCluster_IsReported(uint cluster, bool isReported) =>
        new Trace()
            .Start(A)
            .Store(
                A,
                DiskWrite.Nothing with
                {
                    HardState = new HardState(new ClusterId(cluster), new Term(1), null),
                    Append = [BootstrapEntry],
                }
            )
            .Reports(new EmptyDisks(), "belongs to no cluster")
            .ShouldBe(isReported);

    private static Message.AppendEntries Beat =>
        new(new Term(1), DiskOf(A), BootstrapEntry.Index, BootstrapEntry.Term, BootstrapEntry.Index, 1, []);

    private static Snapshot UpTo(Entry last) => new(last.Index, last.Term, [BootstrapEntry]);
}
