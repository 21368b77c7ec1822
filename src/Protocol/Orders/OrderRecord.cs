using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The master's latest decisions on orders, and the order that it has not yet carried out.</summary>
public sealed record OrderRecord
{
    /// <summary>How many decisions are remembered. A request older than all of them is refused, because it could be carried out twice.</summary>
    public const int RecentMax = 256;

    public static readonly OrderRecord Empty = new();

    /// <summary>The entry of the order that is being carried out; null: none. No other is decided meanwhile.</summary>
    public Entry? Unfinished { get; private init; }

    /// <summary>
    /// The entries that a snapshot must keep. Without the latest <see cref="EntryPayload.OrderDone"/>, a replay would carry out an old
    /// order again.
    /// </summary>
    internal IEnumerable<LogIndex> Retained =>
        Recent.Select(static entry => entry.Index).Concat(DoneAt == default ? [] : [DoneAt]);

    private ImmutableList<Entry> Recent { get; init; } = [];

    private LogIndex DoneAt { get; init; }

    /// <summary>The entry with the decision on this order; null: there is none, or it is forgotten.</summary>
    public Entry? Find(ulong id) => Recent.FindLast(entry => ((EntryPayload.Ordered)entry.Payload).Order.Id == id);

    /// <summary>The order is decided, and carried out if it changes anything.</summary>
    internal bool IsDone(ulong id) => Find(id) is { } entry && entry.Index != Unfinished?.Index;

    /// <summary>A decision on a request that was made at this commit index may have been forgotten.</summary>
    internal bool MayHaveForgotten(LogIndex after) => Recent.Count == RecentMax && after.Value < Recent[0].Index.Value;

    /// <summary>The notes that the remembered decisions after an entry have added to an incident.</summary>
    internal IEnumerable<IncidentNote> NotesAfter(IncidentId incident, LogIndex after) =>
        Recent
            .Where(entry => entry.Index.Value > after.Value && ClusterState.IncidentOf(entry) == incident)
            .Select(static entry =>
                IncidentNote.Of(entry, (Order.Annotate)((EntryPayload.Ordered)entry.Payload).Order)
            );

    /// <summary>Applies an <see cref="EntryPayload.Ordered"/> or <see cref="EntryPayload.OrderDone"/> entry. An order that changes nothing
    /// is finished at once. So is one about an incident or a known issue, because its decision is the whole change.</summary>
    internal OrderRecord Apply(Entry entry) =>
        entry.Payload is EntryPayload.Ordered ordered
            ? this with
            {
                Recent = (Recent.Count == RecentMax ? Recent.RemoveAt(0) : Recent).Add(entry),
                Unfinished = ordered is { IsChange: true, Order: not (Order.Annotate or Order.ChangeIssue) }
                    ? entry
                    : Unfinished,
            }
            : this with
            {
                Unfinished = null,
                DoneAt = entry.Index,
            };
}
