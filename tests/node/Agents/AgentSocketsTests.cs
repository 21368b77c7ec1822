using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Node.Agents;
using ClusterRas.Transport;

namespace ClusterRas.Node.Tests;

/// <summary>With the kernel's real sockets, on loopback.</summary>
public sealed class AgentSocketsTests : IDisposable
{
    private readonly Socket sender = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly IPEndPoint address;
    private readonly AgentSockets sockets;

    public AgentSocketsTests()
    {
        sender.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        address = new(IPAddress.Parse("127.0.97.1"), ((IPEndPoint)sender.LocalEndPoint!).Port);
        sockets = new(address, railCount: 1);
    }

    public void Dispose()
    {
        sockets.Dispose();
        sender.Dispose();
    }

    [Theory]
    [InlineData(32768, 19, false)]
    [InlineData(32768, 20, true)]
    [InlineData(32769, 20, false)]
    [InlineData(32769, 21, true)]
    [InlineData(33, 0, true)]
    public void LastTwelvePiecesOfALog_HaveTheirOwnSocket(int length, int index, bool isTail)
    {
        var piece = new byte[200];
        piece[5] = 4;
        BinaryPrimitives.WriteInt32BigEndian(piece.AsSpan(52), index);
        BinaryPrimitives.WriteInt32BigEndian(piece.AsSpan(56), length);

        sender.SendTo(piece, address);

        ReadAll(isTail ? sockets.LogTails : sockets.LogHeads).ShouldBe(1);
    }

    [Fact]
    public void Datagram_IsDatedByItsArrival_AndCanBeAnswered()
    {
        // The kernel turns timestamps on a moment after the first socket has asked for them.
        var isDatedEarly = SpinWait.SpinUntil(
            () =>
            {
                var before = MonotonicClock.Now;
                sender.SendTo("RAH"u8.ToArray(), address);
                sockets.Heartbeats.Socket.Poll(TimeSpan.FromSeconds(10), SelectMode.SelectRead).ShouldBeTrue();
                var readFrom = MonotonicClock.Now + TimeSpan.FromMilliseconds(20);
                SpinWait.SpinUntil(() => MonotonicClock.Now > readFrom);
                sockets.Heartbeats.Read().ShouldBe(1);
                var at = sockets.Heartbeats.ArrivalOf(0);
                return at >= before - TimeSpan.FromMilliseconds(1) && at < readFrom;
            },
            TimeSpan.FromSeconds(30)
        );

        isDatedEarly.ShouldBeTrue();
        sockets.Heartbeats[0].ToArray().ShouldBe("RAH"u8.ToArray());
        address.Create(sockets.Heartbeats.SenderOf(0)).ShouldBe(sender.LocalEndPoint);
    }

    [Fact]
    public void Reader_SaysWhenMoreIsWaiting()
    {
        for (var count = 0; count < 70; count++)
        {
            sender.SendTo(new byte[100], address);
        }

        (ReadAll(sockets.Reports), sockets.Reports.IsBehind).ShouldBe((64, true));
        (ReadAll(sockets.Reports), sockets.Reports.IsBehind).ShouldBe((6, false));
    }

    private static int ReadAll(DatagramReader reader)
    {
        reader.Socket.Poll(TimeSpan.FromSeconds(10), SelectMode.SelectRead).ShouldBeTrue();
        return reader.Read();
    }
}
