using System.Net.Sockets;
using ClusterRas.Files;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>Serves the xalarm sockets in place of xalarmd.</summary>
internal sealed class AlarmServer(string directory, AlarmHub hub, ILogger log) : AlarmEndpoint(directory, log)
{
    public const int ClientsMax = 256;
    private static readonly TimeSpan RegistersWithin = TimeSpan.FromMilliseconds(500);

    protected override async Task RunOnceAsync(CancellationToken stop)
    {
        if (!Directory.Exists(SocketDirectory))
        {
            CreateDirectory();
        }

        // The datagram socket first: its owner does not notice the probe.
        EnsureUnused(ReportPath, SocketType.Dgram);
        EnsureUnused(AlarmPath, SocketType.Stream);
        using var exclusive = File.Open(
            Path.Combine(SocketDirectory, "rasd.lock"),
            FileMode.OpenOrCreate,
            FileAccess.Write,
            FileShare.None
        );
        using var reports = NewSocket(SocketType.Dgram);
        using var listener = NewSocket(SocketType.Stream);
        PeerIdentity.Enable(reports);
        Bind(reports, ReportPath);
        Bind(listener, AlarmPath);
        Ready("server");
        await RaceAsync(end => [WatchAsync(end), AcceptAsync(listener, end), ReceiveAsync(reports, end)], stop);
    }

    private static void EnsureUnused(string path, SocketType type)
    {
        if (FileIdentity.Of(path, out _) is not { } found)
        {
            return;
        }

        if (found.Type != FileType.Socket)
        {
            throw new IOException($"{path} is not a socket; move it away");
        }

        using var probe = NewSocket(type);
        probe.Blocking = false;
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(path));
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return;
        }

        throw new IOException(
            "another process serves them; stop and mask xalarmd.socket and xalarmd, or use --xalarm-client"
        );
    }

    // Bound under another name, because disposing a socket unlinks its path. That may be xalarmd's by then, and otherwise the file
    // must stay, to keep the permissions for the next process.
    private void Bind(Socket socket, string path)
    {
        var temporary = path + ".rasd";
        File.Delete(temporary);
        socket.Bind(new UnixDomainSocketEndPoint(temporary));
        SocketAccess.SetDefault(temporary);
        try
        {
            if (File.Exists(path))
            {
                SocketAccess.Read(path).Apply(temporary);
            }
        }
        catch (IOException error)
        {
            SentryLog.AccessLost(Log, path, error.Message);
        }

        if (socket.SocketType == SocketType.Stream)
        {
            socket.Listen(ClientsMax);
        }

        File.Move(temporary, path, overwrite: true);
    }

    private void CreateDirectory()
    {
        Directory.CreateDirectory(SocketDirectory);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(SocketDirectory, (UnixFileMode)Convert.ToInt32("755", 8));
        }
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        var ours = Identities();
        while (Identities() == ours)
        {
            await Task.Delay(RetryEvery, stop);
        }

        throw new IOException("they were removed or replaced");

        (FileIdentity?, FileIdentity?) Identities() =>
            (FileIdentity.Of(AlarmPath, out _), FileIdentity.Of(ReportPath, out _));
    }

    private async Task AcceptAsync(Socket listener, CancellationToken stop)
    {
        while (true)
        {
            var socket = await listener.AcceptAsync(stop);
            var peer = new AlarmPeer(PeerIdentity.Of(socket), Log);
            if (hub.Peers.Count >= ClientsMax)
            {
                SentryLog.Refused(Log, peer.Identity.Process, $"{ClientsMax} clients are already connected");
                socket.Dispose();
                continue;
            }

            hub.Add(peer);
            _ = Task.Run(() => ServeAsync(socket, peer, stop), CancellationToken.None);
        }
    }

    private async Task ServeAsync(Socket socket, AlarmPeer peer, CancellationToken stop)
    {
        var serving = RaceAsync(end => [peer.WriteAsync(socket, end), peer.ReadAsync(socket, hub.Touch, end)], stop);
        await serving.WaitAsync(RegistersWithin, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        peer.IsSettled = !serving.IsCompleted;
        hub.Touch();

        // However the connection ends, only this client is affected.
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        hub.Remove(peer);
        socket.Dispose();
    }

    private async Task ReceiveAsync(Socket reports, CancellationToken stop)
    {
        while (true)
        {
            // Socket cannot return credentials, so it only waits. Yielding lets the writers run during a flood.
            var frame = new byte[AlarmFrame.Length];
            await reports
                .ReceiveAsync(frame.AsMemory(0, 1), SocketFlags.Peek, stop)
                .AsTask()
                .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var length = Math.Max(0, PeerIdentity.Receive(reports, frame, out var sender));

            // Alarm 1128 would make every libxalarm client disconnect.
            if (AlarmFrame.Read(frame.AsSpan(0, length)) is { Id: not AlarmId.SentryDown } alarm)
            {
                hub.Receive(alarm, sender);
                hub.Broadcast(frame);
            }
            else
            {
                SentryLog.Refused(
                    Log,
                    sender.Process,
                    $"invalid report of {length} bytes; expected {AlarmFrame.Length} bytes with id 1001-1127, level 1-5 and type 0-2"
                );
            }
        }
    }
}
