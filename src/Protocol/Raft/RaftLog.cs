using System.Runtime.InteropServices;

namespace ClusterRas.Protocol;

/// <summary>The log in memory: a snapshot, the entries after it, and the voters, which are called the control group. A change of the voters
/// applies as soon as it is appended (G1).</summary>
/// <remarks>Indexes ascend but need not be consecutive: see <see cref="Entry.Skipped"/>. Count entries with <see cref="CountBetween"/>.</remarks>
internal sealed class RaftLog
{
    private readonly List<Entry> entries = [];
    private readonly List<(LogIndex From, EquatableArray<Voter> Voters)> groups = [];

    public RaftLog(StoredState stored)
    {
        Snapshot = stored.Snapshot;
        foreach (var entry in stored.Snapshot?.Entries ?? [])
        {
            NoteGroup(entry);
        }

        foreach (var entry in stored.Entries)
        {
            Append(entry);
        }
    }

    /// <summary>Null: the log has not been compacted.</summary>
    public Snapshot? Snapshot { get; private set; }

    public LogIndex SnapshotIndex => Snapshot?.LastIndex ?? default;

    public LogIndex LastIndex => entries.Count > 0 ? entries[^1].Index : SnapshotIndex;

    public Term LastTerm => entries.Count > 0 ? entries[^1].Term : Snapshot?.LastTerm ?? default;

    /// <summary>Entries in memory after the snapshot.</summary>
    public int Count => entries.Count;

    public bool IsEmpty => LastIndex.Value == 0;

    /// <summary>The voters as of the newest entry, committed or not; empty: no cluster yet.</summary>
    public EquatableArray<Voter> Voters => groups.Count > 0 ? groups[^1].Voters : [];

    /// <summary>The index of the entry that set <see cref="Voters"/>; 0: no cluster yet.</summary>
    public LogIndex GroupFrom => groups.Count > 0 ? groups[^1].From : default;

    /// <summary>The voter sets that the log and the snapshot still contain, oldest first.</summary>
    public IReadOnlyList<(LogIndex From, EquatableArray<Voter> Voters)> Groups => groups;

    /// <summary>The quorum recoveries that were appended, oldest first.</summary>
    public EquatableArray<RecoveryMark> Recoveries { get; private set; }

    /// <summary>The number of the newest recovery; 0: there was none.</summary>
    public long Epoch => Recoveries.Count > 0 ? Recoveries[^1].Epoch : 0;

    /// <summary>The entry after the snapshot that has this index; null: there is none.</summary>
    public Entry? Find(LogIndex index) => LastUpTo(index) is { } entry && entry.Index == index ? entry : null;

    /// <summary>The last index before this one that was not skipped.</summary>
    public LogIndex Before(LogIndex index) =>
        LastUpTo(index.Previous)?.Index ?? LogIndex.Min(index.Previous, SnapshotIndex);

    /// <summary>How many entries in memory are after one index and up to another.</summary>
    public int CountBetween(LogIndex after, LogIndex last) => Math.Max(0, CountUpTo(last) - CountUpTo(after));

    /// <summary>How many entries follow an index. For the part that the snapshot has replaced it is an upper bound, because skipped indexes
    /// count there too.</summary>
    public long CountAfter(LogIndex index) =>
        Math.Max(0, SnapshotIndex.Value - index.Value) + entries.Count - CountUpTo(index);

    /// <summary>The term at an index; null: before the snapshot's end, skipped, or after the last entry.</summary>
    public Term? TermAt(LogIndex index)
    {
        if (index.Value == 0)
        {
            return default(Term);
        }

        if (index == SnapshotIndex)
        {
            return Snapshot!.LastTerm;
        }

        return Find(index)?.Term;
    }

    public void Append(Entry entry)
    {
        if (entry.Previous != LastIndex)
        {
            throw new InvalidOperationException($"log gap: entry {entry.Index} after {LastIndex}");
        }

        if (entry.Payload is EntryPayload.GroupChanged change && !change.IsOneStepFrom(Voters))
        {
            // If two voters change at once, a majority of the old group and one of the new group need not overlap (G1).
            throw new InvalidOperationException($"entry {entry.Index} changes more than one seat");
        }

        if (
            entry.Payload is EntryPayload.Recovered recovered
            && (recovered.Epoch != Epoch + 1 || recovered.BaseTerm != LastTerm)
        )
        {
            throw new InvalidOperationException(
                $"recovery {recovered.Epoch} of entry {entry.Index} is not based on this log"
            );
        }

        entries.Add(entry);
        NoteGroup(entry);
    }

    /// <summary>The group as of an index.</summary>
    public EquatableArray<Voter> VotersAt(LogIndex index)
    {
        for (var at = groups.Count - 1; at >= 0; at--)
        {
            if (groups[at].From.CompareTo(index) <= 0)
            {
                return groups[at].Voters;
            }
        }

        return [];
    }

    /// <summary>Drops this index and all after it.</summary>
    public void TruncateFrom(LogIndex index)
    {
        var keep = CountUpTo(index.Previous);
        entries.RemoveRange(keep, entries.Count - keep);
        while (groups.Count > 0 && groups[^1].From.CompareTo(index) >= 0)
        {
            groups.RemoveAt(groups.Count - 1);
        }

        Recoveries = new([.. Recoveries.Where(mark => mark.BaseIndex.Next.CompareTo(index) < 0)]);
    }

    /// <summary>The entries from an index on, without a copy. Valid until the log changes.</summary>
    public ReadOnlySpan<Entry> From(LogIndex from) => CollectionsMarshal.AsSpan(entries)[CountUpTo(from.Previous)..];

    /// <summary>At most <paramref name="max"/> entries from an index on.</summary>
    public EquatableArray<Entry> Slice(LogIndex from, int max)
    {
        var start = CountUpTo(from.Previous);
        var count = Math.Min(max, entries.Count - start);
        return count <= 0 ? [] : new([.. entries.GetRange(start, count)]);
    }

    /// <summary>Everything known up to an index: what the snapshot holds and a copy of the entries after it.</summary>
    public IEnumerable<Entry> UpTo(LogIndex last) => (Snapshot?.Entries ?? []).Concat(entries[..CountUpTo(last)]);

    /// <summary>Replaces the log up to the snapshot's last index. Later entries are kept only if the log has the same term there.</summary>
    public void Install(Snapshot snapshot)
    {
        var fits = TermAt(snapshot.LastIndex) == snapshot.LastTerm;
        if (fits)
        {
            entries.RemoveRange(0, CountUpTo(snapshot.LastIndex));
        }
        else
        {
            entries.Clear();
        }

        Snapshot = snapshot;
        groups.Clear();
        Recoveries = [];
        foreach (var entry in snapshot.Entries.Concat(entries))
        {
            NoteGroup(entry);
        }
    }

    private Entry? LastUpTo(LogIndex index) => CountUpTo(index) is > 0 and var count ? entries[count - 1] : null;

    private int CountUpTo(LogIndex index)
    {
        var (low, high) = (0, entries.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = entries[middle].Index.Value <= index.Value ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private void NoteGroup(Entry entry)
    {
        if (entry.Payload is EntryPayload.Bootstrapped bootstrapped)
        {
            groups.Add((entry.Index, bootstrapped.Voters));
        }
        else if (entry.Payload is EntryPayload.GroupChanged changed)
        {
            groups.Add((entry.Index, changed.Voters));
        }
        else if (entry.Payload is EntryPayload.Recovered recovered)
        {
            groups.Add((entry.Index, [recovered.Survivor]));
            Recoveries = new([.. Recoveries, RecoveryMark.Of(entry.Previous, recovered)]);
        }
    }
}
