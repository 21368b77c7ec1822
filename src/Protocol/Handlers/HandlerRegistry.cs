using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The part of <see cref="ClusterState"/> that holds the declared handlers (H1), each with the entry that declared it.</summary>
internal readonly record struct HandlerRegistry(
    ImmutableSortedDictionary<string, (HandlerDeclaration Handler, LogIndex Index)> ByName
)
{
    public static readonly HandlerRegistry Empty = new(
        ImmutableSortedDictionary.Create<string, (HandlerDeclaration, LogIndex)>(StringComparer.Ordinal)
    );

    public IEnumerable<LogIndex> Retained => ByName.Values.Select(static handler => handler.Index);

    public HandlerRegistry Apply(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.HandlerDeclared { Handler: var handler } => new(
                ByName.SetItem(handler.Name, (handler, entry.Index))
            ),
            EntryPayload.HandlerDropped dropped => new(ByName.Remove(dropped.Name)),
            _ => this,
        };
}
