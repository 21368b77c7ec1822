using System.Net.Sockets;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>Uses an existing xalarmd, as sentry_msg_monitor does. It hides its clients, so it counts as one subscriber to everything.</summary>
internal sealed class AlarmClient(string directory, AlarmHub hub, ILogger log) : AlarmEndpoint(directory, log)
{
    // xalarmd drops a client that sends nothing, and would switch on any event listed here.
    private static readonly byte[] Registration = """{ "action": "register_events", "event_ids": [ ] }"""u8.ToArray();

    protected override async Task RunOnceAsync(CancellationToken stop)
    {
        using var alarms = NewSocket(SocketType.Stream);
        using var reports = NewSocket(SocketType.Dgram);
        try
        {
            await alarms.ConnectAsync(new UnixDomainSocketEndPoint(AlarmPath), stop);
            await reports.ConnectAsync(new UnixDomainSocketEndPoint(ReportPath), stop);
        }
        catch (SocketException error)
            when (error.SocketErrorCode is SocketError.AddressNotAvailable or SocketError.ConnectionRefused)
        {
            throw new IOException("xalarmd is not running; start it, or use --xalarm to replace it", error);
        }

        await alarms.SendAsync(Registration, stop);
        var peer = new AlarmPeer(PeerIdentity.Of(alarms), Log) { IsRegistered = true };
        foreach (var id in AlarmPeer.Blocking)
        {
            peer.Learn(id, true);
        }

        hub.Add(peer);
        try
        {
            Ready("client");
            await RaceAsync(end => [peer.WriteAsync(reports, end), ReceiveAsync(alarms, peer, end)], stop);
        }
        finally
        {
            hub.Remove(peer);
        }
    }

    private async Task ReceiveAsync(Socket alarms, AlarmPeer peer, CancellationToken stop)
    {
        using var stream = new NetworkStream(alarms);
        var frame = new byte[AlarmFrame.Length];
        while (await stream.ReadAtLeastAsync(frame, frame.Length, throwOnEndOfStream: false, stop) == frame.Length)
        {
            hub.Receive(
                AlarmFrame.Read(frame) ?? throw new IOException("xalarmd sent an invalid frame"),
                peer.Identity
            );
        }

        throw new IOException("xalarmd closed the connection");
    }
}
