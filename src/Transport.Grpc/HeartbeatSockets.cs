using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Transport.Grpc;

/// <summary>Reads the heartbeat sockets of all rails, and dispatches each datagram to a link by its key.</summary>
internal sealed class HeartbeatSockets(GrpcTransportOptions options, ILogger log) : IDisposable
{
    private readonly ConcurrentDictionary<ulong, Func<Beat, ValueTask>> takers = [];
    private readonly ConcurrentDictionary<ulong, GrpcLink> links = [];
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
    public ulong KeyFor(GrpcLink link)
    {
        links[link.Beats.Key] = link;
        return KeyFor(link.Id.Die, link.Beats, link.TakeBeat);
    }

    /// <summary>The headers for a new connection's frame stream. They have a key if the rail can receive urgent frames.</summary>
    public Metadata NewOffer(Die die) => Of(die)?.Urgent is null ? [] : FrameCipher.NewOffer();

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

    public void Forget(GrpcLink link)
    {
        takers.TryRemove(link.Beats.Key, out _);
        links.TryRemove(link.Beats.Key, out _);
    }

    /// <summary>The transport has ended; the sockets stay open for the next one.</summary>
    public void ForgetAll()
    {
        takers.Clear();
        links.Clear();
    }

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

    /// <summary>Delivers heartbeats in batches, so that the consumer wakes once for many, and urgent frames at once.</summary>
    private void Read()
    {
        var open = sockets.OfType<HeartbeatSocket>().ToArray();
        Socket[] urgent = [.. open.Select(socket => socket.Urgent).OfType<Socket>()];
        Socket[] all = [.. urgent, .. open.Select(socket => socket.Incoming)];
        var ready = new List<Socket>();
        var buffer = new byte[HeartbeatSocket.BytesMax];
        var beats = new List<Beat>();
        UrgentFrameReceiver frames = HandUp;
        long? gatheringSince = null;
        while (!isClosed)
        {
            try
            {
                var left = gatheringSince is { } since ? Gather - Stopwatch.GetElapsedTime(since) : (TimeSpan?)null;
                if (left <= TimeSpan.Zero)
                {
                    Array.ForEach(open, socket => Take(socket, socket.Incoming));
                    beats.ForEach(HandUp);
                    beats.Clear();
                    gatheringSince = null;
                    continue;
                }

                ready.Clear();
                ready.AddRange(left is null ? all : urgent);
                Wait(ready, left);
                foreach (var socket in open)
                {
                    if (socket.Urgent is { } first && ready.Contains(first))
                    {
                        Take(socket, first);
                    }

                    if (ready.Contains(socket.Incoming))
                    {
                        Take(socket, socket.Incoming);
                        gatheringSince = Stopwatch.GetTimestamp();
                    }
                }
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
        }

        void Take(HeartbeatSocket socket, Socket from) =>
            socket.TakeAll(from, buffer, beats, frames, options.KernelDatagrams);
    }

    /// <summary>Leaves the readable sockets in the list.</summary>
    /// <param name="timeout">Null: none.</param>
    private static void Wait(List<Socket> ready, TimeSpan? timeout)
    {
        var ms = timeout is { } left ? (int)Math.Ceiling(left.TotalMilliseconds) : Timeout.Infinite;
        if (ready.Count == 0)
        {
            Thread.Sleep(ms);
        }
        else
        {
            Socket.Select(ready, null, null, TimeSpan.FromMilliseconds(ms));
        }
    }

    /// <summary>Blocks while the consumer does.</summary>
    private static void Await(ValueTask taking)
    {
        if (!taking.IsCompletedSuccessfully)
        {
            Task.WhenAny(taking.AsTask()).Wait();
        }
    }

    private void HandUp(Beat beat)
    {
        if (takers.TryGetValue(beat.Key, out var taker))
        {
            Await(taker(beat));
        }
    }

    private void HandUp(ulong key, ReadOnlySpan<byte> bytes)
    {
        if (links.TryGetValue(key, out var link))
        {
            Await(link.TakeUrgent(bytes));
        }
    }
}
