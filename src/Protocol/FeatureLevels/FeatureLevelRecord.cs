namespace ClusterRas.Protocol;

/// <summary>The part of <see cref="ClusterState"/> that holds the feature level.</summary>
/// <param name="Retained">Every entry that raised the level. A snapshot keeps them all, so that on replay each one still comes before
/// the formats that it allows.</param>
internal readonly record struct FeatureLevelRecord(int Level, EquatableArray<LogIndex> Retained)
{
    public static readonly FeatureLevelRecord Empty = new(FeatureLevels.Initial, default);

    public LogIndex RaisedAt => Retained is [.., var last] ? last : default;

    public FeatureLevelRecord Apply(LogIndex index, EntryPayload.FeatureLevelRaised raised) =>
        raised.Level > Level ? new(raised.Level, [.. Retained, index]) : this;
}
