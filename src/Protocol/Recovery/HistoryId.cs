using System.Globalization;

namespace ClusterRas.Protocol;

/// <summary>Identifies a log's history, and changes whenever the log loses entries. A log index that is kept elsewhere, such as in a Slurm
/// drain reason or a node's own files, is stored with it, so that it is not mistaken for an index of another history.</summary>
/// <remarks>The default value means unknown, because release 0.5.0 did not record this id.</remarks>
/// <param name="Cluster">The first 32 bits of the <see cref="ClusterId"/>. Servers that bootstrap again after losing their data choose a
/// new one.</param>
/// <param name="ResumedAt">See <see cref="LostHistory.ResumedAt"/>.</param>
public readonly record struct HistoryId(uint Cluster, LogIndex ResumedAt)
{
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
    public override string ToString()
    {
        if (this == default)
        {
            return "";
        }

        return ResumedAt == default
            ? FormattableString.Invariant($"{Cluster:x8}")
            : FormattableString.Invariant($"{Cluster:x8}.{ResumedAt.Value}");
    }
}
