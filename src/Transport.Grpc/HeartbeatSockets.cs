using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>The doors of all DIEs, and whose key is whose.</summary>
internal sealed class HeartbeatSockets(GrpcTransportOptions options, ILogger log) : IDisposable
{
    private readonly ConcurrentDictionary<ulong, Func<Beat, ValueTask>> takers = [];
    private HeartbeatSocket?[] sockets = [];
    private Thread? reading;
    private volatile bool isClosed;

    /// <summary>How long heartbeats are collected into one batch.</summary>
    public TimeSpan Gather { get; set; } = options.BeatsGather;

    /// <summary>Opens those that can be opened, and begins to read.</summary>
    public void Open()
    {
        if (reading is not null)
        {
            return;
        }

        sockets = [.. options.HeartbeatSockets.Select(Open)];
        if (sockets.Any(socket => socket is not null))
        {
            reading = new Thread(Read) { Name = "beats", IsBackground = true };
            reading.Start();
        }
    }

    /// <summary>The door of a DIE; null: its beats take the streams.</summary>
    public HeartbeatSocket? Of(Die die) => die.Value < sockets.Length ? sockets[die.Value] : null;

    /// <summary>What a link's peer is to put into its datagrams; 0: none are taken.</summary>
    public ulong KeyFor(GrpcLink link) => KeyFor(link.Id.Die, link.Beats, link.TakeBeat);

    /// <summary>What datagrams of a lane are to have in them; 0: none are taken.</summary>
    /// <param name="taker">Told of each that has it, one after the other, and waited for.</param>
    public ulong KeyFor(Die die, BeatLane lane, Func<Beat, ValueTask> taker)
    {
        if (Of(die) is null)
        {
            return 0;
        }

        takers[lane.Key] = taker;
        return lane.Key;
    }

    /// <summary>The link has ended; its key means nothing any more.</summary>
    public void Forget(GrpcLink link) => takers.TryRemove(link.Beats.Key, out _);

    /// <summary>The transport has ended; the sockets stay open for the next one.</summary>
    public void ForgetAll() => takers.Clear();

    /// <summary>Nothing arrives after this has returned.</summary>
    public void Dispose()
    {
        isClosed = true;
        foreach (var socket in sockets)
        {
            socket?.Dispose();
        }

        reading?.Join();
    }

    private HeartbeatSocket? Open(IPEndPoint at, int die)
    {
        if (HeartbeatSocket.TryOpen(at, out var socket, out var reason))
        {
            socket.Authenticator = options.Keys is { } keys ? new(keys, new Die(die), log) : null;
            return socket;
        }

        log.NoHeartbeatSocket(at, reason);
        return null;
    }

    private void Read()
    {
        var open = sockets.OfType<HeartbeatSocket>().ToArray();
        var ready = new List<Socket>();
        var buffer = new byte[HeartbeatSocket.BytesMax];
        var beats = new List<Beat>();
        while (!isClosed)
        {
            try
            {
                ready.Clear();
                ready.AddRange(open.Select(socket => socket.Incoming));
                Socket.Select(ready, null, null, Timeout.Infinite);

                // Also before the pause, which a waiting kernel should not pay for.
                TakeAll();
                Thread.Sleep(Gather);
                TakeAll();
            }
            catch (SocketException)
            {
                // A door has a fault: they are asked again, and not at full speed.
                Thread.Sleep(Gather);
            }
            catch (ObjectDisposedException)
            {
                return;
            }

            // Only now, one right after the other: the first one wakes whoever takes them, and finds the others there.
            foreach (var beat in beats)
            {
                HandUp(beat);
            }

            beats.Clear();
        }

        void TakeAll()
        {
            foreach (var socket in open)
            {
                socket.TakeAll(buffer, beats, options.KernelDatagrams);
            }
        }
    }

    /// <summary>Waits while the one who takes it does.</summary>
    private void HandUp(Beat beat)
    {
        if (takers.TryGetValue(beat.Key, out var taker))
        {
            var taking = taker(beat);
            if (!taking.IsCompletedSuccessfully)
            {
                Task.WhenAny(taking.AsTask()).Wait();
            }
        }
    }
}
