namespace ClusterRas.Storage.Archive;

/// <summary>What an archive keeps.</summary>
/// <param name="Bytes">Of the database.</param>
public sealed record ArchiveLimits(int Days, long Bytes)
{
    /// <summary>Of the attachment texts, which are stored beside the database.</summary>
    public long TextBytes { get; init; } = 1L << 30;

    /// <summary>Each takes memory in the index of the text store.</summary>
    public int TextCount { get; init; } = 100_000;
}
