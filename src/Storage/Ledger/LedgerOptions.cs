using System.Buffers.Binary;
using System.Security.Cryptography;
using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>Where a node's ledger is and how much it holds. May differ between nodes.</summary>
public sealed record LedgerOptions
{
    /// <summary>Folder of the ledger's own; made if absent. Must be on a local file system.</summary>
    public required string Folder { get; init; }

    /// <summary>Give the ledger a new disk id when it opens. Its log, term, vote and outbox are kept.</summary>
    public bool RenewDiskId { get; init; }

    /// <summary>The log is committed elsewhere, so no ack waits for this copy, and events are written in batches.</summary>
    public bool IsCopy { get; init; }

    /// <summary>A write that the disk refused is tried again this often. Default 500 ms.</summary>
    public TimeSpan RetryEvery { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>One transaction, fsync or checkpoint that takes this long is a stall. Default 15 s, far above any disk that is only slow.</summary>
    internal TimeSpan HungAfter { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The commit index, other writes that no ack waits for, and the journal reach the database within this time. Default 200 ms.</summary>
    public TimeSpan ShowWithin { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The journal is used once the database holds an entry that raises the feature level this far. Tests lower it.</summary>
    internal int JournalFromLevel { get; init; } = Protocol.FeatureLevels.Archive;

    /// <summary>An entry counts up to three times, with its write and its commit, and on etcd a node takes sixteen times its limit of unwritten entries.
    /// Reaching this multiple therefore means that the protocol no longer limits itself.</summary>
    internal const int QueuedPerUnpersisted = 64;

    /// <summary>Waiting work, in entries plus writes, after which no more is taken, unless <see cref="Ledger.MakeRoomFor"/>
    /// wants more. Default 65,536.</summary>
    public int QueuedMax { get; init; } = 1024 * QueuedPerUnpersisted;

    /// <summary>Most work of one transaction, in entries plus writes; more than one entry per fsync, and less than a
    /// second of it. One that the disk has refused takes all that waits. Default 1,024.</summary>
    public int GroupMax { get; init; } = 1024;

    /// <summary>A snapshot keeps the committed entries that this archive lacks. Null: none are kept.</summary>
    public ArchiveProgress? Archive { get; init; }

    /// <summary>Most entries that are kept for the archive. Default 250,000.</summary>
    internal int UnarchivedMax { get; init; } = 250_000;

    /// <summary>Entries of a snapshot that are written in one transaction, for which appends wait. Default 256.</summary>
    internal int SliceEntries { get; init; } = 256;

    /// <summary>The free space of a folder's file system.</summary>
    internal Func<string, long> FreeBytes { get; init; } = static folder => new DriveInfo(folder).AvailableFreeSpace;

    /// <summary>Pages of 4 KiB in the write-ahead log before they are copied into the database. Default
    /// 1,000.</summary>
    public int CheckpointPages { get; init; } = 1000;

    /// <summary>Makes the id of a new disk: 128 bits that nobody else has. Default: the system's random numbers.</summary>
    internal Func<DiskId> NewDisk { get; init; } =
        static () => new DiskId(BinaryPrimitives.ReadUInt128BigEndian(RandomNumberGenerator.GetBytes(16)));

    /// <summary>Schema migrations; tests append their own.</summary>
    internal IReadOnlyList<string> Migrations { get; init; } = LedgerSchema.Migrations;

    /// <summary>Wall clock for the names of set-aside folders and for <c>created_utc</c>; decides nothing.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;
}
