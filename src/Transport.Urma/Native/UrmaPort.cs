using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Transport.Urma.Native;

/// <summary>Receives a port's events on the port's own thread, and must not block.</summary>
internal interface IUrmaPortOwner
{
    /// <summary>A message has arrived. It occupies its receive slot until <see cref="UrmaPort.Repost"/>.</summary>
    void Arrived(UrmaPort port, int slot, int length, Eid from, uint fromJetty);

    /// <summary>An unreadable message has arrived. Its sender may believe that it was delivered.</summary>
    void Poisoned(UrmaPort port, Eid from, UrmaStatus status) { }

    /// <summary>A send is over; its slot is free again.</summary>
    void Sent(UrmaPort port, object owner, uint tag, UrmaStatus status);

    /// <summary>Send slots are free after there were none.</summary>
    void SlotsFree(UrmaPort port);

    /// <summary>Called several times a second.</summary>
    void Tick(UrmaPort port);

    /// <summary>The device is gone, its port is down, or the jetty is in error. The port is unusable from now on.</summary>
    void Lost(UrmaPort port, string reason);
}

/// <summary>One address of one device: its jetty, its buffers, and the thread that waits for completions.</summary>
/// <remarks>
/// All memory that the device accesses is native, so it never moves. A receive buffer is reposted by the slot in its completion record,
/// never by sender, because all senders share one FIFO queue.
/// </remarks>
internal sealed unsafe partial class UrmaPort : IDisposable
{
    /// <summary>The size of a slot, which is also the largest message.</summary>
    public const int SlotBytes = 4096;

    private const int RecordsATurn = 32;
    private const int WaitMs = 100;
    private const int WaitUnarmedMs = 1;
    private const int Interrupted = 4;
    private const byte RnrTimer = 17;
    private const byte RnrRetry = 7;
    private const byte ErrTimeout = 17;
    private const byte PortTypeBit = 1 << UrmaNative.CompactTransportPath;
    private static readonly TimeSpan DrainWithin = TimeSpan.FromMilliseconds(500);
    private static long bytesHeld;

    private readonly IUrmaPortOwner owner;
    private readonly Lock sending = new();
    private readonly int receiveSlots;
    private readonly int sendSlots;
    private readonly byte* memory;
    private readonly nuint memoryBytes;
    private readonly int[] freeSlots;
    private readonly object?[] slotOwners;
    private readonly uint[] slotTags;
    private readonly UrmaTargetHandle?[] slotTargets;
    private readonly Thread completions;
    private readonly Thread? deviceEvents;
    private readonly int kick;
    private readonly UrmaContextHandle context;
    private UrmaEventChannelHandle? channel;
    private UrmaCompletionQueueHandle? sent;
    private UrmaCompletionQueueHandle? received;
    private UrmaReceiveQueueHandle? receives;
    private UrmaJettyHandle? jetty;
    private UrmaSegmentHandle? segment;
    private int freeCount;
    private volatile bool isStarved;
    private volatile bool isEnding;
    private int isClosed;

    private UrmaPort(IUrmaPortOwner owner, UrmaContextHandle context, Die die, Eid eid, int receiveSlots, int sendSlots)
    {
        this.owner = owner;
        this.context = context;
        this.receiveSlots = receiveSlots;
        this.sendSlots = sendSlots;
        Eid = eid;
        memoryBytes = (nuint)(receiveSlots + sendSlots) * SlotBytes;
        memory = (byte*)NativeMemory.AlignedAlloc(memoryBytes, SlotBytes);
        NativeMemory.Clear(memory, memoryBytes);
        Interlocked.Add(ref bytesHeld, (long)memoryBytes);
        freeSlots = [.. Enumerable.Range(0, sendSlots)];
        freeCount = sendSlots;
        slotOwners = new object?[sendSlots];
        slotTags = new uint[sendSlots];
        slotTargets = new UrmaTargetHandle?[sendSlots];
        kick = UrmaNative.EventFd(0, 0x80000);
        completions = new Thread(Complete) { IsBackground = true, Name = $"urma {die}" };
        deviceEvents =
            context.AsyncDescriptor < 0
                ? null
                : new Thread(WatchDevice) { IsBackground = true, Name = $"urma {die} device" };
    }

    public Eid Eid { get; }

    /// <summary>There is no adapter behind it: the library or its device is a test double.</summary>
    public bool IsSimulated { get; private init; }

    /// <summary>For logs: the library, and whether it or its device is simulated.</summary>
    public required string Through { get; init; }

    /// <summary>The most messages that can wait unread.</summary>
    public int ReceiveSlots => receiveSlots;

    /// <summary>When the receive queue was last seen empty, by <see cref="MonotonicClock"/>. Use it only on the port's thread.</summary>
    /// <remarks>Completion records have no timestamp, so this is the only lower bound on a message's arrival time.</remarks>
    public Instant EmptyAt { get; private set; } = MonotonicClock.Now;

    /// <summary>When the port began to receive, by <see cref="MonotonicClock"/>.</summary>
    public Instant OpenedAt { get; private set; }

    /// <summary>Native memory of all ports of this process.</summary>
    public static long BytesHeld => Interlocked.Read(ref bytesHeld);

    /// <summary>Creates the queues, jetty and buffers, and starts receiving.</summary>
    /// <returns>Null with a one-line reason on failure.</returns>
    public static UrmaPort? TryOpen(
        UrmaLibrary library,
        IUrmaPortOwner owner,
        Die die,
        Eid eid,
        JettyId jettyId,
        int slots,
        [NotNullWhen(false)] out string? reason
    )
    {
        if (!library.TryFind(eid, out var device, out reason))
        {
            return null;
        }

        var priority = Query(library, device, ref slots);
        var pointer = UrmaNative.CreateContext(device.Pointer, device.EidIndex);
        if (pointer == 0)
        {
            reason = $"device {device.Name} cannot be opened (errno {Marshal.GetLastPInvokeError()})";
            return null;
        }

        var port = new UrmaPort(owner, new UrmaContextHandle(pointer), die, eid, slots, slots / 2)
        {
            IsSimulated = device.IsSimulated,
            Through =
                device.IsSimulated && !library.IsSimulated
                    ? $"{library.Name} and its simulated device {device.Name}"
                    : library.Name,
        };
        reason = port.Make(jettyId, priority);
        if (reason is null)
        {
            port.OpenedAt = MonotonicClock.Now;
            port.completions.Start();
            port.deviceEvents?.Start();
            return port;
        }

        reason = $"device {device.Name}: {reason}";
        port.Dispose();
        return null;
    }

    /// <summary>Imports a peer's jetty. This can block for a long time if the peer is down.</summary>
    /// <returns>Null with an errno on failure.</returns>
    public UrmaTargetHandle? TryImport(Eid peer, JettyId jettyId, out int errno)
    {
        var buffer = stackalloc byte[UrmaNative.RemoteJettyBytes];
        NativeMemory.Clear(buffer, UrmaNative.RemoteJettyBytes);
        var remote = (UrmaRemoteJetty*)buffer;
        remote->JettyId.Eid = UrmaEid.From(peer);
        remote->JettyId.Id = (uint)jettyId.Value;
        remote->TransMode = UrmaNative.ReliableMessage;
        remote->Type = UrmaNative.TargetJetty;
        remote->TpType = UrmaNative.CompactTransportPath;
        uint token = 0;
        errno = 0;

        // Hold a reference to the context, because the port may be disposed without waiting for this call.
        if (isEnding || !context.TryKeep())
        {
            return null;
        }

        try
        {
            var pointer = UrmaNative.ImportJetty(context.Pointer, buffer, &token);
            errno = pointer == 0 ? Marshal.GetLastPInvokeError() : 0;
            return pointer == 0 ? null : new UrmaTargetHandle(pointer, context);
        }
        finally
        {
            context.DangerousRelease();
        }
    }

    public ReadOnlySpan<byte> Received(int slot, int length) => new(memory + ((nuint)slot * SlotBytes), length);

    public Span<byte> Sending(int slot) => new(memory + ((nuint)(receiveSlots + slot) * SlotBytes), SlotBytes);

    /// <summary>
    /// Returns a free send slot, or -1 if there is none. <see cref="IUrmaPortOwner.SlotsFree"/> then signals when to retry.
    /// </summary>
    public int TakeSlot()
    {
        lock (sending)
        {
            if (freeCount > 0 && !isEnding)
            {
                return freeSlots[--freeCount];
            }

            isStarved = true;
            return -1;
        }
    }

    /// <summary>Gives a slot back that was not posted.</summary>
    public void GiveBack(int slot)
    {
        LetTargetGo(slot);
        lock (sending)
        {
            slotOwners[slot] = null;
            freeSlots[freeCount++] = slot;
        }
    }

    /// <summary>Sends a slot's contents. The owner gets the completion with this tag.</summary>
    /// <returns>False: nothing was posted, and the slot is still the caller's.</returns>
    public bool Post(int slot, int length, UrmaTargetHandle target, object sender, uint tag)
    {
        // Hold a reference to the target. The link may release it at any time, but the device uses it until the send completes.
        if (!target.TryKeep())
        {
            return false;
        }

        slotTargets[slot] = target;
        var element = new UrmaSge
        {
            Addr = (ulong)(memory + ((nuint)(receiveSlots + slot) * SlotBytes)),
            Len = (uint)length,
            Tseg = segment!.Pointer,
        };
        var request = new UrmaSendRequest
        {
            Opcode = UrmaNative.OpcodeSend,
            Flag = UrmaNative.SendWithRecord,
            Tjetty = target.Pointer,
            UserCtx = (ulong)slot,
        };
        request.Send.Src = new UrmaSg { Sge = &element, NumSge = 1 };
        slotOwners[slot] = sender;
        slotTags[slot] = tag;
        UrmaSendRequest* bad = null;
        return UrmaNative.PostSend(jetty!.Pointer, &request, &bad) == UrmaNative.Success;
    }

    /// <summary>Returns a receive slot to the device.</summary>
    public void Repost(int slot)
    {
        var element = new UrmaSge
        {
            Addr = (ulong)(memory + ((nuint)slot * SlotBytes)),
            Len = SlotBytes,
            Tseg = segment!.Pointer,
        };
        var request = new UrmaReceiveRequest
        {
            Src = new UrmaSg { Sge = &element, NumSge = 1 },
            UserCtx = (ulong)slot,
        };
        UrmaReceiveRequest* bad = null;
        if (!isEnding && UrmaNative.PostReceive(jetty!.Pointer, &request, &bad) != UrmaNative.Success)
        {
            owner.Lost(this, "a receive buffer was refused");
        }
    }

    /// <summary>Waits up to half a second for posted sends, and then releases the device.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref isClosed, 1) != 0)
        {
            return;
        }

        var isRunning = (completions.ThreadState & ThreadState.Unstarted) == 0;
        if (isRunning)
        {
            SpinWait.SpinUntil(() => Volatile.Read(ref freeCount) == sendSlots, DrainWithin);
        }

        isEnding = true;
        BeginError();
        ulong one = 1;
        _ = UrmaNative.Write(kick, &one, sizeof(ulong));
        if (isRunning)
        {
            completions.Join();
            deviceEvents?.Join();
        }

        Release();
    }

    private void LetTargetGo(int slot) => Interlocked.Exchange(ref slotTargets[slot], null)?.DangerousRelease();
}
