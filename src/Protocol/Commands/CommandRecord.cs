using System.Collections.Immutable;

namespace ClusterRas.Protocol;

/// <summary>The part of <see cref="ClusterState"/> that holds the results of the newest commands.</summary>
public sealed record CommandRecord
{
    /// <summary>How many results are kept.</summary>
    public const int ResultsMax = 8192;

    public static readonly CommandRecord Empty = new();

    /// <summary>The entry of the command that the master has accepted and whose result it has not yet appended; null: none.</summary>
    /// <remarks>There is at most one, and any result clears it. A snapshot can therefore keep an old command's entry without its
    /// result.</remarks>
    public Entry? Unfinished { get; private init; }

    /// <summary>When the cluster reached the feature level of commands; null: it has not, or the time is not recorded.</summary>
    internal long? SinceUnixMs { get; private init; }

    /// <summary>The entries that a snapshot must keep.</summary>
    internal IEnumerable<LogIndex> Retained =>
        Results.Concat(Unfinished is null ? [] : [Unfinished]).Select(static entry => entry.Index);

    /// <summary>The result that the next one will evict; null: there is still room.</summary>
    internal Entry? NextEvicted => Results.Count == ResultsMax ? Results[0] : null;

    private ImmutableList<Entry> Results { get; init; } = [];

    private ImmutableDictionary<ulong, Entry> ById { get; init; } = [];

    /// <summary>Null: the command has no result yet, or that is forgotten.</summary>
    public EntryPayload.CommandFinished? Find(ulong id) =>
        ById.GetValueOrDefault(id)?.Payload as EntryPayload.CommandFinished;

    /// <summary>Whether the log already has a result that this proposed one may not replace. Only the end of a command's steps replaces
    /// one.</summary>
    internal bool Settles(EntryPayload.CommandFinished proposed) =>
        Find(proposed.Ticket.Id) is { } known
        && !(known.Result is CommandResult.Incomplete && proposed.Result is CommandResult.Done);

    internal CommandRecord Apply(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Command { Ticket: not null } => this with { Unfinished = entry },
            EntryPayload.CommandFinished finished => Evict().Add(entry, finished.Ticket.Id),
            EntryPayload.FeatureLevelRaised { Level: >= FeatureLevels.Commands } when SinceUnixMs is null => this with
            {
                SinceUnixMs = entry.UnixMs,
            },
            _ => this,
        };

    private CommandRecord Add(Entry entry, ulong id) =>
        this with
        {
            Unfinished = null,
            Results = Results.Add(entry),
            ById = ById.SetItem(id, entry),
        };

    private CommandRecord Evict() =>
        NextEvicted is { Payload: EntryPayload.CommandFinished { Ticket.Id: var id } } oldest
            ? this with
            {
                Results = Results.RemoveAt(0),
                ById = ById[id].Index == oldest.Index ? ById.Remove(id) : ById,
            }
            : this;
}
