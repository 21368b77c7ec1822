using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>The log in memory, at its edges: where a snapshot ends, where entries are dropped, and which group counts from where (G1).</summary>
public class RaftLogTests
{
    private static readonly Voter One = Voter(1);
    private static readonly Voter Two = Voter(2);
    private static readonly Voter Three = Voter(3);

    private static Voter Voter(int node) => new(new NodeId(node), new DiskId((UInt128)node));

    private static Entry At(int index, int term, EntryPayload? payload = null) =>
        new(new LogIndex(index), new Term(term), payload ?? new EntryPayload.NoOp());

    private static Entry Bootstrapped(int index = 1, int term = 1) =>
        At(index, term, new EntryPayload.Bootstrapped(new ClusterId(7), [One, Two]));

    private static Entry Group(int index, int term, Voter changed, params Voter[] voters) =>
        At(index, term, new EntryPayload.GroupChanged([.. voters], changed, GroupCause.Seated, null));

    private static Entry Recovered(int index, int term, int epoch, int baseTerm) =>
        At(
            index,
            term,
            new EntryPayload.Recovered(epoch, new Term(baseTerm), One, [Two], new AuditDetails("anna", "fire", 1))
        );

    private static RaftLog Log(params Entry[] entries) => Log(null, entries);

    private static RaftLog Log(Snapshot? snapshot, params Entry[] entries) =>
        new(
            new StoredState(
                new DiskId(1),
                new HardState(new ClusterId(7), new Term(1), null),
                snapshot,
                [.. entries],
                [],
                default
            )
        );

    /// <summary>A snapshot up to 5 of term 2, and 6 of term 2 and 7 of term 3.</summary>
    private static RaftLog Compacted() =>
        Log(new Snapshot(new LogIndex(5), new Term(2), [Bootstrapped()]), At(6, 2), At(7, 3));

    private static string Indexes(IEnumerable<Entry> entries) => string.Join(' ', entries.Select(entry => entry.Index));

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, null)]
    [InlineData(4, null)]
    [InlineData(5, 2)]
    [InlineData(6, 2)]
    [InlineData(7, 3)]
    [InlineData(8, null)]
    public void Term_IsKnownFromTheSnapshotsEndToTheLastEntry(int index, int? term) =>
        Compacted().TermAt(new LogIndex(index)).ShouldBe(term is { } known ? new Term(known) : null);

    [Fact]
    public void Log_OfNothing_IsEmptyAndHasNoGroup()
    {
        var log = Log();
        (log.IsEmpty, log.LastIndex, log.LastTerm, log.SnapshotIndex).ShouldBe((true, default, default, default));
        (log.Voters.Count, log.GroupFrom, log.Epoch).ShouldBe((0, default, 0));
        log.TermAt(new LogIndex(1)).ShouldBeNull();
        log.VotersAt(new LogIndex(1)).ShouldBeEmpty();
    }

    [Fact]
    public void Log_OfASnapshotAlone_EndsWithIt()
    {
        var log = Log(new Snapshot(new LogIndex(5), new Term(2), [Bootstrapped()]));
        (log.IsEmpty, log.LastIndex, log.LastTerm, log.Count).ShouldBe((false, new LogIndex(5), new Term(2), 0));
        (log.Voters, log.GroupFrom).ShouldBe(([One, Two], new LogIndex(1)));
        log.Append(At(6, 3));
        (log.LastIndex, log.LastTerm, log.Count).ShouldBe((new LogIndex(6), new Term(3), 1));
    }

    [Theory]
    [InlineData(6, 10, "6 7")]
    [InlineData(6, 1, "6")]
    [InlineData(7, 10, "7")]
    [InlineData(8, 10, "")]
    [InlineData(6, 0, "")]
    [InlineData(9, 10, "")]
    public void Entries_FromAnIndexOn_AreAsManyAsThereAreAndMayBe(int from, int max, string indexes) =>
        Indexes(Compacted().Slice(new LogIndex(from), max)).ShouldBe(indexes);

    [Theory]
    [InlineData(5, "1")]
    [InlineData(6, "1 6")]
    [InlineData(9, "1 6 7")]
    public void Entries_UpToAnIndex_BeginWithWhatTheSnapshotKept(int last, string indexes) =>
        Indexes(Compacted().UpTo(new LogIndex(last))).ShouldBe(indexes);

    [Fact]
    public void Entry_OutOfItsPlace_OrOfMoreThanOneVoter_IsNotTaken()
    {
        var log = Log(Bootstrapped());
        Should.Throw<InvalidOperationException>(() => log.Append(At(3, 1)));
        Should.Throw<InvalidOperationException>(() => log.Append(At(1, 1)));
        Should.Throw<InvalidOperationException>(() => log.Append(Group(2, 1, Three, One, Three)));
        log.LastIndex.ShouldBe(new LogIndex(1));
        log.Append(Group(2, 1, Three, One, Two, Three));
        log.Voters.ShouldBe([One, Two, Three]);
    }

    [Fact]
    public void Recovery_ThatIsNotBasedOnThisLog_IsNotTaken()
    {
        var log = Log(Bootstrapped(), At(2, 4));
        Should.Throw<InvalidOperationException>(() => log.Append(Recovered(3, 9, epoch: 2, baseTerm: 4)));
        Should.Throw<InvalidOperationException>(() => log.Append(Recovered(3, 9, epoch: 1, baseTerm: 3)));
        log.Append(Recovered(3, 9, epoch: 1, baseTerm: 4));
        (log.Epoch, log.Recoveries[0].BaseIndex).ShouldBe((1, new LogIndex(2)));
        log.Voters.ShouldBe([One]);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 2)]
    [InlineData(2, 2)]
    [InlineData(3, 3)]
    [InlineData(4, 3)]
    [InlineData(5, 2)]
    [InlineData(9, 2)]
    public void Group_CountsFromItsEntryOn(int index, int voters)
    {
        var log = Log(
            Bootstrapped(),
            At(2, 1),
            Group(3, 1, Three, One, Two, Three),
            At(4, 1),
            Group(5, 1, Two, One, Three)
        );
        log.VotersAt(new LogIndex(index)).Count.ShouldBe(voters);
        log.GroupFrom.ShouldBe(new LogIndex(5));
    }

    [Theory]
    [InlineData(5, 4, 3, 1)]
    [InlineData(4, 3, 3, 0)]
    [InlineData(3, 2, 2, 0)]
    public void Entries_ThatAreDropped_TakeTheirGroupsAndRecoveriesAlong(int from, int last, int voters, int recoveries)
    {
        var log = Log(Bootstrapped(), At(2, 1), Group(3, 1, Three, One, Two, Three), Recovered(4, 9, 1, 1), At(5, 9));
        log.TruncateFrom(new LogIndex(from));
        log.LastIndex.ShouldBe(new LogIndex(last));
        log.Recoveries.Count.ShouldBe(recoveries);
        log.Voters.Count.ShouldBe(recoveries > 0 ? 1 : voters);
    }

    [Fact]
    public void Entry_ThatBootstrapsTheCluster_TakesTheGroupAlongWhereItIsDropped()
    {
        var log = Log(Bootstrapped(), At(2, 1));
        log.TruncateFrom(new LogIndex(1));
        (log.IsEmpty, log.Voters.Count).ShouldBe((true, 0));
    }

    [Fact]
    public void Entries_BehindASnapshot_AreDroppedFromTheirOwnPlace()
    {
        var log = Compacted();
        log.TruncateFrom(new LogIndex(7));
        (log.LastIndex, log.LastTerm, log.Count).ShouldBe((new LogIndex(6), new Term(2), 1));
    }

    [Theory]
    [InlineData(6, 2, 7, 3)]
    [InlineData(7, 3, 7, 3)]
    [InlineData(6, 9, 6, 9)]
    [InlineData(9, 3, 9, 3)]
    public void Snapshot_LeavesTheEntriesBehindItThatFitOnIt(int upTo, int term, int last, int lastTerm)
    {
        var log = Compacted();
        log.Install(
            new Snapshot(new LogIndex(upTo), new Term(term), [Bootstrapped(), Group(4, 1, Three, One, Two, Three)])
        );
        (log.SnapshotIndex, log.LastIndex, log.LastTerm).ShouldBe(
            (new LogIndex(upTo), new LogIndex(last), new Term(lastTerm))
        );
        log.Count.ShouldBe(last - upTo);
        log.Voters.ShouldBe([One, Two, Three]);
        log.Groups.Count.ShouldBe(2, "each group stands there once, however many snapshots are made");
    }

    [Fact]
    public void Snapshot_HasTheRecoveriesThatItTells_AndNoOther()
    {
        var log = Log(Bootstrapped(), Recovered(2, 9, 1, 1), At(3, 9));
        log.Install(new Snapshot(new LogIndex(2), new Term(9), [Bootstrapped(), Recovered(2, 9, 1, 1)]));
        log.Recoveries.Count.ShouldBe(1);
        log.Install(new Snapshot(new LogIndex(8), new Term(12), [Bootstrapped()]));
        log.Recoveries.ShouldBeEmpty();
    }
}
