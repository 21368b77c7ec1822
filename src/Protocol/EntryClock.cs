namespace ClusterRas.Protocol;

/// <summary>Dates log entries for display.</summary>
internal sealed class EntryClock
{
    /// <summary>The end of the year 9999; peers reject later times.</summary>
    private const long UnixMsMax = 253_402_300_799_999;

    private static readonly TimeSpan EstimateErrorMax = TimeSpan.FromSeconds(2);

    private (LogIndex Index, Instant At)? masterCommit;

    /// <summary>See <see cref="Input.WallClockSet"/>; null: there is no wall clock.</summary>
    public long? OffsetMs { get; set; }

    /// <summary>Null: there is no wall clock, or it is out of range.</summary>
    public long? UnixMs(Instant now) =>
        OffsetMs + (now.Nanoseconds / 1_000_000) is > 0 and <= UnixMsMax and var time ? time : null;

    /// <summary>At that instant the master had committed no more than this.</summary>
    public void NoteMasterCommit(LogIndex index, Instant at) => masterCommit = (index, at);

    /// <summary>Gives an undated entry this node's time, in memory only, if it was committed just now rather than replayed or caught up on.</summary>
    /// <remarks>Without this a cluster whose feature level is held back by one node would show no times at all.</remarks>
    public Entry WithEstimate(Entry entry, Term term, bool isMaster, Instant now)
    {
        var isRecent =
            isMaster
            || (masterCommit is var (index, at) && entry.Index.CompareTo(index) > 0 && now - at <= EstimateErrorMax);
        return entry.UnixMs is null && entry.Term == term && isRecent && UnixMs(now) is { } time
            ? entry with
            {
                UnixMs = time,
            }
            : entry;
    }
}
