using System.Net.Sockets;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport.Grpc;
using ClusterRas.Wire.V1;
using Google.Protobuf;
using Frame = ClusterRas.Protocol.Frame;

namespace ClusterRas.Transport.Tests;

/// <summary>Beats as datagrams beside the streams: used where they pass, missed by nobody where they do not.</summary>
public sealed class BeatLaneTests
{
    private static readonly Die Die0 = TransportPair.Die0;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Beats_OnceDatagramsPass_LeaveTheStreams(bool isSigned)
    {
        await using var pair = NewPair(isSigned);
        await pair.StartAsync();
        using var toB = new DatagramCable(pair.CablesToB[0].At, pair.SocketOfB);
        using var toA = new DatagramCable(pair.CablesToA[0].At, pair.SocketOfA);
        await BeatUntilAsync(pair, () => Lane(pair).IsProven);

        // Nothing gets through on the connection any more, and nobody is told.
        pair.CablesToB[0].Freeze();
        pair.CablesToA[0].Freeze();
        var before = pair.AtB.Frames(pair.ToA(Die0)).Count();
        await BeatUntilAsync(pair, () => pair.AtB.Frames(pair.ToA(Die0)).Count() > before + 20);
    }

    [Fact]
    public async Task Beats_WhenDatagramsPassNoMore_TakeTheStreams()
    {
        await using var pair = NewPair();
        await pair.StartAsync();
        using var toB = new DatagramCable(pair.CablesToB[0].At, pair.SocketOfB);
        using var toA = new DatagramCable(pair.CablesToA[0].At, pair.SocketOfA);
        await BeatUntilAsync(pair, () => Lane(pair).IsProven);

        toB.IsCut = true;
        var before = pair.AtB.Frames(pair.ToA(Die0)).Count();
        await BeatUntilAsync(pair, () => pair.AtB.Frames(pair.ToA(Die0)).Count() > before + 20);
        Lane(pair).IsProven.ShouldBeFalse();

        toB.IsCut = false;
        await BeatUntilAsync(pair, () => Lane(pair).IsProven);
    }

    [Fact]
    public async Task Beats_ToAPeerWithoutASocket_TakeTheStreams()
    {
        await using var pair = NewPair();
        await pair.StartAsync();

        await BeatUntilAsync(pair, () => pair.AtB.Frames(pair.ToA(Die0)).Count() > 20);

        Lane(pair).IsProven.ShouldBeFalse("nothing listens at the cables' ports");
    }

    [Fact]
    public async Task Beats_OnADoubtedLink_TakeTheStreamUntilDatagramsPassAgain()
    {
        await using var pair = NewPair();
        await pair.StartAsync();
        using var toB = new DatagramCable(pair.CablesToB[0].At, pair.SocketOfB);
        using var toA = new DatagramCable(pair.CablesToA[0].At, pair.SocketOfA);
        await BeatUntilAsync(pair, () => Lane(pair).IsProven);

        pair.A.Relink(pair.ToB(Die0));

        Lane(pair).IsProven.ShouldBeFalse();
        await BeatUntilAsync(pair, () => Lane(pair).IsProven);
    }

    [Fact]
    public async Task Datagram_WithoutBothKeys_OrWithAWord_ChangesNothing()
    {
        await using var pair = NewPair();
        await pair.StartAsync();
        var (ofA, ofB) = (Lane(pair).Key, pair.TransportB.BeatsOf(pair.ToA(Die0)).Key);
        using var stranger = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        Send(ofA + 2, ofB, NumberedFrames.Beat(1));
        Send(ofA, ofB + 2, NumberedFrames.Beat(2));
        Send(ofA, ofB, NumberedFrames.Word(3));
        stranger.SendTo([1, 2, 3], pair.SocketOfA);

        // A frame that claims 2 GiB: the parser's sum overflows, and it throws what it does not document.
        stranger.SendTo([0x12, 0xff, 0xff, 0xff, 0xff, 0x07], pair.SocketOfA);

        // One door, one thread: what comes after them is taken after them.
        Send(ofA, ofB, NumberedFrames.Beat(7));

        await pair.AtA.WaitForFramesAsync(pair.ToB(Die0), 1);
        pair.AtA.Frames(pair.ToB(Die0)).ShouldBe([NumberedFrames.Beat(7)]);

        void Send(ulong key, ulong speaker, Frame frame) =>
            stranger.SendTo(
                new Beat
                {
                    Key = key,
                    SpeakerKey = speaker,
                    Frame = FrameCodec.ToWire(frame, default),
                }.ToByteArray(),
                pair.SocketOfA
            );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task UrgentFrames_PassAFrozenStream(bool isSigned)
    {
        await using var pair = NewPair(isSigned);
        await pair.StartAsync();
        using var toB = new DatagramCable(pair.CablesToB[0].At, pair.SocketOfB);
        using var toA = new DatagramCable(pair.CablesToA[0].At, pair.SocketOfA);
        var (number, link) = (0, pair.ToB(Die0));
        pair.B.Send(pair.ToA(Die0), NumberedFrames.Word(1));
        await pair.AtA.WaitForFramesAsync(link, 1);

        // A report that is sent while the path is unconfirmed waits in the frozen stream, so each round sends another.
        pair.CablesToB[0].Freeze();
        pair.CablesToA[0].Freeze();
        await Until.SoAsync(() =>
        {
            pair.A.Send(link, NumberedFrames.Beat(0));
            pair.B.Send(pair.ToA(Die0), NumberedFrames.Beat(0) with { AckHighest = (ulong)number });
            pair.A.Send(link, NumberedFrames.Word(++number));
            return pair.AtB.Frames(pair.ToA(Die0)).Any(frame => frame.Message is Message.Reporting);
        });
    }

    [Fact]
    public async Task UrgentFrame_WhoseDatagramIsLost_ArrivesOnTheStream()
    {
        await using var pair = NewPair();
        await pair.StartAsync();
        using var toB = new DatagramCable(pair.CablesToB[0].At, pair.SocketOfB);
        using var toA = new DatagramCable(pair.CablesToA[0].At, pair.SocketOfA);
        await BeatUntilAsync(pair, () => Lane(pair).IsProven);

        toB.IsCut = true;
        pair.A.Send(pair.ToB(Die0), NumberedFrames.Word(1_000_000));

        await BeatUntilAsync(pair, () => pair.AtB.Frames(pair.ToA(Die0)).Any(frame => frame.Sequence == 1_000_000));
    }

    private static BeatLane Lane(GrpcPair pair) => pair.TransportA.BeatsOf(pair.ToB(Die0));

    private static GrpcPair NewPair(bool isSigned = false) =>
        new()
        {
            IsSigned = isSigned,
            HasHeartbeatSockets = true,
            Options = GrpcPair.Quick with
            {
                Clock = static () => MonotonicClock.Now,
                BeatHeardFor = TimeSpan.FromMilliseconds(200),
            },
        };

    /// <summary>Both say beats, as the core does, only faster.</summary>
    private static async Task BeatUntilAsync(GrpcPair pair, Func<bool> isSo)
    {
        var number = 0;
        await Until.SoAsync(() =>
        {
            pair.A.Send(pair.ToB(Die0), NumberedFrames.Beat(++number));
            pair.B.Send(pair.ToA(Die0), NumberedFrames.Beat(number) with { AckHighest = (ulong)number });
            return isSo();
        });
    }
}
