using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The words of an entry, and how old it says they were when it was appended.</summary>
internal readonly record struct AgedWords(Words Words, TimeSpan Age)
{
    /// <summary>Null: the entry has none.</summary>
    public static AgedWords? Of(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Opened { Words: { } words } opened => new(words, TimeSpan.FromMilliseconds(opened.AgeMs)),
            EntryPayload.Reported reported => new(reported.Words, TimeSpan.FromMilliseconds(reported.AgeMs)),
            _ => null,
        };
}
