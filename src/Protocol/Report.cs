using System.Globalization;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>How a report entered the cluster.</summary>
public enum ReportOrigin
{
    /// <summary>Not set; refused.</summary>
    None = 0,

    /// <summary>A record read from the device file of sysSentry's kernel driver. It cannot be authenticated.</summary>
    Device = 1,

    /// <summary>Sent by a program through the public Events service.</summary>
    Said = 2,

    /// <summary>An operator's drill. It is delivered like a real report, but is always marked as a drill.</summary>
    Drill = 3,

    /// <summary>A signed datagram from the victim's kernel module.</summary>
    KernelModule = 4,

    /// <summary>systemd-logind announced a shutdown of the witness itself.</summary>
    Logind = 5,

    /// <summary>A line in the witness's own kernel log.</summary>
    KernelLog = 6,

    /// <summary>A signed datagram from the victim's crash kernel.</summary>
    CrashKernel = 7,
}

/// <summary>Who waits for the ack. This decides how long before the window's end the ack must be sent (protocol.md 3).</summary>
public enum Waiter
{
    /// <summary>Nobody waits; there is no window.</summary>
    Nobody = 0,

    /// <summary>A sysSentry kernel on another machine. It polls once a second, so the margin is 1,500 ms.</summary>
    StockRemote = 1,

    /// <summary>A sysSentry kernel on the witness's own machine. The margin is 1,000 ms.</summary>
    StockLocal = 2,

    /// <summary>One of our own senders, such as the kernel module. The margin is 150 ms.</summary>
    Ours = 3,
}

/// <summary>Identifies one witness's report. It stays the same when the report is resent, and when the witness's <c>rasd</c>
/// restarts.</summary>
/// <param name="Boot">The witness's boot, so that ids from two boots never collide.</param>
/// <param name="Kind">Part of the id, because events of two kinds can have the same numbers.</param>
/// <param name="High">The msgid of a device record, which its ack must name, or else the upper half of a 128-bit nonce.</param>
/// <param name="Low">The start_send_time of a device record in ns, or else the lower half of the nonce.</param>
public readonly record struct ReportId(
    NodeId Witness,
    BootId Boot,
    ReportOrigin Origin,
    EventKind Kind,
    ulong High,
    ulong Low
)
{
    /// <summary>Computed from the device record alone, so that a restarted <c>rasd</c> gives the same id.</summary>
    public static ReportId ForDevice(NodeId witness, BootId boot, EventKind kind, ulong msgid, ulong startSendTimeNs) =>
        new(witness, boot, ReportOrigin.Device, kind, msgid, startSendTimeNs);

    /// <summary>For reports that are identified by the sender's nonce, which it keeps when it resends.</summary>
    public static ReportId ForNonce(NodeId witness, BootId boot, ReportOrigin origin, EventKind kind, UInt128 nonce) =>
        new(witness, boot, origin, kind, (ulong)(nonce >> 64), (ulong)nonce);

    /// <summary>As in logs: <c>#3:2f0c1a9b:Panic:19.4e20</c>.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Witness}:{Boot}:{Kind}:{High:x}.{Low:x}");
}

/// <summary>The details of an event, which depend on its kind. They are passed on unchanged, even if this release does not know
/// them.</summary>
public closed record EventDetail
{
    /// <summary>The text that a report carries; empty: none.</summary>
    public static string TextOf(EventReport? report) => report?.Detail is Text text ? text.Value : "";

    /// <summary>Out of memory. <c>Sync</c> means that a task waits for pages to be freed.</summary>
    public sealed record OutOfMemory(EquatableArray<int> NumaNodes, bool Sync, int TimeoutMs, int Reason) : EventDetail;

    /// <summary>A UnifiedBus memory fault, with the kernel's own fields.</summary>
    public sealed record MemoryFault(ulong PhysicalAddress, int MemoryType, bool WithKill, int RawType) : EventDetail;

    /// <summary>UnifiedBus port change.</summary>
    public sealed record LinkChange(int PortId, Cna Cna, bool Up) : EventDetail;

    /// <summary>Free text from the sender, at most 512 characters.</summary>
    public sealed record Text(string Value) : EventDetail;

    /// <summary>A detail from a newer release, as its encoded bytes.</summary>
    public sealed record Unknown(EquatableArray<byte> Bytes) : EventDetail;
}

/// <summary>One witness's report. It contains no clock readings, so it is stored, hashed and sent in the same form on every node.</summary>
/// <param name="VictimEid">The victim's DIE as the witness's kernel gives it, or null if the victim is given by name or CNA.</param>
/// <param name="VictimCna">The victim's CNA as the kernel gives it, if any.</param>
/// <param name="VictimNode">Set if the sender named the victim, or if the victim is the witness. Null if only its address is known.</param>
/// <param name="VictimBoot">The victim's boot id, or zero if the sender does not know it.</param>
/// <param name="BootCounter">The victim's boot counter, which sysSentry carries in the last three digits of the window. 0 if
/// unknown.</param>
/// <param name="WindowMs">The whole window as the sender set it, in ms; null: no window.</param>
public sealed record EventReport(
    ReportId Id,
    Eid? VictimEid,
    Cna? VictimCna,
    NodeId? VictimNode,
    BootId VictimBoot,
    int BootCounter,
    Waiter Waiter,
    long? WindowMs,
    EventDetail? Detail
)
{
    public EventKind Kind => Id.Kind;

    /// <summary>The event did not happen; an operator is testing the whole path.</summary>
    public bool IsDrill => Id.Origin == ReportOrigin.Drill;
}

/// <summary>A report with its times on this node's clock. Between nodes, the times travel as an age and a remaining duration.</summary>
/// <param name="RaisedAt">When the kernel or sender first reported the event.</param>
/// <param name="WindowEnds">The last instant at which somebody waits; null: no window.</param>
/// <param name="AgeIsAtLeast">The witness has rebooted since, so the event happened at <paramref name="RaisedAt"/> or at any time
/// before.</param>
public sealed record Report(EventReport Event, Instant RaisedAt, Instant? WindowEnds, bool AgeIsAtLeast = false)
{
    public ReportId Id => Event.Id;

    /// <summary>How much older the report may be than measured. Its delay on the last link is measured against that link's fastest frame,
    /// which may itself have taken a whole round trip. It is not transmitted.</summary>
    public TimeSpan Doubt { get; init; }

    /// <summary>The first instant after the window, or <see cref="Instant.Never"/> if there is no window.</summary>
    /// <remarks>The kernel times out only when more than the window has passed, so it still accepts an ack at the very end.</remarks>
    public Instant WindowOverAt => WindowEnds?.Next ?? Instant.Never;

    /// <summary>Someone is blocked until the report is answered. A window alone does not show that: an OOM record has one even if no task
    /// waits.</summary>
    internal bool IsWaitedFor => Event.Waiter != Waiter.Nobody && WindowEnds is not null;

    /// <summary>The latest time at which an ack still reaches the waiter (protocol.md 3), or <see cref="Instant.Never"/> if there is no
    /// window.</summary>
    public Instant AckBy =>
        WindowEnds is { } ends
            ? ends
                - (
                    Event.Waiter switch
                    {
                        Waiter.StockRemote => TimeSpan.FromMilliseconds(1500),
                        Waiter.StockLocal => TimeSpan.FromMilliseconds(1000),
                        _ => TimeSpan.FromMilliseconds(150),
                    }
                )
            : Instant.Never;
}
