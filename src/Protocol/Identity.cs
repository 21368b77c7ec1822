using System.Globalization;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A Raft term. It is persisted before it is used in a message. 0 means none yet.</summary>
public readonly record struct Term(long Value) : IComparable<Term>
{
    /// <inheritdoc />
    public int CompareTo(Term other) => Value.CompareTo(other.Value);

    /// <inheritdoc />
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>The position of an entry in the replicated log, from 1. 0 is the position before the first entry.</summary>
public readonly record struct LogIndex(long Value) : IComparable<LogIndex>
{
    public LogIndex Next => new(Value + 1);

    public LogIndex Previous => new(Value - 1);

    /// <inheritdoc />
    public int CompareTo(LogIndex other) => Value.CompareTo(other.Value);

    public static LogIndex Min(LogIndex left, LogIndex right) => new(Math.Min(left.Value, right.Value));

    public static LogIndex Max(LogIndex left, LogIndex right) => new(Math.Max(left.Value, right.Value));

    /// <inheritdoc />
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>One boot of one machine: the kernel's random boot id. Zero: unknown.</summary>
public readonly record struct BootId(UInt128 Value)
{
    /// <summary>First 8 of 32 hex digits: enough to tell boots apart in a log line.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture)[..8];
}

/// <summary>128 random bits that are created with a ledger. A wiped disk gets a new id, so it cannot pass for the voter that it was
/// (B2).</summary>
public readonly record struct DiskId(UInt128 Value)
{
    /// <summary>No disk is known.</summary>
    public bool IsNone => Value == UInt128.Zero;

    /// <summary>First 8 of 32 hex digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture)[..8];
}

/// <summary>128 random bits made at a cluster's first start. Zero: knows no cluster yet.</summary>
public readonly record struct ClusterId(UInt128 Value)
{
    // Setting bit 1 keeps the id from being zero when bit 0 is cleared.
    internal static ClusterId New(UInt128 random, bool isOrdered) =>
        new(isOrdered ? (random | 2) & ~UInt128.One : random | 1);

    /// <summary>The lowest bit is clear if an operator ordered the bootstrap, as when voters were missing. Two such bootstraps can
    /// compete (B3), so this id then becomes part of the <see cref="Lineage"/>, which keeps their Raft traffic apart.</summary>
    public bool IsOrdered => !IsNone && (Value & 1) == 0;

    /// <summary>True for a disk that has not joined any cluster.</summary>
    public bool IsNone => Value == UInt128.Zero;

    /// <summary>First 8 of 32 hex digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture)[..8];
}

/// <summary>One boot of a node, identified by its boot id and its boot counter (protocol.md 2).</summary>
/// <param name="Id">The kernel's boot id, or zero if only the counter is known, as in a sysSentry record.</param>
/// <param name="Counter">From 1 to 999, and one more than in the previous boot with this disk. 0 if something other than <c>rasd</c> armed
/// the kernel.</param>
public readonly record struct BootIdentity(BootId Id, int Counter)
{
    /// <summary>After this, the counter wraps to 1.</summary>
    public const int CounterMax = 999;

    /// <summary>We assume that no node boots more often than this without being registered in between.</summary>
    private const int BootsUnseenMax = 8;

    /// <summary>This is the given boot, or has no boot id and the same counter. Unlike in <see cref="IsOnlyCounterOf"/>, two counters of 0
    /// match.</summary>
    internal bool Means(BootIdentity boot) => this == boot || (Id == default && Counter == boot.Counter);

    /// <summary>This has no boot id, and its counter is known and equals that of the given boot (F2).</summary>
    internal bool IsOnlyCounterOf(BootIdentity boot) => Id == default && Counter != 0 && Counter == boot.Counter;

    /// <summary>Whether this boot came before the other, judging by their counters. False if either counter is unknown. Counters wrap, so
    /// 998 is before 2. They also restart with a new disk, so 500 is before 1.</summary>
    public bool IsBefore(BootIdentity other) =>
        Counter != 0
        && other.Counter != 0
        && (
            IsAfterCounterReset(other.Counter)
            || (!other.IsAfterCounterReset(Counter) && BootsTo(other.Counter) is >= 1 and < CounterMax / 2)
        );

    /// <summary>Whether the same machine could plausibly have this counter: it is within a few boots of ours, or looks like a restart from
    /// 1. Any other counter in a report is ignored, because another program may have set the timeout that carries it (F2).</summary>
    internal bool IsNear(int bootCounter) => IsOfOneCount(bootCounter) || IsAfterCounterReset(bootCounter);

    private int BootsTo(int bootCounter) => (bootCounter - Counter + CounterMax) % CounterMax;

    /// <summary>The counter is within a few boots of ours, in either direction, so both can come from the same disk.</summary>
    private bool IsOfOneCount(int bootCounter) =>
        BootsTo(bootCounter) is <= BootsUnseenMax or >= CounterMax - BootsUnseenMax;

    // A new disk restarts the counter at 1, so a small counter that is far from ours suggests a new disk. If our own counter is small too,
    // the restart cannot be detected (protocol.md 13).
    private bool IsAfterCounterReset(int bootCounter) =>
        bootCounter is >= 1 and <= BootsUnseenMax && !IsOfOneCount(bootCounter);

    /// <inheritdoc />
    public override string ToString() => $"{Id}/{Counter}";
}

/// <summary>A voting member of the control group. The same node with another disk is not the same voter (B2).</summary>
public readonly record struct Voter(NodeId Node, DiskId Disk);

/// <summary>An incident, by the log index of its <c>Opened</c> entry.</summary>
public readonly record struct IncidentId(LogIndex Index) : IComparable<IncidentId>
{
    /// <inheritdoc />
    public int CompareTo(IncidentId other) => Index.CompareTo(other.Index);

    /// <summary>As operators write it: the bare number.</summary>
    public override string ToString() => Index.ToString();
}

/// <summary>Identifies one write to disk. Writes complete in the order of their tickets.</summary>
public readonly record struct Ticket(long Value) : IComparable<Ticket>
{
    /// <inheritdoc />
    public int CompareTo(Ticket other) => Value.CompareTo(other.Value);
}
