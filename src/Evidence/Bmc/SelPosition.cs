using System.Buffers.Binary;
using System.Collections.Immutable;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Where a BMC's system event log (SEL) ended at one moment.</summary>
/// <param name="Clock">The BMC's clock in seconds, from any origin.</param>
/// <param name="Last">The last record's id and timestamp; null: the log was empty.</param>
public sealed record SelPosition(long Clock, (int Id, long Time)? Last, bool IsFull = false)
{
    /// <summary>Get SEL Time, Get SEL Info, and Get SEL Entry for the last record.</summary>
    public const string Requests = "raw 0x0a 0x48\nraw 0x0a 0x40\nraw 0x0a 0x43 0 0 0xff 0xff 0 0xff\n";

    private const int InfoAt = 4;
    private const int EntryAt = InfoAt + 14;
    private const int RecordAt = EntryAt + 2;
    private const int RecordBytes = 16;

    private const int DriftSecondsMax = 30;

    // Covers the time to detect a failure, and errors that take a while to stop a machine.
    private const int LeadSeconds = 300;

    /// <summary>Why records are missing, so that <see cref="Last"/> may not be the last; empty: none is.</summary>
    public string Gap { get; init; } = "";

    /// <summary>The <see cref="SelRecord.Repeat"/> of each record that had one.</summary>
    internal ImmutableHashSet<int> Repeats { get; init; } = [];

    /// <summary>Takes the replies to <see cref="Requests"/> in hex; null: one is missing.</summary>
    public static SelPosition? Parse(string output)
    {
        var digits = string.Concat(output.Where(static one => !char.IsWhiteSpace(one)));
        if (digits.Length is not (2 * EntryAt or 2 * (RecordAt + RecordBytes)) || !digits.All(char.IsAsciiHexDigit))
        {
            return null;
        }

        var bytes = Convert.FromHexString(digits);
        var (entries, freeBytes) = (Read16(InfoAt + 1), Read16(InfoAt + 3));
        return entries == 0 ? new(Read32(0), null)
            : bytes.Length == EntryAt ? null
            : new(Read32(0), (Read16(RecordAt), Read32(RecordAt + 3)), freeBytes < RecordBytes);

        int Read16(int at) => BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(at));
        long Read32(int at) => BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(at));
    }

    /// <summary>The records after this position that may belong to a failure; null: they cannot be distinguished from old ones.</summary>
    /// <remarks>Timestamps count only as differences, and only if the BMC's clock has kept pace with ours.</remarks>
    /// <param name="clock">The BMC's clock now.</param>
    /// <param name="elapsed">Since this position was read.</param>
    /// <param name="failedAgo">Since the failure.</param>
    public List<SelRecord>? NewOf(List<SelRecord> records, long clock, TimeSpan elapsed, TimeSpan failedAgo)
    {
        var isSteady = Math.Abs(clock - Clock - elapsed.TotalSeconds) <= DriftSecondsMax;
        var from = Math.Max(Clock, clock - failedAgo.TotalSeconds - LeadSeconds);
        if (Gap != "" || (IndexIn(records) < 0 && Last is not null))
        {
            // The log was cleared, renumbered or flooded, or its end was not seen.
            return isSteady
                ?
                [
                    .. records
                        .SkipWhile(record => !IsRecent(record))
                        .Where(record => record.Time is null || IsRecent(record)),
                ]
                : null;
        }

        // A BMC that lost power stamps its first records before it sets its clock, so an earlier time excludes nothing.
        return [.. After(records).Where(record => !(isSteady && record.LastTime >= Clock && record.LastTime < from))];

        bool IsRecent(SelRecord record) => record.LastTime >= from && record.LastTime <= clock + LeadSeconds;
    }

    /// <summary>Whether the log has records that it did not have at an earlier position.</summary>
    internal bool HasNewsSince(SelPosition? before) =>
        Last is not null && (before is null || Last != before.Last || !Repeats.IsSubsetOf(before.Repeats));

    /// <summary>The records that were repeated or added since; all, if this position is not among them.</summary>
    internal List<SelRecord> After(List<SelRecord> records)
    {
        var known = IndexIn(records);
        return [.. records.Where((record, at) => at > known || IsRepeated(record))];

        bool IsRepeated(SelRecord record) => record.Repeat is { } repeat && !Repeats.Contains(repeat);
    }

    /// <summary>Whether the log took more records although it was full here, and was not cleared for that.</summary>
    /// <remarks>A ring may renumber its records, so the last one is also looked for by its time.</remarks>
    internal bool HasGrownWhileFull(List<SelRecord> records)
    {
        var known = IndexIn(records);
        var last = known >= 0 ? known : records.FindLastIndex(record => record.Time == Last?.Time);
        return IsFull && last >= 0 && last < records.Count - 1;
    }

    /// <summary>The place of <see cref="Last"/>; -1: it is not there.</summary>
    private int IndexIn(List<SelRecord> records) =>
        records.FindLastIndex(record => record.Id == Last?.Id && (record.Time is null || record.Time == Last?.Time));
}
