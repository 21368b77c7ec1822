using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>What one road numbers, acknowledges and misses (protocol.md 4).</summary>
public class LinkTests
{
    private static readonly TimeSpan Least = TimeSpan.FromMilliseconds(100);
    private static readonly Message Beat = new Message.Heartbeat(default, []);

    private readonly Link link = new(new LinkId(new NodeId(1), new Die(0), TransportKind.Grpc))
    {
        State = LinkState.Up,
        SmallSnapshotEntriesMax = 256,
    };

    private static Instant At(double ms) => new((long)(ms * 1_000_000));

    private static Message.Granting Report(ulong number) => new Message.Granting(number, "");

    private ulong Sends(double atMs, Message message, bool rerouted = false) =>
        link.Frame(At(atMs), message, default, rerouted).Sequence;

    private void Measures(int roundTripMs) => link.Score.NoteRoundTrip(TimeSpan.FromMilliseconds(roundTripMs));

    // It may take seconds on a sound rail. Called overdue, it would end its own connection, and begin anew on the next.
    [Theory]
    [InlineData(256, false, true)]
    [InlineData(257, false, false)]
    [InlineData(256, true, true)]
    [InlineData(257, true, false)]
    public void Snapshot_ThatIsLarge_WaitsForNoAcknowledgement(int entries, bool isRelayed, bool waits)
    {
        var kept = Enumerable.Range(1, entries).Select(index => RaftFixture.NoOp(index, 1));
        var install = new Message.InstallSnapshot(new(1), default, new(new(entries), new(1), [.. kept]), 1);
        link.NoteReceived(At(0), 1);
        Sends(0, isRelayed ? new Message.Relayed(new(0), new(2), 1, 1, install) : install);
        (link.AckDeadline(Least) != Instant.Never).ShouldBe(waits);
        link.OwesAck.ShouldBe(!waits, "an acknowledgement that comes with its last piece is too late");
    }

    [Theory]
    [InlineData("0", 0, 0)]
    [InlineData("1", 1, 0)]
    [InlineData("5", 5, 0)]
    [InlineData("3 3", 3, 0)]
    [InlineData("1 2 4", 4, 0b110)]
    [InlineData("4 2 1", 4, 0b110)]
    [InlineData("1 2 3 50", 50, 0b111L << 46)]
    [InlineData("1 65", 65, long.MinValue)]
    [InlineData("1 2 66", 66, long.MinValue)]
    [InlineData("1 2 67", 67, 0)]
    [InlineData("70 6", 70, long.MinValue)]
    [InlineData("70 5", 70, 0)]
    public void Frame_AcknowledgesTheHighestThatCame_AndThoseOfTheSixtyFourBeforeIt(
        string came,
        ulong highest,
        long bits
    )
    {
        foreach (var number in came.Split(' '))
        {
            link.NoteReceived(At(1), ulong.Parse(number, null));
        }

        var frame = link.Frame(At(2), new Message.LinkAck(), default);
        (frame.Sequence, frame.AckHighest, frame.AckBits).ShouldBe((0ul, highest, (ulong)bits));
    }

    [Fact]
    public void Acknowledgement_IsOwedSinceTheFirstFrameThatNothingWentBackFor()
    {
        link.NoteReceived(At(1), 0);
        link.OwesAck.ShouldBeFalse("it has no number");
        link.NoteReceived(At(2), 1);
        link.NoteReceived(At(3), 2);
        (link.OwesAck, link.OwesSince).ShouldBe((true, At(2)));
        Sends(4, Beat);
        link.OwesAck.ShouldBeFalse();
    }

    [Fact]
    public void Frames_AreWaitedForUntilTheyAreAcknowledged_WhicheverThatIs()
    {
        link.AckDeadline(Least).ShouldBe(Instant.Never);
        for (var number = 1ul; number <= 4; number++)
        {
            Sends(number, Report(number)).ShouldBe(number);
        }

        link.AckDeadline(Least).ShouldBe(At(101));
        link.NoteAcks(At(5), 0, 0).ShouldBeFalse();
        link.NoteAcks(At(5), 3, 0b10).ShouldBeTrue();
        link.Score.RoundTrip.ShouldNotBeNull();
        link.AckDeadline(Least).ShouldBe(At(102));
        link.NoteAcks(At(6), 3, 0b10).ShouldBeFalse("that was known");
        link.NoteAcks(At(7), 3, 0b11).ShouldBeTrue();
        link.AckDeadline(Least).ShouldBe(At(104));
        link.NoteAcks(At(8), 4, 0).ShouldBeTrue();
        link.AckDeadline(Least).ShouldBe(Instant.Never);
    }

    // One that left later does answer this process, and then its sender's clock has stood still.
    [Theory]
    [InlineData(100, 5_000)]
    [InlineData(101, 10)]
    public void Ack_ThatHadLeftWithThePeersFirstHello_DoesNotMakeItsFrameFresh(int sentAt, int heldMs)
    {
        link.Transit.Note(At(0), At(100));
        Sends(4_990, Report(1));
        link.Transit.Note(At(5_000), At(sentAt));
        link.NoteAcks(At(5_000), 1, 0);
        link.Transit.LastHeld.ShouldBe(TimeSpan.FromMilliseconds(heldMs));
    }

    [Fact]
    public void Frame_BehindManyOthers_IsWaitedForAsTheFirstOnes()
    {
        for (var number = 1ul; number <= 100; number++)
        {
            Sends(0, Report(number));
            link.NoteAcks(At(0), number, 0).ShouldBeTrue();
        }

        Sends(1, Report(101));
        Sends(2, Report(102));
        link.NoteAcks(At(3), 102, 0).ShouldBeTrue();
        link.AckDeadline(Least).ShouldBe(At(101), "it is not told of yet");
    }

    [Theory]
    [InlineData(65, true)]
    [InlineData(66, false)]
    public void Frame_TooFarBackToBeNotifiedOf_IsNeitherWaitedForNorMeasured(ulong highest, bool isReported)
    {
        Sends(0, Report(1));
        link.NoteAcks(At(30), highest, ulong.MaxValue).ShouldBe(isReported);
        link.Score.RoundTrip.ShouldBe(isReported ? TimeSpan.FromMilliseconds(30) : null);
        link.AckDeadline(Least).ShouldBe(Instant.Never);
    }

    // Three round trips, but neither less than it takes in good order nor so long that no other road could be tried.
    [Theory]
    [InlineData(0, 100)]
    [InlineData(33, 100)]
    [InlineData(50, 150)]
    [InlineData(333, 999)]
    [InlineData(400, 1_000)]
    public void Acknowledgement_IsMissedAfterThreeRoundTrips(int roundTripMs, int afterMs)
    {
        if (roundTripMs > 0)
        {
            Measures(roundTripMs);
        }

        Sends(0, Report(1));
        link.AckDeadline(Least).ShouldBe(At(afterMs));
        link.TakeOverdue(At(afterMs - 0.001), Least).ShouldBeEmpty();
        link.TakeOverdue(At(afterMs), Least).ShouldBe([Report(1)]);
        link.TakeOverdue(At(afterMs + 1), Least).ShouldBeEmpty("each is told once");
        link.AckDeadline(Least).ShouldBe(Instant.Never);
    }

    [Fact]
    public void Overdue_IsWhatHasWaitedForSoLong_ButNotWhatHasChangedRoutesAlready()
    {
        Sends(0, Report(1));
        Sends(10, Report(2), rerouted: true);
        Sends(20, Report(3));
        Sends(30, Report(4));
        link.TakeOverdue(At(120), Least).ShouldBe([Report(1), Report(3)]);
        link.AckDeadline(Least).ShouldBe(At(130));
        link.NoteAcks(At(600), 1, 0).ShouldBeTrue("late as it is, it tells how slow the peer is");
        link.Score.RoundTrip.ShouldBe(TimeSpan.FromMilliseconds(600));
        link.AckDeadline(Least).ShouldBe(At(1_030));
    }

    [Fact]
    public void Frames_BeyondTheLimit_AreNotWatched_UnlessTheOldestIsOverdue()
    {
        for (var number = 1ul; number <= 65; number++)
        {
            Sends(number, Report(number));
        }

        link.TakeOverdue(At(101), Least).ShouldBe([Report(1)]);
        Sends(102, Report(66));
        Sends(103, Report(67));
        link.TakeOverdue(Instant.Never, Least)
            .ShouldBe([.. Enumerable.Range(2, 63).Select(number => Report((ulong)number)), Report(66)]);
    }

    [Theory]
    [InlineData(LinkState.Up, false, true, 4)]
    [InlineData(LinkState.Up, false, false, 200)]
    [InlineData(LinkState.Up, true, true, 200)]
    [InlineData(LinkState.Suspect, false, true, 200)]
    public void Beat_WantsAnAcknowledgement_OneInFiftyOrWhereSomethingIsToBeKnown(
        LinkState state,
        bool isMissed,
        bool isMeasured,
        int numbered
    )
    {
        (link.State, link.IsMissed) = (state, isMissed);
        if (isMeasured)
        {
            Measures(1);
        }

        Enumerable.Range(0, 200).Count(beat => Sends(beat, Beat) != 0).ShouldBe(numbered);
    }

    [Fact]
    public void Answer_WantsAnAcknowledgement_IfItSaysAnythingButTheLastOne()
    {
        var reply = new Message.AppendEntriesReply(new Term(1), default, true, new LogIndex(5), 1);
        Sends(0, reply).ShouldBe(1ul);
        Sends(1, reply with { Probe = 2 }).ShouldBe(0ul);
        Sends(2, reply with { Probe = 3, Matched = new LogIndex(6) }).ShouldBe(2ul);
        Sends(3, reply with { Probe = 4 }).ShouldBe(3ul);
        link.Reset();
        Sends(4, reply with { Probe = 5 }).ShouldBe(4ul, "the new process has not heard the last one");
    }

    [Fact]
    public void Peer_OfWhomNothingHasComeQuickly_MayHaveSpokenARoundTripAgo()
    {
        link.Transit.Bound(TimeSpan.FromSeconds(4));
        link.NoteHeard(At(5_000));
        link.SpokeAt.ShouldBe(At(1_000));
    }

    [Fact]
    public void NewProcess_OfThePeer_IsOwedNothingAndOwesNothing()
    {
        Sends(0, Report(1));
        link.NoteReceived(At(1), 2);
        link.NoteReceived(At(1), 3);
        link.Score.NoteBeat(At(0), Least);
        link.Reset();
        link.AckDeadline(Least).ShouldBe(Instant.Never);
        link.TakeOverdue(Instant.Never, Least).ShouldBeEmpty();
        link.OwesAck.ShouldBeFalse();
        var frame = link.Frame(At(2), Beat, default);
        (frame.AckHighest, frame.AckBits).ShouldBe((0ul, 0ul));
        link.Score.NoteBeat(At(5_000), Least);
        link.Score.LossPermille.ShouldBe(0);
    }

    [Theory]
    [InlineData(1_000, 1_010, 1_020)]
    [InlineData(5_000, 1_500, 1_500)]
    public void TimeInWhichThisProcessStoodStill_IsNotThePeers(int pauseMs, int heardMs, int openedMs)
    {
        link.Forgive(At(0), Least);
        link.HeardAt.ShouldBeNull();
        (link.HeardAt, link.OpenedAt) = (At(10), At(20));
        Sends(30, Report(1));
        link.Score.NoteBeat(At(0), Least);
        link.Forgive(At(1_500), TimeSpan.FromMilliseconds(pauseMs));
        (link.HeardAt, link.OpenedAt).ShouldBe((At(heardMs), At(openedMs)));
        link.AckDeadline(Least).ShouldBe(At(Math.Min(1_500, 30 + pauseMs) + 100));
        link.Score.NoteBeat(At(pauseMs == 1_000 ? 1_100 : 1_600), Least);
        link.Score.LossPermille.ShouldBe(0);
    }

    // Of the sixty-four before the highest it is told whether they came; of those further back nobody will tell any more.
    [Theory]
    [InlineData(65, true)]
    [InlineData(66, false)]
    public void Frame_ThatIsTooFarBack_IsWaitedForNoMore(ulong highest, bool isWaitedFor)
    {
        Sends(0, Report(1)).ShouldBe(1ul);
        link.NoteAcks(At(10), highest, 0).ShouldBeFalse();
        (link.AckDeadline(Least) != Instant.Never).ShouldBe(isWaitedFor);
    }
}
