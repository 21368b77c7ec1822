using System.Globalization;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Election counter; the higher one wins. Persisted before it is spoken. 0: none yet.</summary>
public readonly record struct Term(long Value) : IComparable<Term>
{
    /// <inheritdoc />
    public int CompareTo(Term other) => Value.CompareTo(other.Value);

    /// <inheritdoc />
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>Place of an entry in the replicated log, from 1. 0: before the first.</summary>
public readonly record struct LogIndex(long Value) : IComparable<LogIndex>
{
    /// <summary>The place after this one.</summary>
    public LogIndex Next => new(Value + 1);

    /// <summary>The place before this one.</summary>
    public LogIndex Previous => new(Value - 1);

    /// <inheritdoc />
    public int CompareTo(LogIndex other) => Value.CompareTo(other.Value);

    /// <summary>The earlier one.</summary>
    public static LogIndex Min(LogIndex left, LogIndex right) => new(Math.Min(left.Value, right.Value));

    /// <summary>The later one.</summary>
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

/// <summary>128 random bits made with a database: this disk's history, which a wiped disk cannot claim.</summary>
public readonly record struct DiskId(UInt128 Value)
{
    /// <summary>True where nobody has told of a disk.</summary>
    public bool IsNone => Value == UInt128.Zero;

    /// <summary>First 8 of 32 hex digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture)[..8];
}

/// <summary>128 random bits made at a cluster's first start. Zero: knows no cluster yet.</summary>
public readonly record struct ClusterId(UInt128 Value)
{
    /// <summary>A new one.</summary>
    /// <param name="isOrdered">See <see cref="IsOrdered"/>.</param>
    internal static ClusterId New(UInt128 random, bool isOrdered) =>
        new(isOrdered ? (random | 2) & ~UInt128.One : random | 1);

    /// <summary>An operator had it founded although control nodes were missing: the last bit says so. Of such ones two may be founded at once, which
    /// nodes that were let in by both must tell apart.</summary>
    public bool IsOrdered => !IsNone && (Value & 1) == 0;

    /// <summary>True for a disk that has not joined any cluster.</summary>
    public bool IsNone => Value == UInt128.Zero;

    /// <summary>First 8 of 32 hex digits.</summary>
    public override string ToString() => Value.ToString("x32", CultureInfo.InvariantCulture)[..8];
}

/// <summary>One boot of a node as the cluster speaks of it: boot id and tag.</summary>
/// <param name="Id">The kernel's boot id; zero where only the tag is known.</param>
/// <param name="Counter">1 to 999, one more than at the last boot of its disk; 0: armed by somebody else than <c>rasd</c>.</param>
public readonly record struct BootIdentity(BootId Id, int Counter)
{
    /// <summary>The largest tag; the next is 1 again.</summary>
    public const int CounterMax = 999;

    /// <summary>Nobody boots more often than this without being registered once.</summary>
    private const int BootsUnseenMax = 8;

    /// <summary>That life, or one that is known by its tag alone, and that tag is its.</summary>
    internal bool Means(BootIdentity boot) => this == boot || (Id == default && Counter == boot.Counter);

    /// <summary>It is known by a tag alone, and that life has this tag (F2).</summary>
    internal bool IsOnlyCounterOf(BootIdentity boot) => Id == default && Counter != 0 && Counter == boot.Counter;

    /// <summary>By their tags, which count up, and from 1 with another disk: this one was before that one. False where either has none.</summary>
    public bool IsBefore(BootIdentity other) =>
        Counter != 0
        && other.Counter != 0
        && (
            IsAfterCounterReset(other.Counter)
            || (!other.IsAfterCounterReset(Counter) && BootsTo(other.Counter) is >= 1 and < CounterMax / 2)
        );

    /// <summary>A tag is this life's, or one so few boots before or after it that it may be of the same machine.</summary>
    internal bool IsNear(int bootCounter) => IsOfOneCount(bootCounter) || IsAfterCounterReset(bootCounter);

    private int BootsTo(int bootCounter) => (bootCounter - Counter + CounterMax) % CounterMax;

    private bool IsOfOneCount(int bootCounter) =>
        BootsTo(bootCounter) is <= BootsUnseenMax or >= CounterMax - BootsUnseenMax;

    // The ledger keeps the count, and a new disk has none. Where this tag is itself one of the first, nothing tells that (protocol.md 13).
    private bool IsAfterCounterReset(int bootCounter) =>
        bootCounter is >= 1 and <= BootsUnseenMax && !IsOfOneCount(bootCounter);

    /// <inheritdoc />
    public override string ToString() => $"{Id}/{Counter}";
}

/// <summary>A seat in the control group: who, and with which disk. Another disk of the same node is not the voter.</summary>
public readonly record struct Voter(NodeId Node, DiskId Disk);

/// <summary>An incident, by the log index of its <c>Opened</c> entry.</summary>
public readonly record struct IncidentId(LogIndex Index) : IComparable<IncidentId>
{
    /// <inheritdoc />
    public int CompareTo(IncidentId other) => Index.CompareTo(other.Index);

    /// <summary>As operators write it: the bare number.</summary>
    public override string ToString() => Index.ToString();
}

/// <summary>Names one write to disk; later ones are greater, and are done later.</summary>
public readonly record struct Ticket(long Value) : IComparable<Ticket>
{
    /// <inheritdoc />
    public int CompareTo(Ticket other) => Value.CompareTo(other.Value);
}
