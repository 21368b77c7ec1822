using ClusterRas.Protocol;
using ClusterRas.Transport.Grpc;

namespace ClusterRas.Transport.Tests;

/// <summary>Which frames leave as datagrams, and how the stream makes up for lost ones.</summary>
public sealed class UrgentLaneTests
{
    private static readonly Instant Start = new(1_000_000_000);

    private readonly LinkQueue stream = new();
    private readonly List<ulong> datagrams = [];
    private readonly UrgentLane lane;

    public UrgentLaneTests() => lane = new(stream, (frame, _) =>
        {
            datagrams.Add(frame.Sequence);
            return true;
        });

    [Fact]
    public void AcknowledgedDatagram_NeverTakesTheStream()
    {
        lane.Send(NumberedFrames.Word(1), Start);
        lane.Note(NumberedFrames.Ack(1), Start + UrgentLane.LostAfter);
        lane.Send(NumberedFrames.Word(2), Start + UrgentLane.LostAfter);

        datagrams.ShouldBe([1, 2]);
        Streamed().ShouldBeEmpty();
    }

    [Fact]
    public void LostDatagram_IsSentOnTheStream_WhichIsThenUsedForAWhile()
    {
        var lostAt = Start + UrgentLane.LostAfter;
        lane.Send(NumberedFrames.Word(1), Start);
        lane.Send(NumberedFrames.Word(2), Start);
        lane.Note(NumberedFrames.Ack(2), Start);
        Streamed().ShouldBeEmpty();

        lane.Note(NumberedFrames.Ack(2), lostAt);
        lane.Send(NumberedFrames.Word(3), lostAt);
        lane.Note(NumberedFrames.Ack(3), lostAt);
        lane.Send(NumberedFrames.Word(4), lostAt + UrgentLane.RestAfterLoss);

        Streamed().ShouldBe([1, 3]);
        datagrams.ShouldBe([1, 2, 4]);
    }

    [Fact]
    public void Datagram_DoesNotOvertakeTheStream()
    {
        lane.Send(NumberedFrames.Snapshot(1), Start);
        lane.Send(NumberedFrames.Word(2), Start);
        lane.Note(NumberedFrames.Ack(1), Start);
        lane.Send(NumberedFrames.Word(3), Start);
        lane.Note(NumberedFrames.Ack(3), Start);
        lane.Send(NumberedFrames.Word(4), Start);

        Streamed().ShouldBe([2, 3]);
        datagrams.ShouldBe([4]);
    }

    [Fact]
    public void Burst_ContinuesOnTheStream()
    {
        for (var number = 1; number <= UrgentLane.InFlightMax + 2; number++)
        {
            lane.Send(NumberedFrames.Word(number), Start);
        }

        datagrams.Count.ShouldBe(UrgentLane.InFlightMax);
        Streamed().ShouldBe([UrgentLane.InFlightMax + 1, UrgentLane.InFlightMax + 2]);
    }

    [Fact]
    public void SealedFrame_IsUnreadable_AndOpensOnlyUnchangedWithItsKey()
    {
        var offer = FrameCipher.NewOffer();
        using var sender = FrameCipher.Of(offer)!;
        using var receiver = FrameCipher.Of(offer)!;
        using var other = FrameCipher.Of(FrameCipher.NewOffer())!;
        var frame = "Kernel panic - not syncing"u8.ToArray();
        var length = frame.Length + FrameCipher.OverheadBytes;
        var (first, second, opened) = (new byte[length], new byte[length], new byte[frame.Length]);

        (sender.TrySeal(frame, first) && sender.TrySeal(frame, second)).ShouldBeTrue();

        first.AsSpan().IndexOf("panic"u8).ShouldBe(-1);
        first.ShouldNotBe(second);
        other.TryOpen(first, opened).ShouldBeFalse();
        receiver.TryOpen(first, opened).ShouldBeTrue();
        opened.ShouldBe(frame);
        for (var at = 0; at < length; at++)
        {
            first[at] ^= 1;
            receiver.TryOpen(first, opened).ShouldBeFalse();
            first[at] ^= 1;
        }
    }

    private List<ulong> Streamed()
    {
        List<ulong> sequences = [];
        while (stream.TryTake() is { } frame)
        {
            sequences.Add(frame.Sequence);
        }

        return sequences;
    }
}
