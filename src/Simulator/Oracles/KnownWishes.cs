using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5 for people: who wishes what is done already is told so at once, by whichever node he asks.</summary>
/// <remarks>Else he waits in a quiet cluster until somebody wishes something else.</remarks>
internal sealed class KnownWishes : IOracle
{
    private readonly ProcessTable<Book> books = new(static _ => new Book());

    public string Name => "L5";

    public Topic Sees => Topic.NewsTaken | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (books.See(sighting) is not { } book)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                if (book.Owed is var (_, wish))
                {
                    return $"{took.Node} is asked for {wish.GetType().Name}, which its book has, and does not say so";
                }

                book.Owed =
                    took.Input is Input.Asked ask && IsKnown(ask.Wish, took.Node, chronicle)
                        ? (ask.Nonce, ask.Wish)
                        : null;
                return null;
            case Sighting.Decided { Effect: Effect.Granted granted }:
                book.Owed = book.Owed?.Nonce == granted.Nonce ? null : book.Owed;
                return null;
            default:
                return null;
        }
    }

    // These two are never undone.
    private static bool IsKnown(EntryPayload wish, NodeId node, Chronicle chronicle) =>
        wish is EntryPayload.Muted or EntryPayload.ChannelDeclared
        && chronicle.Log.UpTo(chronicle.CommitIndex(node)).Any(entry => entry.Payload == wish);

    private sealed class Book
    {
        /// <summary>To be granted in this step; null: nothing.</summary>
        public (ulong Nonce, EntryPayload Wish)? Owed { get; set; }
    }
}
