namespace ClusterRas.Evidence.Dumps;

/// <summary>The settings of one watched dump directory.</summary>
/// <param name="StallAfter">How long a dump may stay the same size before it counts as stalled.</param>
/// <param name="Keep">How many complete vmcores to keep per node; null: all.</param>
public sealed record DumpStoreOptions(string Directory, TimeSpan StallAfter, int? Keep);

/// <summary>What a dump store has to say in the log.</summary>
public enum DumpEvent
{
    /// <summary>The directory is readable.</summary>
    Watching,

    /// <summary>An operation has failed or hangs.</summary>
    Unavailable,

    /// <summary>The next dump may not fit.</summary>
    LowSpace,

    /// <summary>A recent dump has no node or no incident.</summary>
    Unmatched,

    /// <summary>An old vmcore was deleted.</summary>
    Deleted,
}
