using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>Reads the heartbeat sockets of all rails, and dispatches each datagram to a link by its key.</summary>
internal sealed class HeartbeatSockets(GrpcTransportOptions options, ILogger log) : IDisposable
{
    private readonly ConcurrentDictionary<ulong, Func<Beat, ValueTask>> takers = [];
    private HeartbeatSocket?[] sockets = [];
    private Thread? reading;
    private volatile bool isClosed;

    /// <summary>How long heartbeats are collected into one batch.</summary>
    public TimeSpan Gather { get; set; } = options.BeatsGather;

    /// <summary>Opens the sockets that can be bound, and starts the reader thread.</summary>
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

    /// <summary>Returns null if the rail has no socket, so that its heartbeats use the streams.</summary>
    public HeartbeatSocket? Of(Die die) => die.Value < sockets.Length ? sockets[die.Value] : null;

    /// <summary>Registers the link and returns the key for its peer's datagrams, or 0 if the rail has no socket.</summary>
    public ulong KeyFor(GrpcLink link) => KeyFor(link.Id.Die, link.Beats, link.TakeBeat);

    /// <summary>Registers the lane and returns its key, or 0 if the rail has no socket.</summary>
    /// <param name="taker">Called and awaited for each datagram with that key, one at a time.</param>
    public ulong KeyFor(Die die, BeatLane lane, Func<Beat, ValueTask> taker)
    {
        if (Of(die) is null)
        {
            return 0;
        }

        takers[lane.Key] = taker;
        return lane.Key;
    }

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

                // Read before the pause too, so that it does not delay a panicked kernel that waits for its ack.
                TakeAll();
                Thread.Sleep(Gather);
                TakeAll();
            }
            catch (SocketException)
            {
                // Retry after a socket error, but not in a tight loop.
                Thread.Sleep(Gather);
            }
            catch (ObjectDisposedException)
            {
                return;
            }

            // Deliver the batch all at once, so that the consumer wakes only once for it.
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

    /// <summary>Blocks while the consumer does.</summary>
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
