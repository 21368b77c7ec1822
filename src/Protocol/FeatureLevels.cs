namespace ClusterRas.Protocol;

/// <summary>Cluster feature levels. A format is written only once the cluster has committed the level that introduces it.</summary>
/// <remarks>Code that asks whether it may use a format compares the level with the constant of that feature, never with
/// <see cref="LastRelease"/> or <see cref="Supported"/>, which move at each release.</remarks>
public static class FeatureLevels
{
    /// <summary>The level of a log in which none has been raised.</summary>
    public const int Initial = 1;

    /// <summary>The archive, the ledger's journal and the larger limit on mutes.</summary>
    /// <remarks>Every peer supports it, but a ledger on disk may predate it, so the rules for stored data still compare with it.</remarks>
    public const int Archive = 9;

    /// <summary>The level of the previous release. Peers below it are refused, so its formats can be used without a check, and the master
    /// raises an older log to it at once.</summary>
    public const int LastRelease = 9;

    /// <summary>The release that introduced <see cref="LastRelease"/>, for messages.</summary>
    public const string LastReleaseVersion = "0.5.0";

    /// <summary>The log skips ahead after a restore, a quorum recovery or an empty start: see <see cref="LostHistory"/>.</summary>
    public const int HistoryLoss = 10;

    /// <summary>One entry records the acks or silences of many agents: see <see cref="EntryPayload.Batch"/>.</summary>
    public const int BatchedEntries = 10;

    /// <summary>Commands have tickets and results: see <see cref="CommandRunner"/>.</summary>
    public const int Commands = 10;

    /// <summary>A known issue remembers its earlier fixes: see <see cref="KnownIssue.Transitions"/>.</summary>
    public const int LastingRegressions = 10;

    /// <summary>Attachment texts are stored, and copied to peers, in compressed packs.</summary>
    public const int CompressedTexts = 10;

    /// <summary>A node can have several <see cref="QuarantineHolds"/>. Below this level, a second quarantine changes nothing.</summary>
    public const int SeveralHolds = 10;

    /// <summary>Notes on outages, the scheduler's state and maintenance that drains: see <see cref="Outage"/>.</summary>
    public const int Outages = 10;

    /// <summary>The highest level that this build supports. A new cluster starts at it.</summary>
    public const int Supported = 10;
}
