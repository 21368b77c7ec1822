using System.Collections.Immutable;
using System.Net.Sockets;
using System.Text.Json;
using System.Threading.Channels;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Sources;

/// <summary>One receiver of alarms: its own send queue, and which events it is expected to ack. Thread-safe.</summary>
internal sealed class AlarmPeer
{
    public const int QueueFramesMax = 1024;
    private const int RegistrationBytesMax = 1024;

    private readonly Channel<byte[]> queue;
    private ImmutableDictionary<AlarmId, bool> acks = ImmutableDictionary<AlarmId, bool>.Empty;
    private long dropped;

    public AlarmPeer(PeerIdentity identity, ILogger log)
    {
        Identity = identity;

        // Dropping the oldest makes all stuck peers share the same frames, which bounds memory.
        queue = Channel.CreateBounded<byte[]>(
            new BoundedChannelOptions(QueueFramesMax) { FullMode = BoundedChannelFullMode.DropOldest },
            _ =>
            {
                var count = Interlocked.Increment(ref dropped);
                if (long.IsPow2(count))
                {
                    SentryLog.Slow(log, identity.Process, count);
                }
            }
        );
    }

    /// <summary>The events that take an ack.</summary>
    public static ImmutableArray<AlarmId> Blocking { get; } =
    [AlarmId.PowerOff, AlarmId.OutOfMemory, AlarmId.Panic, AlarmId.KernelReboot];

    public PeerIdentity Identity { get; }

    /// <summary>Frames that wait to be written to it.</summary>
    public int Queued => queue.Reader.Count;

    /// <summary>It has had time to register. The Python client never does.</summary>
    public bool IsSettled { get; set; }

    /// <summary>It has said which events it acks.</summary>
    public bool IsRegistered { get; set; }

    /// <summary>Whether it acks these events; null if it has neither registered nor shown it.</summary>
    public bool? Acks(AlarmId id) => acks.TryGetValue(id, out var known) ? known : null;

    public void Learn(AlarmId id, bool isAcking) =>
        ImmutableInterlocked.Update(ref acks, known => known.SetItem(id, isAcking));

    /// <summary>Never blocks.</summary>
    public void Send(byte[] frame) => queue.Writer.TryWrite(frame);

    public async Task WriteAsync(Socket socket, CancellationToken stop)
    {
        await foreach (var frame in queue.Reader.ReadAllAsync(stop))
        {
            for (var sent = 0; sent < frame.Length; )
            {
                sent += await socket.SendAsync(frame.AsMemory(sent), stop);
            }
        }
    }

    /// <summary>Reads registrations until the peer disconnects. Anything else is discarded, as xalarmd does.</summary>
    public async Task ReadAsync(Socket socket, Action changed, CancellationToken stop)
    {
        var buffer = new byte[RegistrationBytesMax];
        var length = 0;
        while (await socket.ReceiveAsync(buffer.AsMemory(length), stop) is > 0 and var count)
        {
            length += count;
            while (Register(buffer.AsSpan(0, length)) is > 0 and var used)
            {
                buffer.AsSpan(used..length).CopyTo(buffer);
                length -= used;
                changed();
            }

            length %= buffer.Length;
        }
    }

    /// <returns>The bytes used; 0 if the message is incomplete.</returns>
    private int Register(ReadOnlySpan<byte> bytes)
    {
        try
        {
            var reader = new Utf8JsonReader(bytes, isFinalBlock: false, default);
            if (!JsonElement.TryParseValue(ref reader, out var message))
            {
                return 0;
            }

            var action = message.Value.GetProperty("action").GetString();
            var ids = message
                .Value.GetProperty("event_ids")
                .EnumerateArray()
                .Select(id => (AlarmId)id.GetInt32())
                .ToList();
            foreach (var id in action is "register_events" or "unregister_events" ? Blocking : [])
            {
                IsRegistered = true;
                Learn(id, ids.Contains(id) ? action == "register_events" : Acks(id) == true);
            }

            return (int)reader.BytesConsumed;
        }
        catch (Exception error)
            when (error is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            return bytes.Length;
        }
    }
}
