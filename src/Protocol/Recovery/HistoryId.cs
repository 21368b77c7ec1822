using System.Globalization;

namespace ClusterRas.Protocol;

/// <summary>Names a log that has lost nothing since it got this name. Marks in a scheduler and nodes' own files carry it.</summary>
/// <remarks>The default is unknown: release 0.5.0 has no such name.</remarks>
/// <param name="Cluster">The first 32 bits of the <see cref="ClusterId"/>. Emptied servers choose another.</param>
/// <param name="ResumedAt">See <see cref="LostHistory.ResumedAt"/>.</param>
public readonly record struct HistoryId(uint Cluster, LogIndex ResumedAt)
{
    /// <summary>That of the committed log.</summary>
    public static HistoryId Of(ClusterState state) =>
        state.BootstrapEntry?.Payload is EntryPayload.Bootstrapped bootstrapped
            ? new((uint)(bootstrapped.Cluster.Value >> 96), state.LostHistory.ResumedAt)
            : default;

    /// <summary>Reads the result of <see cref="ToString"/>. Any other text is unknown.</summary>
    public static HistoryId Parse(string? text)
    {
        var parts = (text ?? "").Split('.', 2);
        var resumedAt = parts.ElementAtOrDefault(1) ?? "0";
        return
            uint.TryParse(parts[0], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var cluster)
            && long.TryParse(resumedAt, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? new(cluster, new(index))
            : default;
    }

    /// <summary>Such as "3fa9c012", or "3fa9c012.31536000000" after a loss; empty: unknown.</summary>
    public override string ToString() =>
        this == default ? ""
        : ResumedAt == default ? FormattableString.Invariant($"{Cluster:x8}")
        : FormattableString.Invariant($"{Cluster:x8}.{ResumedAt.Value}");
}
