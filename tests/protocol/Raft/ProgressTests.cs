using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What a leader knows of another disk, by answers that come late or not at all (B5; protocol.md 5).</summary>
public class ProgressTests
{
    private readonly Progress peer = new();

    private static Instant At(int ms) => new(ms * 1_000_000L);

    private static Snapshot Snapshot(int last, int entries) =>
        new(
            new LogIndex(last),
            new Term(1),
            [
                .. Enumerable
                    .Range(1, entries)
                    .Select(at => new Entry(new LogIndex(at), new Term(1), new EntryPayload.NoOp())),
            ]
        );

    [Fact]
    public void Answer_NamesTheRequestThatItIsTo_AndEndsTheWaitForOlderOnes()
    {
        peer.Match = new LogIndex(4);
        for (var number = 1; number <= 4; number++)
        {
            peer.NoteProbe((ulong)number, At(number), new LogIndex(10 + number));
        }

        peer.TakeProbe(2).ShouldBe(new SentProbe(2, At(2), new LogIndex(12), new LogIndex(4)));
        peer.AnsweredBeatOf.ShouldBe(At(2));
        peer.TakeProbe(1).ShouldBeNull("a later one is answered");
        peer.TakeProbe(2).ShouldBeNull("it is answered");
        peer.AnsweredBeatOf.ShouldBe(At(2));
        peer.TakeProbe(4)!.Value.SentAt.ShouldBe(At(4));
        peer.TakeProbe(3).ShouldBeNull();
        peer.NoteProbe(7, At(7), default);
        peer.NoteProbe(9, At(9), default);
        peer.TakeProbe(8).ShouldBeNull("nobody was asked that");
        peer.AnsweredBeatOf.ShouldBe(At(4));
    }

    [Theory]
    [InlineData(512, true)]
    [InlineData(513, false)]
    public void Requests_BeyondTheLimit_AreNotWaitedFor(int sent, bool isFirstKnown)
    {
        for (var number = 1; number <= sent; number++)
        {
            peer.NoteProbe((ulong)number, At(number), default);
        }

        peer.TakeProbe(1).HasValue.ShouldBe(isFirstKnown);
        peer.TakeProbe(2).HasValue.ShouldBeTrue();
    }

    // A large snapshot takes its time, and a second one on top of it helps nobody. A small one is lost, and not slow.
    [Fact]
    public void Snapshot_IsGivenUpLaterEachTime_UntilOneIsOnTheDisk()
    {
        int[] waits = [.. Enumerable.Range(0, 6).Select(_ => Sent())];
        waits.ShouldBe([1_007, 1_014, 1_028, 1_056, 1_112, 1_112]);
        peer.IsFilled.ShouldBeFalse();
        peer.Match = new LogIndex(19);
        peer.NoteTaken(At(5_000));
        peer.SnapshotUntil.ShouldBe(At(6_000), "it has it, and not on its disk yet");
        peer.Match = new LogIndex(20);
        peer.IsFilled.ShouldBeTrue();
        peer.NoteTaken(At(5_000));
        peer.SnapshotUntil.ShouldBe(default);
        Sent().ShouldBe(1_007);

        int Sent()
        {
            peer.NoteSnapshot(1, At(100), Snapshot(20, 7));
            return (int)(peer.SnapshotUntil - At(100)).TotalMilliseconds;
        }
    }

    // It says itself that it has little, until the snapshot is on its disk: that is no disk that went back.
    [Fact]
    public void Answers_WhileASnapshotIsOnItsWay_AreHeldAgainstNothing()
    {
        peer.Match = new LogIndex(4);
        peer.NoteProbe(1, At(1), default);
        peer.NoteSnapshot(2, At(2), Snapshot(20, 0));
        peer.TakeProbe(1).ShouldBeNull();
        peer.TakeProbe(2)!.Value.Known.ShouldBe(default);
        peer.AnsweredBeatOf.ShouldBe(At(2), "who answers a snapshot lives");
        peer.NoteProbe(3, At(3), default);
        peer.TakeProbe(3)!.Value.Known.ShouldBe(default);
        peer.Match = new LogIndex(20);
        peer.NoteProbe(4, At(4), default);
        peer.TakeProbe(4)!.Value.Known.ShouldBe(new LogIndex(20));
    }

    [Fact]
    public void AnotherDisk_HasNothingOfWhatTheOldOneHad()
    {
        var (first, second) = (new DiskId(1), new DiskId(2));
        peer.NoteProbe(1, At(1), default);
        peer.TakeDisk(first, lastProbe: 1);
        peer.LastProbeOfFormerDisk.ShouldBeNull("it has replaced none");
        peer.TakeProbe(1).ShouldNotBeNull("the first answer tells which disk it is");
        (peer.Match, peer.WentBack) = (new LogIndex(4), true);
        RefusesTwice();
        peer.Holds(new Voter(new NodeId(1), first)).ShouldBeFalse("it went back");
        peer.NoteSnapshot(1, At(1), Snapshot(20, 0));
        peer.NoteProbe(2, At(2), default);

        peer.TakeDisk(second, lastProbe: 2);

        peer.LastProbeOfFormerDisk.ShouldBe(2ul);
        (peer.Disk, peer.Match, peer.Refused, peer.HasRoom).ShouldBe((second, default, null, true));
        (peer.SnapshotUntil, peer.IsFilled, peer.AnsweredBeatOf).ShouldBe((default, true, null));
        peer.TakeProbe(2).ShouldBeNull();
        peer.Holds(new Voter(new NodeId(1), second)).ShouldBeTrue();
        peer.Holds(new Voter(new NodeId(1), first)).ShouldBeFalse();
        peer.NoteSnapshot(3, At(0), Snapshot(20, 0));
        peer.SnapshotUntil.ShouldBe(At(1_000));
    }

    [Theory]
    [InlineData(300, true)]
    [InlineData(301, false)]
    public void Node_AnswersAsLongAsItsLastAnswerIsNotTooOld(int laterMs, bool isAnswering)
    {
        peer.IsAnswering(At(0), TimeSpan.FromMilliseconds(300)).ShouldBeFalse("it never has");
        peer.RepliedAt = At(50);
        peer.IsAnswering(At(50 + laterMs), TimeSpan.FromMilliseconds(300)).ShouldBe(isAnswering);
    }

    [Fact]
    public void Node_ThatTakesWhatItIsSent_IsNotStuck()
    {
        RefusesTwice();
        peer.NoteTaken(At(5_000));
        (peer.Refused, peer.HasRoom).ShouldBe((null, true));
    }

    private void RefusesTwice()
    {
        peer.Next = new LogIndex(9);
        peer.SetBack(new LogIndex(4), nextProbe: 1);
        peer.SetBack(new LogIndex(4), nextProbe: 2);
        (peer.Refused, peer.HasRoom).ShouldBe((new LogIndex(5), false));
    }
}
