using System.Net;
using System.Net.Sockets;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class KernelExchangeTests
{
    [Fact]
    public void Ack_GoesOnceToEachAddress_HoweverOftenItHasReported()
    {
        using var server = Open();
        using var firstRail = Open();
        using var secondRail = Open();
        var id = new KernelEventId(KnownSite.Agent(1), new(new(7), 1), EventKind.Panic, 1);
        var report = new Report(Known.Report(2, 1, EventKind.Panic), Known.Now, Known.Now + TimeSpan.FromSeconds(35));
        var exchange = new KernelExchange(Datagram(0), new byte[32], report);
        foreach (var sequence in Enumerable.Range(0, 10))
        {
            var sender = (sequence == 0 ? firstRail : secondRail).LocalEndPoint!.Serialize();
            exchange.Take(Datagram(sequence), new ReturnPath(server, sender).Send).ShouldBeTrue();
        }

        exchange.Release(null, hasLog: false, Known.Now);
        exchange.Advance(Known.Now).ShouldBeNull();

        foreach (var rail in new[] { firstRail, secondRail })
        {
            var buffer = new byte[2048];
            KernelDatagram.Parse(buffer.AsSpan(0, rail.Receive(buffer)))!.Type.ShouldBe(DatagramType.Ack);
            rail.Available.ShouldBe(0);
        }

        KernelDatagram Datagram(int sequence) =>
            new(DatagramType.Report, id, Known.Node(2), sequence, true, 35_000, 35_000, "");
    }

    private static Socket Open()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp)
        {
            ReceiveTimeout = 10_000,
        };
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }
}
