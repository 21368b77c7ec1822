namespace ClusterRas.Protocol;

/// <summary>The core's wall clock, which dates log entries and expires agents.</summary>
internal sealed class EntryClock
{
    /// <summary>The end of the year 9999; peers reject later times.</summary>
    private const long UnixMsMax = 253_402_300_799_999;

    /// <summary>Unix time minus the monotonic clock, from <see cref="Input.WallClockSet"/>; null: there is no wall clock.</summary>
    public long? OffsetMs { get; set; }

    /// <summary>Null: there is no wall clock, or it is out of range.</summary>
    public long? UnixMs(Instant now) =>
        OffsetMs + (now.Nanoseconds / 1_000_000) is > 0 and <= UnixMsMax and var time ? time : null;
}
