using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Agents;

/// <summary>Reads a UDP socket in batches, and dates each datagram by its arrival instead of by when it is read. Not thread-safe.</summary>
/// <remarks>The structures are those of 64-bit Linux.</remarks>
internal sealed unsafe partial class DatagramReader
{
    private const int BatchMax = 64;
    private const int DatagramBytesMax = 2048;
    private const int AddressBytesMax = 28;
    private const int SocketLevel = 1;
    private const int TimestampNs = 35;
    private const int MemoryInfo = 55;
    private const int DropsInMemoryInfo = 8;
    private const int DontWait = 0x40;

    private readonly Slot[] slots = GC.AllocateArray<Slot>(BatchMax, pinned: true);
    private readonly MessageHeader[] headers = GC.AllocateArray<MessageHeader>(BatchMax, pinned: true);
    private (Instant Monotonic, long UnixNs) readAt;
    private Instant arrivedAfter;

    public DatagramReader(Socket socket)
    {
        Socket = socket;
        socket.SetRawSocketOption(SocketLevel, TimestampNs, BitConverter.GetBytes(1));
    }

    public Socket Socket { get; }

    /// <summary>Everything that arrived before this has been read.</summary>
    public Instant DrainedAt { get; private set; } = MonotonicClock.Now;

    /// <summary>The last batch was full, so more may be waiting.</summary>
    public bool IsBehind { get; private set; }

    /// <summary>How many datagrams the kernel has dropped because the buffer was full.</summary>
    public uint Dropped
    {
        get
        {
            Span<uint> info = stackalloc uint[DropsInMemoryInfo + 1];
            Socket.GetRawSocketOption(SocketLevel, MemoryInfo, MemoryMarshal.AsBytes(info));
            return info[DropsInMemoryInfo];
        }
    }

    /// <summary>A datagram of the last batch.</summary>
    public ReadOnlySpan<byte> this[int index] =>
        MemoryMarshal.CreateReadOnlySpan(ref slots[index].Bytes[0], (int)headers[index].Length);

    /// <summary>Reads the next batch without waiting, and returns its length.</summary>
    public int Read()
    {
        var startedAt = MonotonicClock.Now;
        fixed (Slot* slot = slots)
        fixed (MessageHeader* header = headers)
        {
            for (var at = 0; at < BatchMax; at++)
            {
                slot[at].Vector = new(slot[at].Bytes, DatagramBytesMax);
                header[at] = new()
                {
                    Address = slot[at].Address,
                    AddressLength = AddressBytesMax,
                    Vectors = &slot[at].Vector,
                    VectorCount = 1,
                    Control = &slot[at].Stamp,
                    ControlLength = (nuint)sizeof(Timestamp),
                };
            }

            var count = Math.Max(0, recvmmsg(Socket.SafeHandle, header, BatchMax, DontWait, 0));
            readAt = (MonotonicClock.Now, (DateTime.UtcNow - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick);
            arrivedAfter = DrainedAt;
            IsBehind = count == BatchMax;
            DrainedAt = IsBehind ? DrainedAt : startedAt;
            return count;
        }
    }

    public Instant ArrivalOf(int index)
    {
        var stamp = slots[index].Stamp;
        if (headers[index].ControlLength == 0 || stamp.Type != TimestampNs)
        {
            return readAt.Monotonic;
        }

        // Bounded, because the kernel stamps by the wall clock, which may have been set since.
        var ageTicks = (readAt.UnixNs - ((stamp.Seconds * 1_000_000_000) + stamp.Nanoseconds)) / 100;
        return readAt.Monotonic - new TimeSpan(Math.Clamp(ageTicks, 0, (readAt.Monotonic - arrivedAfter).Ticks));
    }

    public SocketAddress SenderOf(int index)
    {
        var sender = new SocketAddress(Socket.AddressFamily, (int)headers[index].AddressLength);
        MemoryMarshal.CreateReadOnlySpan(ref slots[index].Address[0], sender.Size).CopyTo(sender.Buffer.Span);
        return sender;
    }

    [LibraryImport("libc")]
    private static partial int recvmmsg(SafeHandle socket, MessageHeader* headers, uint count, int flags, nint timeout);

    // struct iovec.
    private readonly struct Vector(byte* start, nuint length)
    {
        public readonly byte* Start = start;
        public readonly nuint Length = length;
    }

    // struct cmsghdr, followed by a struct timespec.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Timestamp(nuint Length, int Level, int Type, long Seconds, long Nanoseconds);

    [StructLayout(LayoutKind.Sequential)]
    private struct Slot
    {
        public Timestamp Stamp;
        public Vector Vector;
        public fixed byte Bytes[DatagramBytesMax];
        public fixed byte Address[AddressBytesMax];
    }

    // struct mmsghdr.
    [StructLayout(LayoutKind.Sequential)]
    private struct MessageHeader
    {
        public byte* Address;
        public uint AddressLength;
        public Vector* Vectors;
        public nuint VectorCount;
        public Timestamp* Control;
        public nuint ControlLength;
        public long Flags;
        public uint Length;
    }
}
