using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The entries that ended a mute for some of its nodes. A snapshot needs them for as long as it keeps the mute. Immutable.</summary>
internal sealed record PartialEnds
{
    public static readonly PartialEnds Empty = new();

    /// <summary>The number of entries, and of the nodes that they took out of their mutes.</summary>
    public (int Entries, int Nodes) Total { get; private init; }

    public IEnumerable<LogIndex> Retained => ByMute.Values.SelectMany(static ends => ends.Entries);

    private ImmutableDictionary<LogIndex, Ends> ByMute { get; init; } = ImmutableDictionary<LogIndex, Ends>.Empty;

    /// <summary>One mute's share of <see cref="Total"/>.</summary>
    public (int Entries, int Nodes) Of(LogIndex mute) =>
        ByMute.TryGetValue(mute, out var ends) ? (ends.Entries.Count, ends.Nodes) : default;

    public PartialEnds With(LogIndex mute, LogIndex entry, int nodes)
    {
        var ends = ByMute.GetValueOrDefault(mute) ?? new([], 0);
        return new()
        {
            ByMute = ByMute.SetItem(mute, new(ends.Entries.Add(entry), ends.Nodes + nodes)),
            Total = (Total.Entries + 1, Total.Nodes + nodes),
        };
    }

    public PartialEnds Without(LogIndex mute)
    {
        var (entries, nodes) = Of(mute);
        return entries == 0
            ? this
            : new() { ByMute = ByMute.Remove(mute), Total = (Total.Entries - entries, Total.Nodes - nodes) };
    }

    private sealed record Ends(ImmutableList<LogIndex> Entries, int Nodes);
}
