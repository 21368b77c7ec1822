using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The part of <see cref="ClusterState"/> that holds the declared handlers (H1), each with the entry that declared it.</summary>
internal readonly record struct HandlerRegistry(
    ImmutableSortedDictionary<string, (HandlerDeclaration Handler, LogIndex Index)> ByName
)
{
    private const int ControllerOnlyFromLevel = 9;

    public static readonly HandlerRegistry Empty = new(
        ImmutableSortedDictionary.Create<string, (HandlerDeclaration, LogIndex)>(StringComparer.Ordinal)
    );

    /// <summary>The entries that drop the <c>slurm</c> and <c>kubernetes</c> handlers from a log of before release 0.5.0. The controller in
    /// src/Schedulers does their work, so they never connect again.</summary>
    /// <remarks>Every ack would wait for them in vain. A site's own handler of the same name is declared again when it connects.</remarks>
    public static IEnumerable<EntryPayload> Migration(ClusterState state) =>
        state
            .Handlers.Keys.Where(name =>
                state.FeatureLevel < ControllerOnlyFromLevel && name is ("slurm" or "kubernetes")
            )
            .Select(static name => new EntryPayload.HandlerDropped(name));

    /// <summary>The entries that a snapshot must keep.</summary>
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
